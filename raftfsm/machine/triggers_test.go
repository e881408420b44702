package machine

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

// trigger draws an entry about triggers.
func (g *generator) trigger(d *device) {
	name := fmt.Sprint("t", g.draw("trigger", 0, 1))
	if g.steps == nil {
		g.steps = map[string]uint64{}
		g.propose(&command.PutJobUnit{Meta: g.meta(d.now), Unit: net()})
	}
	switch g.draw("triggers", 0, 9) {
	case 0:
		g.propose(&command.PutJobUnit{Meta: g.meta(d.now), Unit: net()})
	case 1:
		g.propose(&command.DeleteJobUnit{Meta: g.meta(d.now), Unit: "net"})
	case 2, 3:
		g.propose(&command.PutTrigger{Meta: g.meta(d.now), Trigger: futago.Trigger{
			Name: name, Start: futago.JobStart{Unit: "net"}, Disabled: g.draw("disabled", 0, 3) == 0, Schedule: &futago.Schedule{Cron: "* * * * *"},
		}})
		g.steps[name] = g.entries[len(g.entries)-1].Index
	case 4:
		g.propose(&command.DeleteTrigger{Meta: g.meta(d.now), Name: name})
	case 5:
		g.propose(&command.PassEvents{Meta: g.meta(d.now), Event: uint64(g.draw("event", 0, 20)), Steps: map[string]uint64{name: g.steps[name]}})
	default:
		next := g.steps[name] + uint64(g.draw("step", 0, 5)+2)/3
		g.steps[name] = max(next, g.steps[name])
		p := &command.StepTrigger{Meta: g.meta(d.now), State: futago.TriggerState{Trigger: name, Step: next, Seen: time.Unix(0, d.now)}}
		if g.draw("starts", 0, 2) > 0 {
			p.Session = &begin(g.rt, &g.testLog, d.now, futago.JobSession{ID: fmt.Sprint("s", g.draw("session", 0, 2)), Unit: net(), Trigger: futago.JobTrigger{Kind: "schedule"}}).Session
		}
		if g.draw("file", 0, 2) == 0 {
			p.File = &command.FileMark{Journal: "j", Number: uint64(g.draw("number", 1, 3))}
		}
		if g.draw("report", 0, 2) == 0 {
			p.Reports = []string{"it was late"}
		}
		g.propose(p)
	}
}

// TestApply_Triggers takes triggers from step to step, on a member that is restarted after each.
func TestApply_Triggers(t *testing.T) {
	s := &stage{t: t, member: newMember(t, 0), l: &testLog{t: t}, now: int64(time.Hour)}
	s.apply(s.l.site())
	daily := futago.Trigger{Name: "daily", Start: futago.JobStart{Unit: "net"}, Schedule: &futago.Schedule{Cron: "@daily", Calendar: "office"}}
	put := func(change func(*futago.Trigger)) command.Proposal {
		x := daily
		if change != nil {
			change(&x)
		}
		return &command.PutTrigger{Meta: s.meta(), Trigger: x}
	}
	state := func() (x futago.TriggerState) {
		t.Helper()
		list, err := s.s.TriggerStates(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if len(list) > 0 {
			x = list[0]
		}
		return x
	}
	// step is so many steps after the present one.
	step := func(n uint64, id string) *command.StepTrigger {
		p := &command.StepTrigger{Meta: s.meta(), State: futago.TriggerState{Trigger: "daily", Step: state().Step + n, Seen: time.Unix(0, s.now).UTC(), Session: id}}
		if id != "" {
			p.Session = &begin(t, s.l, s.now, futago.JobSession{ID: id, Unit: net()}).Session
		}
		return p
	}
	office := &command.PutCalendar{Meta: s.meta(), Calendar: futago.Calendar{Name: "office", TimeZone: "UTC"}}

	s.do(futago.CodeConflict, put(nil)) // there is no unit
	s.do("", &command.PutJobUnit{Meta: s.meta(), Unit: net()})
	s.do(futago.CodeConflict, put(nil)) // there is no calendar
	s.do("", office)
	s.do("", put(nil))
	s.do(futago.CodeConflict, put(func(x *futago.Trigger) { x.Revision = 7 }))
	s.do(futago.CodeConflict, &command.DeleteJobUnit{Meta: s.meta(), Unit: "net"})
	s.do(futago.CodeConflict, &command.DeleteCalendar{Meta: s.meta(), Name: "office"})

	// Two leaders saw it at the same step. The first one starts a session, whatever comes again.
	s.now += int64(time.Minute)
	first, second := step(1, "s1"), step(1, "s2")
	s.do("", first)
	s.do("", first)
	s.do(futago.CodeConflict, second)
	s.do(futago.CodeConflict, step(2, "s2"))
	if _, err := s.s.Session(t.Context(), "s2"); futago.CodeOf(err) != futago.CodeNotFound {
		t.Errorf("a step that was refused has started a session: %v", err)
	}
	s.is("s1", "a running, b waiting, c waiting, d waiting, net running")

	// A file is taken once, too.
	file := func(number uint64) *command.StepTrigger {
		p := step(1, "")
		p.File = &command.FileMark{Journal: "j", Number: number}
		return p
	}
	s.do("", file(2))
	s.do(futago.CodeConflict, file(2))
	s.do(futago.CodeConflict, file(1))
	s.do("", file(3))

	// A change of something else keeps how far it has come, a change of the schedule does not.
	before := state()
	s.now += int64(time.Minute)
	s.do("", put(func(x *futago.Trigger) { x.Late = 7 }))
	after := state()
	if after.Step <= before.Step {
		t.Errorf("step %d follows %d", after.Step, before.Step)
	}
	before.Step = after.Step
	if d := cmp.Diff(before, after); d != "" {
		t.Error(d)
	}
	s.do("", put(func(x *futago.Trigger) { x.Schedule = &futago.Schedule{Cron: "@hourly"} }))
	if got := state(); !got.Seen.Equal(time.Unix(0, s.now)) {
		t.Errorf("after a change of the schedule: %+v", got)
	}
	s.do("", &command.PassEvents{Meta: s.meta(), Event: 90, Steps: map[string]uint64{"daily": state().Step, "gone": 1}})
	s.do("", &command.PassEvents{Meta: s.meta(), Event: 99, Steps: map[string]uint64{"daily": state().Step - 1}})
	s.do("", &command.PassEvents{Meta: s.meta(), Event: 80, Steps: map[string]uint64{"daily": state().Step}})
	if got := state(); got.Event != 90 {
		t.Errorf("the events up to %d are done with", got.Event)
	}

	// An id of a session that was used is no reason to stand still.
	s.do("", step(1, "s1"))
	if got := state(); !strings.Contains(got.Problem, `there was a session "s1" before`) {
		t.Errorf("%+v", got)
	}
	old := step(1, "s3")
	s.do("", &command.DeleteTrigger{Meta: s.meta(), Name: "daily"})
	s.do(futago.CodeNotFound, &command.DeleteTrigger{Meta: s.meta(), Name: "daily"})
	s.do("", put(nil))
	s.do(futago.CodeConflict, old)
	s.do("", file(1)) // what is known of files has gone with the trigger
	s.do("", &command.DeleteTrigger{Meta: s.meta(), Name: "daily"})
	s.do("", &command.DeleteCalendar{Meta: s.meta(), Name: "office"})
	s.do("", &command.DeleteJobUnit{Meta: s.meta(), Unit: "net"})
}
