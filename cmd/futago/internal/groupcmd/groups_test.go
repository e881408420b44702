package groupcmd

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/futago"
)

func TestReachedHost(t *testing.T) {
	for w, want := range map[futago.GroupWord]string{
		{Verb: futago.GroupVerbMove}: "b", {Verb: futago.GroupVerbMove, Host: "b"}: "b",
		{Verb: futago.GroupVerbStart}: "ab", {Verb: futago.GroupVerbStart, Host: "a"}: "a",
	} {
		got := ""
		for _, now := range []futago.MemberID{"a", "b"} {
			if reachedHost(w, "a", now) {
				got += string(now)
			}
		}
		if got != want {
			t.Errorf("%+v from a succeeds on %q, want %q", w, got, want)
		}
	}
}

func TestUnprovenMonitors(t *testing.T) {
	on := futago.GroupOnHostStatus{Host: "b", HeardAt: time.Now()}
	on.Monitors = []futago.CheckStatus{{Name: "good", State: futago.CheckOK}, {Name: "retrying", State: futago.CheckOK, Detail: "refused"}}
	g := futago.GroupStatus{State: futago.GroupState{Host: "b", Paused: []string{"paused"}}, On: []futago.GroupOnHostStatus{on}}
	g.Monitors = []futago.GroupMonitor{{Name: "good"}, {Name: "retrying"}, {Name: "paused"}, {Name: "new"}}
	if got := fmt.Sprint(unprovenMonitors(&g)); got != "[retrying new]" {
		t.Error(got)
	}
}

func TestStateSinceIncludesARestart(t *testing.T) {
	granted, restarted := time.Unix(100, 0), time.Unix(200, 0)
	g := futago.GroupStatus{
		State: futago.GroupState{Host: "a", Wanted: true, Since: granted},
		On:    []futago.GroupOnHostStatus{{Host: "a", HeardAt: restarted, GroupOnHost: futago.GroupOnHost{Phase: futago.GroupRunning, Since: restarted}}},
	}
	if got := stateSince(&g); !got.Equal(restarted) {
		t.Errorf("running since %v", got)
	}
	if got := stateReason(&g); !strings.Contains(got, cli.Since(granted)) {
		t.Errorf("the earlier reason has no date: %s", got)
	}
	g.BuiltIn = true
	if !stateSince(&g).Equal(granted) {
		t.Errorf("leading since %v", stateSince(&g))
	}
	g.BuiltIn, g.State.Leaving = false, true
	if !stateSince(&g).Equal(granted) {
		t.Errorf("moving since %v", stateSince(&g))
	}
}
