package takeover_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

func TestSimAbandonedHistoryHoldsWhatItKnew(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newSite(s, "")
		defer w.agent.stop()
		w.untilAJobRuns()
		old := w.Backup()
		w.AddNodes("forgotten")
		other := w.history()
		w.Seize(old, 3*time.Second, groupdef.Takeover{})

		period := w.abandon(other)
		if period == nil || period.From.After(period.Until) || time.Since(period.From) > time.Minute {
			s.Fatalf("got %v, want the seconds after the backup", period)
		}
		w.wantDecisions(clusterfact.LostWork)
		page, err := w.Replica().Store.Runs(w.Context(), futago.RunQuery{State: futago.RunStateIndeterminate})
		if err != nil || len(page.Runs) == 0 {
			s.Errorf("got %+v, %v; want the run of the other history to be indeterminate", page.Runs, err)
		}
		if w.abandon(other) != nil {
			s.Error("a repeated recovery records the loss again")
		}
	})
}

// An agent refuses a run whose name it knows, so a nested session must get the same ID again.
func TestSimNestedSessionKeepsItsID(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("n1")
		s.Must(s.Propose(&command.PutJobUnit{Unit: read[futago.JobUnit](s, "{id: child, jobs: [{id: x, on: n1, run: {command: x}}]}")}))
		s.Must(s.Propose(&command.PutJobUnit{Unit: read[futago.JobUnit](s, "{id: parent, hold: true, jobs: [{id: y, start: {unit: child}}]}")}))
		parent, err := s.Leader().Scheduler.Prepare(s.Context(), s.Replica(), task.NewID(), futago.JobStart{Unit: "parent"}, futago.JobTrigger{Kind: "manual"})
		s.Must(err)
		s.Must(s.Propose(&command.StartSession{Session: parent}))
		backup := s.Backup()
		release := func() string {
			_, err := s.Services().Jobs.OperateSession(s.Context(), tasktest.Actor(), futago.JobOperation{Session: parent.ID, Job: "parent", Verb: futago.JobVerbRelease})
			s.Must(err)
			time.Sleep(time.Second)
			page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{Unit: "child"})
			s.Must(err)
			return page.Sessions[0].ID
		}
		first := release()
		s.Restore(backup, time.Minute)
		if second := release(); second != first {
			s.Errorf("the nested session is %s, and was %s", second, first)
		}
	})
}
