package alerting

import (
	"context"
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

func TestPausingAGroupMonitorIsNoRecovery(t *testing.T) {
	w, paused := watch{open: map[alert.Subject]alert.Priority{}}, map[string]bool{"g": true}
	broken := []futago.GroupPlace{{Group: "g", Host: "a", Phase: futago.GroupBroken, Needs: "failed"}}
	w.groupsDown(broken, nil)
	w.groupsDown([]futago.GroupPlace{{Group: "g", Host: "a", Phase: futago.GroupRunning}}, paused)
	w.groupsDown(broken, paused) // another monitor fails
	if s := w.signals; len(s) != 3 || s[1].Priority != alert.Removed || s[2].Priority != alert.Critical {
		t.Errorf("got %+v, want critical, removed, critical", s)
	}
}

func TestAGroupRecoversOnceItsMonitorsPass(t *testing.T) {
	for _, c := range []struct {
		host   futago.MemberID
		state  futago.CheckState
		paused []string
		want   alert.Priority
	}{
		{"a", futago.CheckUnknown, nil, alert.Critical},
		{"a", futago.CheckFailing, nil, alert.Critical},
		{"b", futago.CheckOK, nil, alert.Critical},
		{"a", futago.CheckOK, nil, alert.OK},
		{"a", futago.CheckUnknown, []string{"m"}, alert.Removed},
	} {
		w := watch{open: map[alert.Subject]alert.Priority{}}
		w.Groups = func(context.Context) ([]futago.GroupStatus, error) {
			return []futago.GroupStatus{{
				Group: futago.Group{Name: "g", Monitors: []futago.GroupMonitor{{Name: "m"}}},
				State: futago.GroupState{Host: "a", Paused: c.paused},
				On:    []futago.GroupOnHostStatus{{Host: c.host, GroupOnHost: futago.GroupOnHost{Monitors: []futago.CheckStatus{{Name: "m", State: c.state}}}}},
			}}, nil
		}
		w.groupsDown([]futago.GroupPlace{{Group: "g", Phase: futago.GroupStopped, Needs: "failed"}}, nil)
		places, err := w.awaitMonitors(t.Context(), []futago.GroupPlace{{Group: "g", Host: "a", Phase: futago.GroupRunning}})
		if err != nil {
			t.Fatal(err)
		}
		w.groupsDown(places, map[string]bool{"g": c.paused != nil})
		if got := w.signals[len(w.signals)-1].Priority; got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestOnlyARunningGroupHasRecovered(t *testing.T) {
	w := watch{open: map[alert.Subject]alert.Priority{}}
	for i, step := range []struct {
		phase       futago.GroupPhase
		needs, want string
	}{
		{futago.GroupRunning, "", ""},
		{futago.GroupBroken, "failed", "critical: failed"},
		{futago.GroupBroken, "failed", ""},
		{futago.GroupUnheard, "", ""},
		{futago.GroupStopping, "", ""},
		{futago.GroupStopped, "waits", "refresh critical: waits"},
		{futago.GroupStarting, "", ""},
		{futago.GroupMoving, "", ""},
		{futago.GroupRunning, "", "ok: the group runs on host a"},
		{futago.GroupBroken, "failed", "critical: failed"},
		{futago.GroupStopped, "", "removed: the group is stopped"},
		{futago.GroupRunning, "", ""},
	} {
		w.signals = nil
		w.groupsDown([]futago.GroupPlace{{Group: "g", Host: "a", Phase: step.phase, Needs: step.needs}}, nil)
		got := ""
		for _, s := range w.signals {
			if s.Refresh {
				got += "refresh "
			}
			got += string(s.Priority) + ": " + s.Message
		}
		if got != step.want {
			t.Errorf("step %d, %s: got %q, want %q", i, step.phase, got, step.want)
		}
	}
}

func TestEarlierFailureNamesItsSession(t *testing.T) {
	u := unitFailures{Failures: []failure{{Job: "a", Session: "s1", Day: "2027-01-07"}, {Job: "a", Session: "s2", Day: "2027-01-05"}}}
	if got, want := u.earlier("s2"), earlierText+"a (last in session s1 of 2027-01-07)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
