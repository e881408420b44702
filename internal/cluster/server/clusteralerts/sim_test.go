package clusteralerts_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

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

func TestSimEachFailoverIsNotified(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		for term := range uint64(2) {
			time.Sleep(20 * time.Second)
			s.Must(s.Propose(&command.RecordSwitch{Switch: futago.Switch{Term: 10 + term, From: tasktest.B, To: tasktest.A, At: time.Now(), Cause: futago.CauseDied}}))
		}
		wantNotices(s, ops, "failover", "warning warning")
		if !slices.ContainsFunc(ops.Notices("failover"), func(n alert.Notice) bool { return n.Reason == "again" }) {
			s.Errorf("got %+v", ops.Notices("failover"))
		}
	})
}

func TestSimFailoverAlertOmitsPhases(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		time.Sleep(20 * time.Second)
		s.Must(s.Propose(&command.RecordSwitch{Switch: futago.Switch{
			Term: 10, From: tasktest.B, To: tasktest.A, At: time.Now(), Cause: futago.CauseDied,
			Detect: futago.Duration(200 * time.Millisecond), Barrier: futago.Duration(25300 * time.Microsecond),
		}}))
		wantNotices(s, ops, "failover", "warning")
		const want = "manager a took over from b, whose process died; the new leader was ready after 225ms; see futago why"
		if list := s.Alerts(alert.Query{Name: "failover"}); len(list) != 1 || list[0].Message != want {
			s.Errorf("got %+v", list)
		}
	})
}

// wantNotices lets the tasks settle, and compares the priorities that were notified under a name.
func wantNotices(s *tasktest.Sim, ops *tasktest.Receiver, name, want string) {
	s.Helper()
	time.Sleep(8 * time.Second)
	var got []string
	for _, n := range ops.Notices(name) {
		got = append(got, string(n.Priority))
	}
	if strings.Join(got, " ") != want {
		s.Fatalf("%s: got %q, want %q: %+v", name, got, want, ops.Notices(name))
	}
}
