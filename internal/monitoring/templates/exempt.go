package templates

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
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
// A stored monitor changes only for the nodes that join, so that no other node loses a check.
func (p *planner) planExemptions() {
	for _, m := range p.currentOn(p.shared()) {
		nodes := p.joining.sorted()
		if p.installed[m.On][m.From.Member] == nil {
			nodes = slices.Concat(slices.DeleteFunc(slices.Clone(p.Index.Nodes(p.shared())), p.sharesAll), nodes)
		}
		if p.exemptFrom(m, nodes) {
			p.store(m)
		}
	}
}

// sharesAll reports whether there are stored shared monitors, and all of them check a node.
func (p *planner) sharesAll(node futago.FacilityID) bool {
	for _, m := range p.installed[p.shared()] {
		if slices.ContainsFunc(m.Overrides, exempts(node)) {
			return false
		}
	}
	return p.installed[p.shared()] != nil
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

// DoubtfulExemptions returns a finding for each node that no shared monitor checks although its copies
// check another target. Release 0.7.0 added such overrides when a command was run for another node.
func (s Survey) DoubtfulExemptions() (facts []*futago.Fact) {
	for _, p := range s.inUse {
		for _, node := range slices.Sorted(maps.Keys(p.installed)) {
			if p.replaces(node) || p.standalone(node) {
				continue
			}
			if shared, own := p.otherTarget(node); shared != nil {
				facts = append(facts, inputfact.NodeExempted.New(shared.Name, node, own.Name))
			}
		}
	}
	return facts
}

// otherTarget returns the first shared monitor that exempts a node whose copy of it has another target, with that copy.
func (p *planner) otherTarget(node futago.FacilityID) (shared, own *monitoring.Monitor) {
	for _, m := range p.currentOn(p.shared()) {
		own = p.installed[node][m.From.Member]
		if own == nil || !slices.ContainsFunc(m.Overrides, exempts(node)) {
			continue
		}
		if used, err := m.UsedBy(node); err == nil && targetOf(&used) != targetOf(own) {
			return m, own
		}
	}
	return nil, nil
}

// targetOf is equal for the checks of one node that connect to the same server or page.
func targetOf(m *monitoring.Monitor) string {
	server := cmp.Or(m.Endpoint(), &monitoring.Endpoint{})
	kind := m.Type().Name
	return fmt.Sprintln(server.Port, m.Field(kind+".host"), m.Field(kind+".socket"), m.Field(kind+".url"))
}
