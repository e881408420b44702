package filecheck

import (
	"slices"

	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/run/capability"
)

// OldAgents is the nodes whose agents do not check a file before a job starts.
type OldAgents map[futago.FacilityID]bool

// FindOld selects them from the status of all agents.
func FindOld(agents []futago.AgentStatus) OldAgents {
	old := OldAgents{}
	for i := range agents {
		if slices.Contains(agents[i].Capabilities, capability.FileCheck) {
			continue
		}
		for _, node := range agents[i].Serves {
			old[node] = true
		}
	}
	return old
}

// Warning names those among some nodes. It returns nil for none.
func (o OldAgents) Warning(nodes ...futago.FacilityID) *futago.Fact {
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(node futago.FacilityID) bool { return !o[node] })
	if len(nodes) == 0 {
		return nil
	}
	return workfact.OldAgent.New(work.Names(nodes))
}
