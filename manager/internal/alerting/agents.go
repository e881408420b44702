package alerting

import (
	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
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
		s := system(agentConflict, "", alert.Warning, message)
		s.Node = string(node)
		problems = append(problems, s)
		if w.open[s.Subject] != "" && w.conflicts[node] != message { // an enrolled clone may still serve the node
			s.Refresh = true
			w.signals = append(w.signals, s)
		}
	}
	for s, p := range w.open {
		if node := futago.FacilityID(s.Node); s.Name == agentConflict && !complete && nodes[node] == "" && w.conflicts[node] == "" {
			problems = append(problems, alert.Signal{Subject: s, Priority: p}) // the previous leader's
		}
	}
	w.conflicts = nodes
	w.reconcile(agentConflict, "the node no longer has several agents", problems...)
}
