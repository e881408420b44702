package capability_test

import (
	"strings"
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/run/capability"
)

func TestRequire(t *testing.T) {
	a := futago.Agent{Name: "web1"}
	old, newer := &futago.AgentPoll{}, &futago.AgentPoll{Capabilities: []string{"later"}}
	if err := capability.Require(a, old, capability.Jobs); err != nil {
		t.Error(err)
	}
	if err := capability.Require(a, newer, "later"); err != nil {
		t.Error(err)
	}
	if err := capability.Require(a, old, "later"); err == nil || !strings.Contains(err.Error(), "web1") {
		t.Errorf("an old agent is not refused by name: %v", err)
	}
}
