package templates

import (
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// Export turns the stored form of templates into that of files: each node lists its templates with
// their values, and the scope and the monitors do not repeat them. Pauses are operating state, and are left out.
type Export struct{ Survey }

// hasList reports whether a node gets a list. A list would drop the standalone copies that it cannot name.
func (e Export) hasList(node futago.FacilityID) bool {
	return !slices.ContainsFunc(e.inUse, func(p *planner) bool { return p.standalone(node) && !p.listsCopies(node) })
}

// listsCopies reports whether a node has standalone copies whose values its list can hold.
func (p *planner) listsCopies(node futago.FacilityID) bool {
	if !p.standalone(node) || slices.ContainsFunc(p.currentOn(node), hasSecrets) {
		return false
	}
	values, _ := p.valuesOfNode(node)
	for name, value := range values {
		if checkVariable(name, value) != nil {
			return false
		}
	}
	return p.hasVariables(values)
}

// hasVariables reports whether a list with these values gives a node all the template's variables.
func (p *planner) hasVariables(values map[string]string) bool {
	return !slices.ContainsFunc(p.variables(), func(name string) bool { return values[name] == "" || checkVariable(name, values[name]) != nil })
}

// moves reports whether a node's values say all about its use of the shared monitors. Otherwise the use keeps its stored form.
func (e Export) moves(p *planner, node futago.FacilityID) bool {
	if !p.lists(node) || p.through(node) != p.shared() || !e.hasList(node) {
		return false
	}
	values, _ := p.valuesOfNode(node)
	if !p.hasVariables(values) {
		return false
	}
	t := p.definitionOn(p.shared())
	for i := range t.Monitors {
		m := p.installed[p.shared()][t.Monitors[i].Name]
		if m == nil {
			continue
		}
		exempt := slices.ContainsFunc(m.Overrides, exempts(node)) // joining would end that
		use := m.UseOf(node)
		if exempt || use.HTTP != nil || !maps.Equal(use.Values, t.valuesOf(i, values)) {
			return false
		}
	}
	return true
}

// Node gives a node its templates, in place of their variables.
func (e Export) Node(n *futago.Node) {
	for _, p := range e.inUse {
		isListed := e.moves(p, n.ID) || p.standalone(n.ID) && e.hasList(n.ID)
		if !isListed {
			continue
		}
		values, _ := p.valuesOfNode(n.ID)
		if n.Templates == nil {
			n.Templates = futago.NodeTemplates{}
		}
		n.Templates[p.Name] = ValuesOf(values)
		n.Variables = maps.Clone(n.Variables)
		for _, name := range p.variables() {
			delete(n.Variables, name)
		}
	}
}

// Scope takes the nodes that list a template out of its scope.
func (e Export) Scope(s *futago.Scope) {
	p := e.find(string(s.ID))
	if p != nil {
		s.Nodes = slices.DeleteFunc(slices.Clone(s.Nodes), func(node futago.FacilityID) bool { return e.moves(p, node) })
	}
}

// Monitor takes the pauses, and the values that nodes list, out of a template's monitor.
func (e Export) Monitor(m *monitoring.Monitor) {
	p, _ := e.memberOf(m.Name, m.On)
	if p == nil {
		return
	}
	var uses []monitoring.NodeUse
	for _, u := range m.Uses {
		moved := m.On == p.shared() && e.moves(p, u.Node)
		if !moved && u.HasSettings() {
			u.Paused = false
			uses = append(uses, u)
		}
	}
	m.Uses = uses
}
