package alert

import (
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// Maintenance returns the silence as a maintenance window of whole monitors. It returns nil
// for a silence of single alerts, items, priorities, labels or job units, and for a nil one.
func (s *Silence) Maintenance() *Silence {
	if s == nil || s.Subject != nil || len(s.Priorities)+len(s.Keys)+len(s.Units)+len(s.Labels) > 0 {
		return nil
	}
	window := *s
	window.Comment, window.Except = "", nil
	for _, x := range s.Except {
		if len(x.Units) == 0 { // a monitor that is partly left out is not in maintenance
			window.Except = append(window.Except, Exclusion{On: x.On, Alerts: x.Alerts, Variables: x.Variables})
		}
	}
	return &window
}

// Covers reports whether a maintenance window selects a monitor on a node, at whatever time.
func (s *Silence) Covers(nodes *node.Index, node futago.FacilityID, monitor string) bool {
	return s.CoversTarget(nodes, node, "", monitor)
}

// CoversTarget is Covers for a node that a scrape on monitorNode lists.
func (s *Silence) CoversTarget(nodes *node.Index, node, monitorNode futago.FacilityID, monitor string) bool {
	p := policy{Config: &Config{Nodes: nodes}, scopes: map[string][]futago.FacilityID{string(node): append([]futago.FacilityID{node}, nodes.ScopesOf(node)...)}}
	subject := Subject{Source: FromMonitor, Name: monitor, Node: string(node)}
	return p.selects(&s.Selector, &Alert{Subject: subject, Scrape: &Scrape{MonitorNode: monitorNode}})
}

// Places returns the nodes and scopes to which a silence is limited.
func (s *Silence) Places() []futago.FacilityID {
	if len(s.On) == 0 && s.Subject != nil && s.Subject.Node != "" {
		return []futago.FacilityID{futago.FacilityID(s.Subject.Node)}
	}
	return s.On
}
