package jobalerts_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// setChain sets the unit u, in which a on n1 finds V, b runs on n1 and n2, and c on n1 uses V.
func setChain(s *tasktest.Sim) {
	s.AddNodes("n1", "n2")
	setUnit(s, "{id: u, variables: [{name: R, ask: R, value: none}, {name: V, job: a, pattern: '.+'}], jobs: [{id: a"+onN1+
		", {id: b, when: {job: a}, on: linux, run: {command: x}}, {id: c, when: {job: b}, on: n1, run: {command: 'x {{V}}'}}]}")
	time.Sleep(time.Second)
}

func wantRuns(s *tasktest.Sim, id, want string) {
	s.Helper()
	got := strings.Join(play(s, id), ", ")
	if got != want {
		s.Fatalf("%q ran, want %q", got, want)
	}
}

func continueWork(s *tasktest.Sim, id string) string {
	s.Helper()
	next, err := tryContinue(s, id, work.WorkOperation{})
	s.Must(err)
	return next
}

func TestSimJobFollowsTheRepairOfItsPredecessor(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		setChain(s)
		first := startSession(s, "u")
		play(s, first, "b n2")
		second := startSession(s, "u")
		play(s, second, "b n1")
		wantRuns(s, continueWork(s, first), "c n1")
		time.Sleep(2 * time.Second)
		wantRuns(s, continueWork(s, second), "b n1, c n1")
		if list := openAlerts(s, "job-failed"); len(list) > 0 {
			s.Errorf("got %+v, want no alert", list)
		}
	})
}

func TestSimCompleteRunSettlesJobsInAnyOrder(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("n1")
		setUnit(s, "{id: u, jobs: [{id: z, when: {any: [{job: a}, {job: c}]}"+onN1+", {id: c, when: {job: b}"+onN1+", {id: b, when: {job: a}"+onN1+", {id: a"+onN1+"]}")
		time.Sleep(time.Second)
		runUnit(s, "u", "a n1")
		runUnit(s, "u")
		if list := openAlerts(s, "job-failed"); len(list) > 0 {
			s.Errorf("got %+v, want no alert", list)
		}
	})
}

func TestSimMissingDaysAfterAnEditOfTheTrigger(t *testing.T) {
	const trigger = "{name: %s, start: {unit: u, variables: {R: %s}}, schedule: {cron: '0 %d * * *', time_zone: Asia/Tokyo}}"
	for name, c := range map[string]struct {
		edited  string
		earlier batch.BusinessDays // what selects the earlier runs
	}{
		"time":      {fmt.Sprintf(trigger, "t", "old", 18), batch.BusinessDays{Time: "17:00"}},
		"variables": {fmt.Sprintf(trigger, "t", "new", 17), batch.BusinessDays{Variables: map[string]string{"R": "old"}}},
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				setChain(s)
				setTrigger(s, fmt.Sprintf(trigger, "t", "old", 17))
				req := batch.BusinessDays{Unit: "u"}
				for i, failing := range []string{"", "b n2"} {
					req.Day = fmt.Sprint("2026-12-2", i)
					id, err := byHand(s, req)
					s.Must(err)
					play(s, id, failing)
				}
				setTrigger(s, c.edited)
				req.DryRun = true
				out, err := s.Services().Jobs.StartDays(s.Context(), tasktest.Actor(), req)
				if err != nil || !out.Days[0].Repeats || !strings.Contains(out.Days[0].Note, unfinished(s, "u")[0].ID) {
					s.Errorf("got %+v and %v, want a warning that names the work", out, err)
				}
				req = batch.BusinessDays{JobStart: req.JobStart, Day: "2026-12-20", LastDay: "2026-12-21", Missing: true}
				_, err = byHand(s, req)
				if futago.CodeOf(err) != futago.CodeConflict || !strings.Contains(err.Error(), "(17:00 R=old)") {
					s.Fatalf("got %v, want a refusal that describes the earlier run", err)
				}
				req.Time, req.Variables = c.earlier.Time, c.earlier.Variables
				id, err := byHand(s, req)
				s.Must(err)
				wantRuns(s, id, "b n2, c n1")
			})
		})
	}
}

func TestSimMissingRunBesideOthersOfItsDay(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		setChain(s)
		setTrigger(s, "{name: t, start: {unit: u}, schedule: {cron: '0 17,18 * * *', time_zone: UTC}}")
		late, early, other := parseRun([]string{"u", "day", "missing"}), parseRun([]string{"u", "day", "missing"}), parseRun([]string{"u", "day", "missing", "R=x"})
		late.Time = "18:00"
		for _, req := range []batch.BusinessDays{late, early, other} {
			id, err := byHand(s, req)
			s.Must(err)
			wantRuns(s, id, "a n1, b n1, b n2, c n1")
		}
	})
}

