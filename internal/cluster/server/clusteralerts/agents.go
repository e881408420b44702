package clusteralerts

import (
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
)

const (
	agentConflict = "agent-conflict"
	agentOutdated = "agent-outdated"

	// maxNamedAgents is how many agents that alert names.
	maxNamedAgents = 20
)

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

// OutdatedAgents returns the sorted names of the agents from before 0.8.0. Until the list is
// complete, agents may still be on their way to this leader.
type OutdatedAgents func() (names []string, complete bool)

// outdatedAgents keeps one alert open while there are any.
func (w *watch) outdatedAgents() {
	if w.OutdatedAgents == nil {
		return
	}
	names, complete := w.OutdatedAgents()
	subject := alert.Subject{Source: alert.FromSystem, Name: agentOutdated}
	switch {
	case !complete && w.alerts.IsOpen(subject): // the previous leader knew more
	case len(names) == 0:
		w.alerts.Recover(subject, alertfact.AgentsCurrent.New())
	default:
		named := strings.Join(names[:min(len(names), maxNamedAgents)], ", ")
		if len(names) > maxNamedAgents {
			named += ", …"
		}
		w.alerts.Set(alert.System(agentOutdated, "", alert.Warning, alertfact.AgentsUnsupported.New(len(names), named)))
	}
}
