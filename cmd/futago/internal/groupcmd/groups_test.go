package groupcmd

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/futago"
)

func TestStateSinceIncludesARestart(t *testing.T) {
	granted, restarted := time.Unix(100, 0), time.Unix(200, 0)
	g := futago.GroupStatus{
		State: futago.GroupState{Host: "a", Wanted: true, Since: granted},
		On:    []futago.GroupOnHostStatus{{Host: "a", HeardAt: restarted, Phase: futago.GroupRunning, Since: restarted}},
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