func TestSimEachSkippedEventHasARecord(t *testing.T) {
	for name, rule := range map[string]string{"alone": "alone: true", "limit": "limit: {sessions: 1, within: 10m}"} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops := s.RouteAll()
				s.AddNodes("n1")
				setUnit(s, "{id: u, jobs: [{id: a, on: n1, run: {command: 'x {{trigger.order}}'}}]}")
				setTrigger(s, `{name: t, start: {unit: u}, event: {pattern: 'order (?P<order>\S+)'}, `+rule+"}")
				for i := range 4 {
					time.Sleep(time.Second)
					s.Syslog(fmt.Sprint("order o", i+1))
				}
				var orders []string
				time.Sleep(time.Second)
				play(s, openSession(s, "u"))
				for _, e := range unfinished(s, "u") {
					wantNotices(s, ops, "job-not-started", "critical")
					wantRuns(s, continueWork(s, e.ID), "a n1")
					orders = append(orders, e.Inputs["trigger.order"])
				}
				wantNotices(s, ops, "job-not-started", "critical ok")
				if !slices.Equal(orders, []string{"o2", "o3", "o4"}) {
					s.Errorf("%q were owed", orders)
				}
			})
		})
	}
}

func TestSimMissedStartsAreResolvedTogether(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, "{id: u, jobs: [{id: a, approval: {question: '{{trigger.message}}'}}]}")
		setTrigger(s, "{name: t, start: {unit: u}, event: {pattern: order}, alone: true}")
		time.Sleep(time.Second)
		s.Syslog("order 1", "order 2", "order 3", "order 4")
		wantNotices(s, ops, "job-not-started", "critical")
		open := wantSaid(s, "job-not-started", "has not ended", "trigger.message=order", "did not run: a", "3 pieces", "futago job retry u --all")
		waiveWorkOf(s, open)
		wantNotices(s, ops, "job-not-started", "critical removed")
		if len(unfinished(s, "u")) > 0 {
			s.Errorf("got the work %+v, want none", unfinished(s, "u"))
		}
	})
}

func TestSimBurstOfSkippedEventsIsRecorded(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		const skipped = work.MaxMissed + 20 // more than one log entry takes
		setUnit(s, "{id: u, jobs: [{id: a, approval: {question: '{{trigger.message}}'}}]}")
		setTrigger(s, "{name: t, start: {unit: u}, event: {pattern: order}, alone: true}")
		time.Sleep(time.Second)
		var messages []string
		for i := range 1 + skipped {
			messages = append(messages, fmt.Sprint("order ", i))
		}
		s.Syslog(messages...)
		time.Sleep(5 * time.Second)
		if got := len(unfinished(s, "u")); got != skipped {
			s.Errorf("got %d records, want %d", got, skipped)
		}
	})
}

func TestSimStartWithoutARecordIsNeverMadeUp(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.AddNodes("n1")
		setUnit(s, "{id: u, jobs: [{id: a"+onN1+"]}")
		setTrigger(s, `{name: t, start: {unit: u}, event: {pattern: '\w{1,1000}\w{1,1000}=1;'}, alone: true}`)
		for _, message := range []string{"starts=1;", "skipped=1;", strings.Repeat("a", 60_000) + "=1;"} {
			time.Sleep(2 * time.Second)
			s.Syslog(message)
		}
		wantNotices(s, ops, "job-not-started", "critical critical")
		play(s, openSession(s, "u"))
		wantRuns(s, continueWork(s, unfinished(s, "u")[0].ID), "a n1")
		wantNotices(s, ops, "job-not-started", "critical critical ok")
		open := openAlerts(s, "job-not-started")
		if len(open) != 1 || open[0].Work != "" || !strings.Contains(open[0].Message, "its pattern takes too long") {
			s.Errorf("got %+v, want the trigger's own alert", open)
		}
		s.Syslog("again=1;")
		wantNotices(s, ops, "job-not-started", "critical critical ok removed")
	})
}

func TestSimMissingLeavesOutAWaivedDay(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		setChain(s)
		id, err := byHand(s, parseRun([]string{"u", "day"}))
		s.Must(err)
		play(s, id, "b n2")
		waiveWorkOf(s, openAlerts(s, "job-failed")[0])
		time.Sleep(2 * time.Second)
		id, err = byHand(s, parseRun([]string{"u", "day", "missing"}))
		if id != "" || err != nil {
			s.Errorf("got session %q and %v, want neither", id, err)
		}
	})
}

func TestSimPartOfADayHasTheValuesOfItsWork(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		setChain(s)
		id, err := byHand(s, parseRun([]string{"u", "day"}))
		s.Must(err)
		play(s, id, "c n1")
		id, err = byHand(s, parseRun([]string{"u/c", "day"}))
		s.Must(err)
		wantRuns(s, id, "c n1")
	})
}

func TestSimStopDecidesNoUnknownOutcome(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setChain(s)
		id := startSession(s, "u")
		r := sessionRuns(s, id)[0]
		beginRun(s, r)
		s.Must(s.Propose(&command.EndRun{Result: futago.RunResult{Run: r.Run, Facility: r.Node, Request: "r", End: futago.RunIndeterminate}}))
		wantNotices(s, ops, "job-waiting", "critical")
		_, err := tryContinue(s, id, work.WorkOperation{})
		if err == nil || !strings.Contains(err.Error(), "job retry "+id+" --unknown") || strings.Contains(err.Error(), "waive") {
			s.Errorf("got %v, want advice that works while the session is open", err)
		}
		operate(s, id, "u", futago.JobVerbStop)
		wantNotices(s, ops, "job-waiting", "critical removed")
	})
}
