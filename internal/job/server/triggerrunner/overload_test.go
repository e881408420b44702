package triggerrunner

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/machine"
)

// observer commits a runner's proposals, and lists what it starts and reports.
type observer struct {
	task.Raft
	solo *replicatest.Solo
	seen []string
}

func (o *observer) Propose(_ context.Context, p command.Proposal) (machine.Result, error) {
	if step, ok := p.(*command.StepTrigger); ok {
		o.seen = append(o.seen, step.Reports...)
		if step.Session != nil {
			o.seen = append(o.seen, "started "+step.State.Trigger)
		}
	}
	return machine.Result{}, o.solo.Propose(p)
}

func (o *observer) Submit(_ context.Context, in alert.Input) error {
	o.seen = append(o.seen, in.Signals[0].Name+": "+in.Signals[0].Message)
	return nil
}

func TestSlowTriggerHurtsOnlyItself(t *testing.T) {
	const slow = `(\w{1,500})\b\s?[ax]\d?` // only a full search decides on \b
	s := replicatest.NewSolo(t, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))
	s.Must(s.Propose(&command.PutJobUnit{Unit: futago.JobUnit{Job: futago.Job{ID: "u", Jobs: []futago.Job{{ID: "j", Approval: &futago.JobApproval{Question: "q"}}}}}}))
	for name, e := range map[string]futago.TriggerEvent{
		"a-slow": {Pattern: slow}, "cheap": {Pattern: `disk \d`}, "other-kind": {Pattern: slow, Kinds: []futago.Kind{futago.KindSNMPTrap}},
	} {
		s.Must(s.Propose(&command.PutTrigger{Trigger: futago.Trigger{Name: name, Start: futago.JobStart{Unit: "u"}, Event: &e}}))
	}
	o := &observer{solo: s}
	s.Replica().Raft = o
	env := task.Env{Log: slog.New(slog.DiscardHandler), Now: s.Now, ProposeTimeout: time.Minute}
	r := New(env, scheduler.New(env, func(_ *futago.JobUnit, given map[string]string) (map[string]string, error) { return given, nil }), func(...futago.FacilityID) {})
	r.Alerts = o
	expect := func(want ...string) {
		t.Helper()
		for more := true; more; more = r.Backlog() > 0 {
			_, err := r.evaluate(t.Context(), s.Replica())
			s.Must(err)
		}
		if !slices.EqualFunc(o.seen, want, strings.Contains) {
			t.Errorf("got %q, want %q", o.seen, want)
		}
		o.seen = nil
	}
	long := strings.Repeat("a", 60_000)
	s.Syslog(long + " disk 1")
	expect("started cheap", "trigger a-slow could not start a session: its pattern takes too long, so it was not tried on event ", "get no record")
	s.Syslog(long+"b", long+"c", "short x1")
	expect("started a-slow")
	r.skips["a-slow"].reported = time.Time{}
	expect("not tried on 2 events from ", "get no record")

	r.allowance.TakeCostliest()
	s.Syslog(long + "d")
	_, _, _, err := r.match(t.Context(), r.listening)
	s.Must(err)
	r.reportLag(t.Context(), maxLag)
	r.reportLag(t.Context(), time.Minute)
	r.reportLag(t.Context(), 2*time.Minute)
	expect("rules-overloaded: event triggers are 1m0s behind the events; the costliest pattern is that of trigger a-slow")
}
