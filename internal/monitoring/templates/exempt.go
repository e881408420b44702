package templates

import (
	"fmt"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
)

// A node with copies of the monitors is in the template's scope, so that the scope's routes, reports
// and other monitors cover it. An override exempts it from the shared monitors that its own replace.

func exempts(node futago.FacilityID) func(monitoring.Override) bool {
	return func(o monitoring.Override) bool { return o.On == node && o.Key == "" && o.Disabled }
}

// exempt reports whether none of the shared monitors checks a node.
func (p *planner) exempt(node futago.FacilityID) bool {
	for _, m := range p.installed[p.shared()] {
		if !slices.ContainsFunc(m.Overrides, exempts(node)) {
			return false
		}
	}
	return true
}

// planExemptions updates the overrides of the shared monitors, whether they are stored or planned.
func (p *planner) planExemptions() error {
	for _, member := range p.Template.Monitors {
		stored := p.installed[p.shared()][member.Name]
		planned := slices.IndexFunc(p.Plan.Monitors, func(m monitoring.Monitor) bool {
			return m.On == p.shared() && (m.Name == member.Name || m.Name == nameOn(member.Name, m.On))
		})
		if planned >= 0 {
			p.exemptFrom(&p.Plan.Monitors[planned], slices.Concat(p.Index.Nodes(p.shared()), p.joining.sorted()))
		} else if stored != nil {
			m := *stored
			if !p.exemptFrom(&m, p.joining.sorted()) {
				continue
			}
			if err := m.Validate(); err != nil { // too many overrides
				return fmt.Errorf("monitor %s: %w", m.Name, err)
			}
			p.Plan.Monitors = append(p.Plan.Monitors, m)
		}
	}
	return nil
}

// exemptFrom exempts the nodes that have their own monitors, and covers those that join without any.
func (p *planner) exemptFrom(m *monitoring.Monitor, nodes []futago.FacilityID) (changed bool) {
	m.Overrides = slices.Clone(m.Overrides)
	for _, id := range nodes {
		joins := p.joining[id]
		keepsCopies := p.installed[id] != nil && !p.leaving[id]
		own := keepsCopies || p.copied[id]
		switch exempt := slices.ContainsFunc(m.Overrides, exempts(id)); {
		case own && !exempt:
			m.Overrides, changed = append(m.Overrides, monitoring.Override{On: id, Disabled: true}), true
		case !own && exempt && joins:
			m.Overrides, changed = slices.DeleteFunc(m.Overrides, exempts(id)), true
		}
	}
	return changed
}
