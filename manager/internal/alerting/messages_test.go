package alerting

import (
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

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
		w.groupsDown([]futago.GroupPlace{{Group: "g", Host: "a", Phase: step.phase, Needs: step.needs}})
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
