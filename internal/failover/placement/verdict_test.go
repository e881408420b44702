package placement

import (
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/lost"
)

// scriptWorld has a group with one script, and a leader that was elected a moment ago.
func scriptWorld(s futago.GroupState, now time.Time) *World {
	s.Group, s.Grant = "files", 1
	g := futago.Group{Name: "files", Resources: []futago.GroupResource{{Name: "mon", Exec: &futago.GroupExec{Start: "true"}}}}
	return &World{Leader: "a", Elected: now.Add(-time.Second), Lease: 3 * time.Second, Groups: []futago.Group{g}, States: []futago.GroupState{s}}
}

func TestCheckedFollowsTheScript(t *testing.T) {
	for name, c := range map[string]struct {
		verdict       string
		before, after []string
	}{
		"started":           {"checking", nil, []string{"mon"}},
		"not started yet":   {"expected", []string{"mon"}, []string{"mon"}},
		"host of 0.7.0":     {"", []string{"mon"}, []string{"mon"}},
		"no longer started": {"absent", []string{"mon"}, nil},
		"removed resource":  {"", []string{"old"}, nil},
	} {
		now := time.Now()
		w := scriptWorld(futago.GroupState{Wanted: true, Host: "a", Checked: c.before}, now)
		on := futago.GroupOnHost{Group: "files", Grant: 1, Phase: futago.GroupRunning, Resources: []futago.ResourceOnHost{{Name: "mon", Verdict: c.verdict}}}
		w.Hear(futago.GroupReport{Host: "a", Instance: "1", Groups: []futago.GroupOnHost{on}}, now)
		steps, _ := Plan(w, now)
		for _, step := range steps {
			w.States[0] = *step.Group
		}
		if got := w.Orders("b").Groups[0].Checked; !slices.Equal(got, c.after) {
			t.Errorf("%s: the standby expects %v, want %v", name, got, c.after)
		}
	}
}

func TestOnlyAMoveThatHasWaitedIsAnOutage(t *testing.T) {
	for stoppedAgo, want := range map[time.Duration]bool{2 * time.Second: false, 30 * time.Second: true} {
		now := time.Now()
		w := scriptWorld(futago.GroupState{Wanted: true, Host: "a", Leaving: true, To: "b", Since: now.Add(-time.Minute)}, now)
		stopped := futago.GroupOnHost{Group: "files", Grant: 1, Phase: futago.GroupStopped, Since: now.Add(-stoppedAgo)}
		for _, h := range []futago.MemberID{"a", "b"} {
			w.Hear(futago.GroupReport{Host: h, Instance: "1", Seen: w.Orders(h).Revision, Groups: []futago.GroupOnHost{stopped}}, now)
		}
		steps, _ := Plan(w, now)
		arrival := steps[len(steps)-1].Group
		if arrival.Host != "b" || fact.Is(arrival.WhyFact.Cause, groupfact.MoveInterrupted) != want {
			t.Errorf("stopped %s ago: %+v", stoppedAgo, arrival)
		}
	}
}

func TestRestoreKeepsAStop(t *testing.T) {
	now := time.Now()
	w := scriptWorld(futago.GroupState{Since: now.Add(-time.Hour)}, now)
	w.States[0] = groupdef.AfterLostHistory(&w.Groups[0], w.States[0], lost.Gap{From: now.Add(-time.Minute)}, clusterversion.Supported)
	status := futago.GroupStatus{Group: w.Groups[0], State: w.States[0]}
	if need(&status) != nil {
		t.Errorf("a stopped group needs an operator: %s", fact.Text(need(&status)))
	}
	started := futago.GroupOnHost{Group: "files", Grant: 2, Phase: futago.GroupRunning} // in the lost time
	w.Hear(futago.GroupReport{Host: "b", Instance: "1", Groups: []futago.GroupOnHost{started}}, now)
	steps, _ := Plan(w, now)
	if len(steps) == 0 || steps[0].Group.Host != "b" || !steps[0].Group.Wanted {
		t.Errorf("the running group is not adopted: %+v", steps)
	}
}
