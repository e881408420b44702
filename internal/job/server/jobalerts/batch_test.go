package jobalerts_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

func TestSimLateFinishIsForecast(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, "{id: u, deadlines: [{must: end, elapsed: 90s}], jobs: [{id: a, approval: {question: A}}, {id: b, when: {job: a}, approval: {question: B}}]}")
		night := func(a, b int, before, after string) {
			id := startSession(s, "u")
			time.Sleep(time.Duration(a) * time.Second)
			wantNotices(s, ops, "job-delayed", before)
			operate(s, id, "a", futago.JobVerbApprove)
			time.Sleep(time.Duration(b) * time.Second)
			operate(s, id, "b", futago.JobVerbApprove)
			wantNotices(s, ops, "job-delayed", after)
		}
		night(0, 60, "", "")
		night(10, 60, "", "")
		s.Transfer()
		night(35, 5, "warning", "warning ok")
		wantNotices(s, ops, "job-late", "")
		night(35, 60, "warning ok warning", "warning ok warning removed")
	})
}

func TestSimRepairedChildResolvesItsParent(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, "{id: child, time_zone: Pacific/Pago_Pago, jobs: [{id: a, approval: {question: A}}]}")
		setUnit(s, "{id: parent, time_zone: Pacific/Kiritimati, jobs: [{id: c, start: {unit: child}}]}")
		parent := startSession(s, "parent")
		time.Sleep(time.Second)
		child := sessionRuns(s, parent)[0].Child
		if p, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{}); err != nil || p.Sessions[0].Day != p.Sessions[1].Day {
			s.Errorf("the child has another business day: %+v, %v", p, err)
		}
		operate(s, child, "a", futago.JobVerbDeny)
		wantNotices(s, ops, "job-failed", "critical")
		operate(s, child, "a", futago.JobVerbStart)
		s.Restart(s.Leader().Env.Member)
		operate(s, child, "a", futago.JobVerbApprove)
		wantNotices(s, ops, "job-failed", "critical ok")
	})
}

func changePlan(s *tasktest.Sim, op batch.PlanOperation) {
	stored, err := s.Replica().Store.Trigger(s.Context(), "t")
	s.Must(err)
	states, err := s.Replica().Store.TriggerStates(s.Context())
	s.Must(err)
	x, err := trigger.New(stored, nil)
	s.Must(err)
	step, _, err := x.Operate(states[0], op, "test", time.Now())
	s.Must(err)
	step.State.Step++
	s.Must(s.Propose(&command.StepTrigger{State: step.State, Reports: step.Reports}))
}

func TestSimChangedRunsSurviveFailovers(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, "{id: u, jobs: [{id: a, approval: {question: A}}]}")
		setTrigger(s, "{name: t, start: {unit: u}, schedule: {cron: '* * * * *'}, alone: true, if_busy: wait}")
		zero := time.Now().Truncate(time.Minute)
		at := func(seconds int) time.Time { return zero.Add(time.Duration(seconds) * time.Second) }
		for _, op := range []batch.PlanOperation{
			{Verb: "cancel"},
			{Verb: "move", At: at(120), To: at(270)},
			{Verb: "hold", At: at(180)},
			{Verb: "move", At: at(240), To: at(30)},
			{Verb: "skip", At: at(30), Job: "a"},
			{Verb: "cancel", At: at(300)},
			{Verb: "restore", At: at(300)},
		} {
			changePlan(s, op)
		}
		for _, seconds := range []int{40, 130, 250, 310} {
			time.Sleep(time.Until(at(seconds)))
			s.Restart(s.Leader().Env.Member)
		}
		wantNotices(s, ops, "job-not-started", "")
		page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{})
		s.Must(err)
		var got []string
		for _, h := range slices.Backward(page.Sessions) {
			got = append(got, fmt.Sprintf("%s at %s: %s %t", h.Trigger.Due.Sub(zero), h.StartedAt.Sub(zero).Round(time.Second), h.Whole.State, h.Whole.Held))
		}
		if want := []string{"4m0s at 30s: ended false", "3m0s at 3m0s: waiting true", "2m0s at 4m30s: running false", "5m0s at 5m0s: waiting false"}; !slices.Equal(got, want) {
			s.Errorf("got %q, want %q", got, want)
		}
		if states, err := s.Replica().Store.TriggerStates(s.Context()); err != nil || states[0].Changes != nil {
			s.Errorf("past changes are kept: %+v, %v", states, err)
		}
	})
}

func TestSimEarlierDayResolvesNoLaterFailure(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, "{id: u, jobs: [{id: a, approval: {question: A}}]}")
		time.Sleep(time.Second) // the first leader alerts only on events after its task has started
		run := func(daysAgo int, verb futago.JobVerb, want string) {
			l, cause := s.Leader(), futago.JobTrigger{Kind: "manual", Due: tasktest.Epoch.AddDate(0, 0, -daysAgo)}
			js, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), futago.JobStart{Unit: "u"}, cause)
			s.Must(err)
			s.Must(s.Propose(&command.StartSession{Session: js}))
			operate(s, js.ID, "a", verb)
			wantNotices(s, ops, "job-failed", want)
		}
		run(0, futago.JobVerbDeny, "critical")
		run(7, futago.JobVerbApprove, "critical")
		run(6, futago.JobVerbDeny, "critical critical")
		run(6, futago.JobVerbApprove, "critical critical")
		run(0, futago.JobVerbApprove, "critical critical ok")
	})
}

func TestSimPlannedDayIsNotRunTwice(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		setUnit(s, "{id: u, jobs: [{id: a, approval: {question: A}}]}")
		setTrigger(s, "{name: t, start: {unit: u}, schedule: {cron: '0 17 * * *'}}")
		due := time.Now().UTC().Truncate(24 * time.Hour).Add(41 * time.Hour)
		want := func(day, now time.Time, refused bool) {
			req := batch.BusinessDays{Unit: "u", Day: day.Format(time.DateOnly)}
			if _, err := scheduler.ManualStarts(s.Context(), s.Replica(), req, now); (err != nil) != refused {
				s.Errorf("%s at %s: %v", req.Day, now, err)
			}
		}
		want(due, time.Now(), true)
		want(due, due.Add(time.Hour), false)
		changePlan(s, batch.PlanOperation{Verb: "move", At: due, To: due.Add(2 * time.Hour)})
		want(due, due.Add(time.Hour), true)
		changePlan(s, batch.PlanOperation{Verb: "cancel", At: due.AddDate(0, 0, 1)})
		want(due.AddDate(0, 0, 1), time.Now(), false)
		setTrigger(s, "{name: t, disabled: true, start: {unit: u}, schedule: {cron: '0 17 * * *'}}")
		want(due.AddDate(0, 0, 2), time.Now(), false)
	})
}
