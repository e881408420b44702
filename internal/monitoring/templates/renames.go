package templates

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/human"
)

// A new definition may rename members and parameters. What nodes have of their own moves to the
// new name if exactly one fits. Otherwise a warning names what is lost.

// pairs returns the new name of each name that has gone, where the two fit only each other.
func pairs(before, after []string, fit func(old, next string) bool) map[string]string {
	renamed, fits := map[string]string{}, map[string]int{}
	for _, old := range before {
		for _, next := range after {
			if !slices.Contains(after, old) && !slices.Contains(before, next) && fit(old, next) {
				renamed[old] = next
				fits[old]++
				fits[next]++
			}
		}
	}
	maps.DeleteFunc(renamed, func(old, next string) bool { return fits[old] > 1 || fits[next] > 1 })
	return renamed
}

func (t *Template) memberNames() (names []string) {
	for i := range t.Monitors {
		names = append(names, t.Monitors[i].Name)
	}
	return names
}

// renamedMembers pairs the members that have the same check, or in which one parameter sets the same field.
func (t *Template) renamedMembers(next *Template) map[string]string {
	return pairs(t.memberNames(), next.memberNames(), func(old, name string) bool {
		a, b := &t.Monitors[t.member(old)], &next.Monitors[next.member(name)]
		linked := slices.ContainsFunc(t.Parameters, func(p Parameter) bool {
			return slices.ContainsFunc(p.Sets, func(set string) bool {
				path, found := strings.CutPrefix(set, old+".")
				return found && slices.Contains(next.parameter(p.Name).Sets, name+"."+path)
			})
		})
		return a.Type().Name == b.Type().Name && (linked || sameJSON(a.Check, b.Check))
	})
}

// parameter returns the parameter of a name, which is empty if there is none.
func (t *Template) parameter(name string) Parameter {
	i := slices.Index(t.parameterNames(), name)
	if i < 0 {
		return Parameter{}
	}
	return t.Parameters[i]
}

// pathsOf returns the fields that a parameter sets, as MONITOR.FIELD with the members' new names.
func (t *Template) pathsOf(parameter string, members map[string]string) (paths []string) {
	for _, f := range t.fieldsOf(t.parameter(parameter)) {
		name := t.Monitors[f.monitor].Name
		paths = append(paths, cmp.Or(members[name], name)+"."+f.path)
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// withNamesOf returns an earlier definition in which the parameters that next has renamed have their new names.
func (t *Template) withNamesOf(next *Template) *Template {
	if !slices.ContainsFunc(t.Parameters, func(p Parameter) bool { return !next.hasParameter(p.Name) }) {
		return t
	}
	members := t.renamedMembers(next)
	renamed := pairs(t.parameterNames(), next.parameterNames(), func(old, name string) bool {
		paths := t.pathsOf(old, members)
		return len(paths) > 0 && slices.Equal(paths, next.pathsOf(name, nil))
	})
	c := *t
	c.Parameters = slices.Clone(t.Parameters)
	for i := range c.Parameters {
		c.Parameters[i].Name = cmp.Or(renamed[c.Parameters[i].Name], c.Parameters[i].Name)
	}
	return &c
}

// exceptions are what the site has recorded in a template's monitor, besides pauses and the values of parameters.
type exceptions struct {
	overrides []monitoring.Override
	uses      []monitoring.NodeUse
}

func (p *planner) exceptionsOf(stored *monitoring.Monitor) (e exceptions) {
	base := p.baseOf(stored)
	i := base.member(stored.From.Member)
	for _, o := range stored.Overrides {
		ofTemplate := i >= 0 && slices.ContainsFunc(base.Monitors[i].Directed().Overrides, func(b monitoring.Override) bool { return sameJSON(b, o) })
		forCopies := exempts(o.On)(o) && p.installed[o.On] != nil
		if !ofTemplate && !forCopies {
			e.overrides = append(e.overrides, o)
		}
	}
	everyParameter := map[string]string{}
	for _, parameter := range base.AllParameters() {
		everyParameter[parameter.Name] = ""
	}
	ofParameters := base.valuesOf(i, everyParameter)
	for _, u := range stored.Uses {
		u.Values = maps.Clone(u.Values)
		for path := range ofParameters {
			delete(u.Values, path)
		}
		if u.HasSettings() {
			e.uses = append(e.uses, u)
		}
	}
	return e
}

// moveTo gives the exceptions to a new monitor, and returns those that cannot move. A secret is sealed for its monitor's name.
func (e exceptions) moveTo(m *monitoring.Monitor) (left exceptions) {
	m.Overrides = slices.Concat(m.Overrides, e.overrides)
	for _, u := range e.uses {
		if u.HTTP != nil && u.HTTP.HasSecrets() {
			left.uses = append(left.uses, u)
			u.HTTP = nil
		}
		m.SetUse(u)
	}
	return left
}

// warnOfLost names the nodes and scopes whose exceptions go with a monitor.
func (p *planner) warnOfLost(stored *monitoring.Monitor, lost exceptions) {
	targets := nodeSet{}
	for _, o := range lost.overrides {
		targets[cmp.Or(o.On, stored.On)] = true
	}
	for _, u := range lost.uses {
		targets[u.Node] = true
	}
	if len(targets) > 0 {
		p.warn(inputfact.ExceptionsDiscarded.New(p.Name, stored.Name, human.Few(targets.sorted())))
	}
}

// warnOfParameters names the values that the current definition has no parameter for, and the nodes that lack a new variable.
func (p *planner) warnOfParameters(old *Template, on futago.FacilityID, values map[string]string, uses map[futago.FacilityID]monitoring.NodeUse) {
	for _, name := range old.parameterNames() {
		targets := nodeSet{}
		if _, own := values[name]; own {
			targets[on] = true
		}
		for node, u := range uses {
			if _, own := u.Values[name]; own {
				targets[node] = true
			}
		}
		if len(targets) > 0 && len(p.parameter(name).Sets) == 0 {
			p.warn(inputfact.ValuesDiscarded.New(p.Name, name, human.Few(targets.sorted())))
		}
	}
	for _, name := range p.variables() {
		if !old.parameter(name).Variable {
			p.warnOf(p.Index.Nodes(on), "have no variable "+name, func(n futago.Node) bool { return n.Variables[name] == "" })
		}
	}
}
