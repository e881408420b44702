package main

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago"
)

func TestGroupWhyAfterRecovery(t *testing.T) {
	for phase, want := range map[futago.GroupPhase]string{futago.GroupRunning: "it runs again", futago.GroupBroken: "it stays"} {
		g := futago.GroupStatus{
			State: futago.GroupState{Wanted: true, Host: "a", Why: "it stays on a as it is (no host), though monitor m failed"},
			On:    []futago.GroupOnHostStatus{{Host: "a", HeardAt: time.Now(), GroupOnHost: futago.GroupOnHost{Phase: phase}}},
		}
		if got := groupWhy(&g); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %s", phase, got)
		}
	}
}
