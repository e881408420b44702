package alert

import (
	"maps"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// Target is an exporter, with the node and labels of its series up.
type Target struct {
	// Node is empty unless the exporter is listed, and belongs to a registered node.
	Node   futago.FacilityID
	Labels map[string]string
}

// Scrape is what the alert of a scrape knows besides its subject. It is replaced, never changed.
type Scrape struct {
	MonitorNode futago.FacilityID `json:"monitor_node,omitempty" doc:"The node of the monitor, if the alert belongs to that of a listed target. Routes and silences select by both."`
	Labels      map[string]string `json:"labels,omitempty" doc:"Those of the target's series up."`
}

func (a *Alert) monitorNode() string {
	if a.Scrape == nil {
		return ""
	}
	return string(a.Scrape.MonitorNode)
}

// SignalledAs returns the subject by which its source knows the alert. For a listed target, that has the monitor's node.
func (a *Alert) SignalledAs() Subject {
	s := a.Subject
	if a.monitorNode() != "" {
		s.Node = a.monitorNode()
	}
	return s
}

// locate records where a new alert's problem is. An open alert keeps its subject, which receivers know it by.
func (s *State) locate(a *Alert, sig Signal) {
	a.OwnHost = sig.OwnHost
	if sig.Target != nil && sig.Target.Node != "" && string(sig.Target.Node) != a.Node {
		a.Scrape = &Scrape{MonitorNode: futago.FacilityID(a.Node)}
		a.Node = string(sig.Target.Node)
	}
}

// labelScrape gives an alert the labels of its target, which may be nil.
func (s *State) labelScrape(a *Alert, t *Target) {
	if t == nil {
		return
	}
	labels := boundPairs(t.Labels, MaxLabelBytes/2)
	if a.Scrape != nil && maps.Equal(a.Scrape.Labels, labels) {
		return
	}
	a.Scrape = &Scrape{futago.FacilityID(a.monitorNode()), labels}
	s.policy.forget(a)
	s.policy.fileCause(a)
}

// scrapeLabels returns the labels of the alert's series, and the variables that only its monitor's node has.
func (a *Alert) scrapeLabels(nodes *node.Index) map[string]string {
	if a.Scrape == nil {
		return nil
	}
	labels := variableLabels(nodes, a.monitorNode())
	for name := range variableLabels(nodes, a.Node) {
		delete(labels, name)
	}
	maps.Copy(labels, a.Scrape.Labels)
	return labels
}

// isOn reports whether a selector's nodes and scopes take the alert's node, or that of its monitor.
func (p *policy) isOn(a *Alert, on []futago.FacilityID) bool {
	if len(on) == 0 || p.within(a.Node, on) {
		return true
	}
	return a.monitorNode() != "" && p.within(a.monitorNode(), on)
}

func (p *policy) eitherHasVariables(a *Alert, want map[string]string) bool {
	if p.hasVariables(a.Node, want) {
		return true
	}
	return a.monitorNode() != "" && p.hasVariables(a.monitorNode(), want)
}

// namesMonitorNode reports whether a condition on a label selects the node of the alert's monitor by its name.
func (p *policy) namesMonitorNode(a *Alert, label string, c Condition) bool {
	if label != LabelNode || a.monitorNode() == "" {
		return false
	}
	negative := p.Holds(c, "") // it selects every node but some
	return !negative && p.Holds(c, a.monitorNode())
}
