package templates

import (
	"fmt"
	"maps"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/origin"
	"github.com/futago/futago/internal/text/human"
)

// A template changes the scope with its name only if it has created that scope, or has monitors on it.
// Beside a scope of the site's own, nodes get standalone copies of the monitors.

// HasScope reports whether nodes may join the scope with the template's name.
func (a *Available) HasScope(s Site) bool { return a.planner(s).hasScope }

// findScope reports whether the scope with the template's name is the template's, or can be created.
func (p *planner) findScope() bool {
	if p.use != "" || p.nodeHasName() {
		return false
	}
	_, exists := p.Index.Scope(p.shared())
	if !exists || p.installed[p.shared()] != nil || p.createdScopes[p.shared()] {
		return true
	}
	members := p.Index.Nodes(p.shared())
	switch {
	case slices.ContainsFunc(members, p.replaces):
		return true
	case p.hasStandalone():
		return false
	case len(members) == 0:
		return !p.inUse(resource.Target{Class: resource.ClassFacility, Name: p.Name})
	}
	// Copies from before cluster version 8 record nothing. A scope that was created for them has no other member.
	return !slices.ContainsFunc(members, func(id futago.FacilityID) bool { return p.installed[id] == nil })
}

// nodeHasName reports whether a node has the template's name. Nodes and scopes share their names.
func (p *planner) nodeHasName() bool {
	_, taken := p.Index.Node(p.shared())
	return taken
}

// hasCopy reports whether the origin of one of a node's stored copies satisfies a test.
func (p *planner) hasCopy(node futago.FacilityID, test func(*origin.TemplateOrigin) bool) bool {
	for _, m := range p.installed[node] {
		if test(m.From) {
			return true
		}
	}
	return false
}

// standalone reports whether a node has copies that do not depend on the scope.
func (p *planner) standalone(node futago.FacilityID) bool {
	return p.hasCopy(node, func(o *origin.TemplateOrigin) bool { return o.Standalone })
}

// replaces reports whether a node has joined the scope with copies in place of the shared monitors.
func (p *planner) replaces(node futago.FacilityID) bool {
	return p.hasCopy(node, func(o *origin.TemplateOrigin) bool { return o.Replaces })
}

func (p *planner) hasStandalone() bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(p.installed)), p.standalone)
}

// byScope reports whether the scope's list of members says if a node has the template.
func (p *planner) byScope(node futago.FacilityID) bool { return p.hasScope && !p.standalone(node) }

// admit makes a node that gets or has copies the owner of its use: in the scope, or else beside it.
func (p *planner) admit(node futago.FacilityID) {
	switch {
	case p.use != "" || p.nodeHasName() || node == p.shared(): // no scope can exist for it
	case p.hasScope:
		p.joining[node] = true
	default:
		p.beside[node] = true
	}
}

// markCopies records in the planned copies how their nodes relate to the scope.
func (p *planner) markCopies() {
	for _, node := range slices.Concat(p.joining.sorted(), p.beside.sorted()) {
		for _, m := range p.currentOn(node) {
			p.store(m)
		}
	}
	for i := range p.Plan.Monitors {
		m := &p.Plan.Monitors[i]
		from := *m.From
		from.Standalone = p.beside[m.On] || p.standalone(m.On)
		from.Replaces = p.joining[m.On] || p.replaces(m.On)
		m.From = &from
	}
	if len(p.beside) > 0 {
		p.Beside = []string{fact.Text(inputfact.ScopeIsOwn.New(p.Name, human.Few(p.beside.sorted())))}
		p.Warnings = append(p.Warnings, p.Beside...)
	}
}

// ScopeUsers names the objects that apply to a node once it joins a template's scope, except the template's own.
// linksTo returns the references to a scope, and ownerOf the template of the object that has one.
func ScopeUsers(x *node.Index, template futago.FacilityID, linksTo func(futago.FacilityID) ([]resource.Link, error), ownerOf func(resource.Link) string) (names []string, _ error) {
	for s, exists := x.Scope(template); exists; s, exists = x.Scope(s.Parent) {
		links, err := linksTo(s.ID)
		if err != nil {
			return nil, err
		}
		for _, l := range resource.AppliedToMembers(links) {
			name := fmt.Sprintf("%s %q", l.Kind, l.Object)
			if l.Field != "parent" && ownerOf(l) != string(template) && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names, nil
}

// Extensions returns a warning for each scope that gains nodes by the writes, and has users.
func (w *Writes) Extensions(usersOf func(scope futago.FacilityID) ([]string, error)) (warnings []string, _ error) {
	for _, scope := range slices.Sorted(maps.Keys(w.Joined)) {
		users, err := usersOf(scope)
		if err != nil {
			return nil, err
		}
		if len(users) > 0 {
			warnings = append(warnings, fact.Text(inputfact.ScopeExtended.New(human.Few(w.Joined[scope]), scope, human.Few(users))))
		}
	}
	return warnings, nil
}
