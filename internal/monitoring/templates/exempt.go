package templates

import (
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
func (p *planner) planExemptions() {
	for _, m := range p.currentOn(p.shared()) {
		nodes := p.joining.sorted()
		if p.current(m.From.Member, m.On) != p.installed[m.On][m.From.Member] { // it is planned
			nodes = slices.Concat(p.Index.Nodes(p.shared()), nodes)
		}
		if p.exemptFrom(m, nodes) {
			p.store(m)
		}
	}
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
