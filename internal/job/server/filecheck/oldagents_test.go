package filecheck_test

import (
	"testing"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/filecheck"
	"github.com/futago/futago/internal/run/capability"
)

func TestOldAgents(t *testing.T) {
	old := filecheck.FindOld([]futago.AgentStatus{
		{Serves: []futago.FacilityID{"new"}, Capabilities: capability.Own()},
		{Serves: []futago.FacilityID{"old"}, Capabilities: []string{capability.Jobs, capability.Monitors}},
	})
	got := fact.Arg(old.Warning("new", "old", "absent"), "nodes")
	if got != "old" || old.Warning("new", "absent") != nil {
		t.Errorf("got a warning for %q, want one only for the old agent", got)
	}
}
