package coordinator_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
)

// report has host a report its groups for a while, as a host of release 0.3.0 does: without facts.
func report(s *tasktest.Sim, period time.Duration, describe func(group string) futago.GroupOnHost) {
	states, err := s.Replica().Store.GroupStates(s.Context())
	s.Must(err)
	r := futago.GroupReport{Host: tasktest.A, Instance: "stored"}
	for _, state := range states {
		on := describe(state.Group)
		on.Group, on.Grant = state.Group, state.Grant
		r.Groups = append(r.Groups, on)
	}
	for end := time.Now().Add(period); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		orders, _ := s.ReportGroups(r) // the next report follows a change of leader
		r.Seen = orders.Revision
	}
}

func failing(group string) futago.GroupOnHost {
	if group == "sick" {
		return futago.GroupOnHost{Phase: futago.GroupBroken, Monitor: "db", Problem: "replication monitor thread failed"}
	}
	return futago.GroupOnHost{Phase: futago.GroupBroken, Problem: "app: exit status 1"}
}

func repaired(string) futago.GroupOnHost {
	return futago.GroupOnHost{
		Phase:     futago.GroupRunning,
		Resources: []futago.ResourceOnHost{{Name: "app", Phase: futago.GroupRunning}},
		Monitors:  []futago.CheckStatus{{Name: "db", State: futago.CheckOK}},
	}
}

func groupNotices(ops *tasktest.Receiver) (list []string) {
	for _, name := range []string{"group-down", "group-monitor", "group-failover", "group-standby"} {
		for _, n := range ops.Notices(name) {
			list = append(list, fmt.Sprint(n.Title(), " ", n.Priority))
		}
	}
	slices.Sort(list)
	return list
}

func TestSimStoredGroupAlertsEndAsTheyWould(t *testing.T) {
	tasktest.RunStored(t, endStoredAlerts)
}

func endStoredAlerts(s *tasktest.Sim) {
	ops := s.Channel("ops")
	before, err := s.Replica().Store.GroupStates(s.Context())
	s.Must(err)
	report(s, 12*time.Second, failing)
	s.RaiseVersion()
	s.Transfer()
	report(s, 12*time.Second, failing)
	after, err := s.Replica().Store.GroupStates(s.Context())
	s.Must(err)
	sameStep := func(a, b futago.GroupState) bool {
		a.Step++ // each has one host, so its exemption from the lease is recorded
		return a.Step == b.Step && b.Exempt && a.Grant == b.Grant && a.Why == b.Why
	}
	if got := groupNotices(ops); got != nil || !slices.EqualFunc(before, after, sameStep) {
		s.Fatalf("got the notices %q and the states %+v, want none and %+v", got, after, before)
	}

	report(s, 20*time.Second, repaired)
	report(s, task.OccurrenceLife+time.Minute, repaired)
	want := []string{"group-down [broken] ok", "group-down [sick] ok", "group-monitor [sick/db] ok"}
	if got := groupNotices(ops); !slices.Equal(got, want) {
		s.Errorf("got %q, want %q", got, want)
	}
	sick, err := s.Replica().Store.GroupState(s.Context(), "sick")
	s.Must(err)
	if len(sick.Failed) > 0 || !fact.Is(sick.WhyFact, groupfact.RunsAgain) {
		s.Errorf("got %+v, want no failure, and that it runs again", sick)
	}
	for _, a := range s.Alerts(alert.Query{}) {
		if a.Name == "job-failed" && a.Session == "" {
			s.Errorf("%s has lost its session: %q", a.Title(), a.Message)
		}
	}
}
