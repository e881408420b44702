package templates

import (
	"maps"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
)

// Export turns the stored form of templates into that of files: each node lists its templates with
// their values, and the scope and the monitors do not repeat them. Pauses are operating state, and are left out.
type Export struct{ Survey }

// moves reports whether a node's values say all about its use of the template. Otherwise the use keeps its stored form.
func (p *planner) moves(node futago.FacilityID) bool {
	if !p.lists(node) || p.through(node) != p.shared() {
		return false
	}
	values, _ := p.valuesOfNode(node)
	for _, name := range p.variables() {
		if values[name] == "" || checkVariable(name, values[name]) != nil {
			return false
		}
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
		if !p.moves(n.ID) {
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
		s.Nodes = slices.DeleteFunc(slices.Clone(s.Nodes), p.moves)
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
		moved := m.On == p.shared() && p.moves(u.Node)
		if !moved && u.HasSettings() {
			u.Paused = false
			uses = append(uses, u)
		}
	}
	m.Uses = uses
}
