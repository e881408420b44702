package clusteralerts

import (
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
)

const agentConflict = "agent-conflict"

// Conflicts returns a description for each node that several agents serve. Until it is
// complete, agents may still be on their way to this leader.
type Conflicts func() (nodes map[futago.FacilityID]string, complete bool)

// agentConflicts reports the nodes that several agents serve.
func (w *watch) agentConflicts() {
	if w.Conflicts == nil {
		return
	}
	nodes, complete := w.Conflicts()
	var problems []alert.Signal
	for node, message := range nodes {
		s := alert.System(agentConflict, "", alert.Warning, fact.Sentence(message))
		s.Node = string(node)
		problems = append(problems, s)
		if w.alerts.IsOpen(s.Subject) && w.conflicts[node] != message { // an enrolled clone may still serve the node
			w.alerts.Update(s)
		}
	}
	for _, s := range w.alerts.Open(agentConflict) {
		if node := futago.FacilityID(s.Node); !complete && nodes[node] == "" && w.conflicts[node] == "" {
			problems = append(problems, w.unchanged(s)) // the previous leader's
		}
	}
	w.conflicts = nodes
	w.alerts.Reconcile(agentConflict, alertfact.OneAgent.New(), problems...)
}
