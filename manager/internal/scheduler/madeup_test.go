package scheduler_test

import (
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/manager/internal/scheduler"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/manager/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

func TestSimMadeUpRunIsNotResumed(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		job := futago.Job{ID: "a", Approval: &futago.JobApproval{Question: "q"}}
		s.Must(s.Propose(&command.PutJobUnit{Unit: futago.JobUnit{Job: futago.Job{ID: "u", Jobs: []futago.Job{job}}}}))
		l, due := s.Leader(), time.Now().Add(-12*time.Hour)
		run := func(kind string, offset time.Duration, verb futago.JobVerb) string {
			js, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), futago.JobStart{Unit: "u"}, futago.JobTrigger{Kind: kind, Due: due.Add(offset)})
			s.Must(err)
			s.Must(s.Propose(&command.StartSession{Session: js}))
			s.Must(s.Propose(&command.OperateSession{Operation: futago.JobOperation{Session: js.ID, Job: "a", Verb: verb, By: "test"}}))
			time.Sleep(time.Second)
			return js.ID
		}
		expect := func(id, after string, refused bool) {
			stored, err := l.Replica.Store.Session(s.Context(), id)
			s.Must(err)
			if err := scheduler.RefuseMadeUp(s.Context(), l.Replica.Store, stored); (err != nil) != refused {
				s.Errorf("after %s: %v", after, err)
			}
			page, err := l.Replica.Store.Sessions(s.Context(), futago.SessionQuery{Result: "failed", Before: stored.Number + 1})
			if s.Must(err); (page.Sessions[0].MadeUpBy != "") != refused {
				s.Errorf("after %s, the list has %+v", after, page.Sessions[0])
			}
		}
		night := run("schedule", 0, futago.JobVerbDeny)
		run("schedule", time.Hour, futago.JobVerbApprove)
		run("manual", 2*time.Hour, futago.JobVerbApprove)
		run("manual", -24*time.Hour, futago.JobVerbApprove)
		run("manual", 0, futago.JobVerbDeny)
		expect(night, "other runs and a failed make-up run", false)
		run("manual", 0, futago.JobVerbApprove)
		expect(night, "a make-up run", true)
		expect(run("manual", 0, futago.JobVerbDeny), "a deliberate second run", false)
	})
}
