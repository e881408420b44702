package coordinator_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task/tasktest"
)

func (s *pairSite) shareStatus() futago.GroupStatus {
	s.Helper()
	list, err := s.Services().Groups.DefinedGroups(s.Context())
	s.Must(err)
	return list[0]
}

func (s *pairSite) give(verb futago.GroupVerb, host futago.MemberID) groupdef.Order {
	s.Helper()
	_, err := s.Services().Groups.OperateGroup(s.Context(), tasktest.Actor(), "share", futago.GroupWord{Verb: verb, Host: host})
	s.Must(err)
	order, _ := groupdef.Pending(new(s.shareStatus().State))
	return order
}

func TestSimLaterChangesLeaveAnOutcomeAlone(t *testing.T) {
	tasktest.Run(t, withPairs(func(s *pairSite) {
		want := func(o groupdef.Order, outcome futago.OperationOutcome) {
			t.Helper()
			if got := o.Judge(new(s.shareStatus()), time.Hour); got.Outcome != outcome {
				t.Errorf("%+v: got %+v, want %s", o, got, outcome)
			}
		}
		there := s.give(futago.GroupVerbMove, "fs2")
		s.awaitRuns("fs2")
		time.Sleep(time.Second)
		back := s.give(futago.GroupVerbMove, "fs1")
		s.awaitRuns("fs1")
		time.Sleep(time.Minute)
		want(there, futago.OutcomeSucceeded)

		s.node("fs1", powerOff)
		s.awaitRuns("fs2")
		want(back, futago.OutcomeSucceeded)

		replaced := s.give(futago.GroupVerbMove, "fs1") // which is off
		stop := s.give(futago.GroupVerbStop, "")
		time.Sleep(time.Minute)
		s.node("fs1", repair)
		s.give(futago.GroupVerbStart, "fs1")
		s.awaitRuns("fs1")
		time.Sleep(time.Minute)
		want(replaced, futago.OutcomeFailed)
		want(stop, futago.OutcomeSucceeded)
	}))
}
