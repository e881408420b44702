package alerting_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/manager/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/yamljson"
)

func setUnit(s *tasktest.Sim, text string) {
	u, err := yamljson.ReadOne[futago.JobUnit]([]byte(text))
	s.Must(err)
	s.Must(u.Validate())
	s.Must(s.Propose(&command.PutJobUnit{Unit: u}))
}

func startSession(s *tasktest.Sim, unit futago.JobID) (id string) {
	l := s.Leader()
	js, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), futago.JobStart{Unit: unit}, futago.JobTrigger{Kind: "manual", By: "test"})
	s.Must(err)
	s.Must(s.Propose(&command.StartSession{Session: js}))
	return js.ID
}

func TestSimJobs(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, "{id: nightly, jobs: [{id: ask, approval: {question: 'Run?'}, deadlines: [{must: end, running: 20s}]}]}")
		setUnit(s, "{id: repair, jobs: [{id: ask, approval: {question: 'Repair?'}}]}")
		s.Set(notify.Channels, `{"name":"repair","job":{"unit":"repair"}}`)
		s.Set(alert.Routes, `{"name":"repair","alerts":["job-failed"],"channels":["repair"],"group_wait":"0s"}`)
		session := startSession(s, "nightly")
		ops.Await("job-waiting", alert.Warning)
		s.Kill(tasktest.A)
		if late := ops.Await("job-late", alert.Warning); late.Since.Sub(tasktest.Epoch) < 20*time.Second {
			s.Errorf("the job is late before its deadline: %+v", late)
		}
		s.Must(s.Propose(&command.OperateSession{Operation: futago.JobOperation{Session: session, Job: "ask", Verb: "end", Value: new(9), By: "test"}}))
		ops.Await("job-waiting", alert.OK)
		if n := ops.Await("job-failed", alert.Critical); n.Key != "nightly" {
			s.Errorf("got %+v", n)
		}
		s.Must(s.Propose(&command.OperateSession{Operation: futago.JobOperation{Session: startSession(s, "nightly"), Job: "ask", Verb: "approve", By: "test"}}))
		ops.Await("job-failed", alert.OK)
		time.Sleep(5 * time.Second)

		page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{Limit: futago.MaxPage})
		var keys []string
		for _, x := range page.Sessions {
			if x.Trigger.By == "channel repair" {
				keys = append(keys, x.Trigger.Values["key"])
			}
		}
		if err != nil || !slices.Equal(keys, []string{"nightly"}) {
			s.Errorf("the job channel started sessions for %q, %v", keys, err)
		}
	})
}

func TestSimRedundancyAndQuorum(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.Restart(tasktest.B)
		time.Sleep(30 * time.Second)
		if len(ops.Accepted()) > 0 {
			s.Errorf("a restart was notified: %+v", ops.Accepted())
		}
		s.Kill(tasktest.B)
		ops.Await("redundancy", alert.Critical)
		s.Kill(tasktest.A)
		s.Kill(tasktest.W)
		s.Start(tasktest.B)
		if n := ops.Await("no-quorum", alert.Critical); n.Key != "b" {
			s.Errorf("got %+v", n)
		}
		s.Heal()
		ops.Await("no-quorum", alert.OK)
		ops.Await("redundancy", alert.OK)
	})
}

// Compaction can end a shortage between two of the leader's requests for status.
func TestSimBriefLackOfDiskSpace(t *testing.T) {
	for _, id := range []futago.MemberID{tasktest.A, tasktest.B} {
		for _, failover := range []bool{false, true} {
			t.Run(fmt.Sprint(id, " failover ", failover), func(t *testing.T) {
				tasktest.Run(t, func(s *tasktest.Sim) {
					ops := s.RouteAll()
					time.Sleep(time.Second)
					s.SetFree(id, 300<<20)
					time.Sleep(2 * time.Second)
					s.SetFree(id, 10<<30)
					if failover {
						s.Transfer()
					}
					if n := ops.Await("disk-space", alert.Critical); n.Key != string(id) {
						s.Errorf("got %+v", n)
					}
					ops.Await("disk-space", alert.OK)
					if len(ops.Notices("disk-space")) != 2 {
						s.Errorf("got %+v", ops.Notices("disk-space"))
					}
				})
			})
		}
	}
}

// Each term is shorter than the interval of the requests for status.
func TestSimDiskSpaceUnderChangingLeaders(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.SetFree(tasktest.A, 300<<20)
		for range 5 {
			time.Sleep(3 * time.Second)
			s.Transfer()
		}
		if got := ops.Notices("disk-space"); len(got) == 0 {
			s.Error("the lack of space was not notified")
		}
	})
}

// An operator's "resolve" does not free any space.
func TestSimResolvedShortageIsRaisedAgain(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.SetFree(tasktest.A, 300<<20)
		first := ops.Await("disk-space", alert.Critical)
		s.Operate(alert.Operation{Action: alert.ActionResolve, IDs: []uint64{first.ID}})
		s.Await("a second alert", func() error {
			if open := s.Alerts(alert.Query{Name: "disk-space"}); len(open) != 1 || open[0].ID == first.ID {
				return fmt.Errorf("got %+v", open)
			}
			return nil
		})
	})
}
