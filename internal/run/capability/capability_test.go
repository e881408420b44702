package capability_test

import (
	"slices"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/capability"
)

func TestOf(t *testing.T) {
	if got := capability.Of(&futago.AgentPoll{}); !slices.Equal(got, []string{capability.Jobs}) {
		t.Errorf("an agent that reports nothing has %q, want only jobs", got)
	}
	if got := capability.Of(&futago.AgentPoll{Capabilities: []string{"later"}}); !slices.Equal(got, []string{"later"}) {
		t.Errorf("an agent has %q, want what it reports", got)
	}
}
