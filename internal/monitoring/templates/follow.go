package templates

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/human"
)

// member returns the place of a monitor in the template, or -1.
func (t *Template) member(name string) int {
	return slices.IndexFunc(t.Monitors, func(m Member) bool { return m.Name == name })
}

// Targets returns the nodes that use the template by themselves, and the site's scopes that use it.
func (a *Available) Targets(s Site) []futago.FacilityID {
	found := nodeSet{}
	for _, t := range a.everyUse(s.Monitors) {
		for on := range t.monitorsIn(s.Monitors) {
			ids := []futago.FacilityID{on}
			if on == a.shared() {
				ids = s.Index.Nodes(on)
			}
			maps.Copy(found, setOf(ids))
		}
	}
	return found.sorted()
}

// baseOn returns the definition that a node or scope has. If its monitors come from several, that is the one
// with most of their members, and among equals the current one.
func (p *planner) baseOn(on futago.FacilityID) *Template {
	base, covered := &p.Template, 0
	if len(p.Versions) == 0 || p.followed[on] {
		return base
	}
	members := slices.Sorted(maps.Keys(p.installed[on]))
	for _, member := range members {
		own := p.baseOf(p.installed[on][member])
		n := len(slices.DeleteFunc(slices.Clone(members), func(name string) bool { return !own.has(name) }))
		if n > covered || n == covered && base != &p.Template {
			base, covered = own, n
		}
	}
	return base
}

// outdatedOn reports whether a monitor of a node or scope comes from another definition.
func (p *planner) outdatedOn(on futago.FacilityID) bool {
	return slices.ContainsFunc(p.currentOn(on), func(m *monitoring.Monitor) bool { return p.baseOf(m) != &p.Template })
}

// definitionOn returns the template in the terms of a node's or scope's monitors. It has their
// members, and the current parameters with the fields that those set in them.
func (p *planner) definitionOn(on futago.FacilityID) *Template {
	base := p.baseOn(on)
	if base == &p.Template {
		return base
	}
	base = base.withNamesOf(&p.Template)
	t := *base
	t.Parameters = slices.Clone(p.Parameters)
	for i, parameter := range t.Parameters {
		j := slices.Index(base.parameterNames(), parameter.Name)
		if j >= 0 && base.Parameters[j].Variable == parameter.Variable {
			t.Parameters[i] = base.Parameters[j]
		}
	}
	return &t
}

// follow plans the monitors and the dependency of one node or scope from the current definition.
func (p *planner) follow(on futago.FacilityID) error {
	old := p.baseOn(on).withNamesOf(&p.Template)
	values, uses := p.valuesOn(old, on), p.usesOn(old, on)
	wanted, err := p.fill(on, p.known(values))
	if err != nil {
		return err
	}
	p.warnOfParameters(old, on, values, uses)
	lost := map[string]exceptions{}
	for member, stored := range p.installed[on] {
		if !p.has(member) {
			lost[member] = p.exceptionsOf(stored)
		}
	}
	for member, name := range old.renamedMembers(&p.Template) {
		if p.installed[on][name] == nil {
			lost[member] = lost[member].moveTo(&wanted[p.member(name)])
		}
	}
	names := map[string]string{}
	for i := range wanted {
		m, member := &wanted[i], wanted[i].Name
		if old.has(member) && p.installed[on][member] == nil && !p.restores {
			p.warn(inputfact.MemberMissing.New(on, member, p.Name))
			continue
		}
		if err := p.rewrite(i, m, values, uses); err != nil {
			return fmt.Errorf("monitor %s: %w", member, err)
		}
		names[member] = m.Name
	}
	p.followDependency(old, on, names)
	for _, member := range slices.Sorted(maps.Keys(lost)) {
		stored := p.installed[on][member]
		if stored != nil {
			p.removeMember(stored, values)
			p.warnOfLost(stored, lost[member])
		}
	}
	p.followed[on] = true
	return nil
}

// valuesOn returns the parameters of t with which a node or scope was given monitors of its own.
func (p *planner) valuesOn(t *Template, on futago.FacilityID) map[string]string {
	values := map[string]string{}
	if on == p.shared() {
		return values
	}
	for _, parameter := range t.AllParameters() {
		m, path := p.firstField(t, parameter, on)
		if m == nil {
			continue
		}
		value := m.Field(path)
		if value != "" && value != p.defaultIn(m, path, t.Default(parameter)) && t.isValue(parameter, value) {
			values[parameter.Name] = value
		}
	}
	return values
}

// defaultIn returns the value at a path in the definition that a monitor comes from. The monitors of one target may come from several.
func (p *planner) defaultIn(m *monitoring.Monitor, path, otherwise string) string {
	base := p.baseOf(m)
	if i := base.member(m.From.Member); i >= 0 {
		return base.Monitors[i].Field(path)
	}
	return otherwise
}

// known leaves out the values of parameters that the template lacks.
func (t *Template) known(values map[string]string) map[string]string {
	values = maps.Clone(values)
	maps.DeleteFunc(values, func(name, _ string) bool {
		_, found := t.settable(name)
		return !found
	})
	return values
}

// usesOn returns what the monitors of a node or scope record for single nodes, with the values by parameter of t.
func (p *planner) usesOn(t *Template, on futago.FacilityID) map[futago.FacilityID]monitoring.NodeUse {
	uses := map[futago.FacilityID]monitoring.NodeUse{}
	for _, m := range p.installed[on] {
		for _, u := range m.Uses {
			uses[u.Node] = monitoring.NodeUse{Node: u.Node, Paused: u.Paused || uses[u.Node].Paused, Values: map[string]string{}}
		}
	}
	for _, parameter := range t.AllParameters() {
		m, path := p.firstField(t, parameter, on)
		for i := 0; m != nil && i < len(m.Uses); i++ {
			value, own := m.Uses[i].Values[path]
			if own {
				uses[m.Uses[i].Node].Values[parameter.Name] = value
			}
		}
	}
	return uses
}

// unedited returns what a stored monitor's own version of the template made of it, or nil if that is not known.
func (p *planner) unedited(stored *monitoring.Monitor, values map[string]string) *monitoring.Monitor {
	base := p.baseOf(stored).withNamesOf(&p.Template)
	i := base.member(stored.From.Member)
	list, err := base.fill(stored.On, base.known(values))
	if i < 0 || err != nil {
		return nil
	}
	return &list[i]
}

// rewrite completes and plans m, the current definition's member i.
func (p *planner) rewrite(i int, m *monitoring.Monitor, values map[string]string, uses map[futago.FacilityID]monitoring.NodeUse) (err error) {
	member := m.Name
	stored := p.installed[m.On][member]
	if stored == nil {
		m.Name = p.nameFor(member, m.On)
	} else {
		err = p.keepEdits(p.unedited(stored, values), stored, m)
	}
	if err != nil {
		return err
	}
	m.From = p.originOf(member, m.Name)
	if stored != nil {
		m.From.Former, m.From.Exported = stored.From.Former, stored.From.Exported
	}
	for _, node := range slices.Sorted(maps.Keys(uses)) {
		p.moveValues(i, stored, m, uses[node])
	}
	if stored == nil || !sameJSON(stored, m) {
		p.store(m)
	}
	return nil
}

// keepEdits gives m what the site has added to the stored monitor, and reports the differences.
func (p *planner) keepEdits(base, stored, m *monitoring.Monitor) error {
	e := edits{win: p.Shipped || p.upgrades}
	merged, err := e.mergeMonitors(base, stored, m)
	if e.win && base != nil && !e.fit(stored, &merged) {
		merged = *stored
	}
	*m = merged
	if len(e.kept) > 0 {
		p.warn(inputfact.EditsKept.New(m.Name, human.Few(e.kept), p.Name))
	}
	if len(e.replaced) > 0 {
		p.warn(inputfact.EditsReplaced.New(p.Name, human.Few(e.replaced), m.Name))
	}
	return err
}

// moveValues puts a node's values into the fields that their parameters now set in m, the current
// definition's member i. stored is nil if m is new.
func (p *planner) moveValues(i int, stored, m *monitoring.Monitor, byParameter monitoring.NodeUse) {
	var before map[string]string
	after := p.valuesOf(i, byParameter.Values)
	if stored != nil {
		base := p.baseOf(stored).withNamesOf(&p.Template)
		before = base.valuesOf(base.member(stored.From.Member), byParameter.Values)
		if maps.Equal(before, after) {
			return
		}
	}
	use := m.UseOf(byParameter.Node)
	for path, value := range use.Values {
		_, ofParameter := before[path]
		if !ofParameter {
			after[path] = value
		}
	}
	use.Values = after
	if stored == nil {
		use.Paused = byParameter.Paused
	}
	m.SetUse(use)
}

func (p *planner) removeMember(stored *monitoring.Monitor, values map[string]string) {
	p.Removals = append(p.Removals, monitorPath(stored.Name))
	edited := p.editsOf(stored, values)
	if len(edited) > 0 {
		p.warn(inputfact.EditsReplaced.New(p.Name, human.Few(edited), stored.Name))
	}
}

// editsOf returns the fields in which a stored monitor differs from its own version of the template.
func (p *planner) editsOf(stored *monitoring.Monitor, values map[string]string) []string {
	base := p.unedited(stored, values)
	if base == nil {
		return nil
	}
	var e edits
	_, _ = e.mergeMonitors(base, stored, base) // only the differences are needed
	return e.kept
}

// dependencyOf returns the dependency of a definition without its name. names has the monitors' names by member.
// It has no alerts if the definition has no dependency. That of a named use withholds only the use's own alerts.
func (p *planner) dependencyOf(t *Template, on futago.FacilityID, names map[string]string) alert.Dependency {
	hosts := []futago.FacilityID{on}
	d := alert.Dependency{On: hosts, Parents: hosts}
	switch {
	case t.Down == monitoring.AgentConnection:
		d.Alerts = []string{t.Down}
	case names[t.Down] != "":
		d.Alerts = []string{names[t.Down]}
	}
	forOneService := t.Service || p.use != ""
	for i := range t.Monitors {
		name := names[t.Monitors[i].Name]
		if forOneService && name != "" {
			d.Only = append(d.Only, name)
		}
	}
	return d
}

// addDependency plans the dependency by which a host or service that is down withholds its other
// alerts, if the template has one and the node or scope lacks it.
func (p *planner) addDependency(on futago.FacilityID, names map[string]string) {
	d := p.dependencyOf(&p.Template, on, names)
	exists := p.dependencyIn(p.Site.Dependencies, on) != nil || p.dependencyIn(p.Plan.Dependencies, on) != nil
	if d.Alerts == nil || exists {
		return
	}
	d.Name = freeName(p.Name, p.suffixOn(on), on == p.shared() && p.use == "", func(name string) bool {
		return slices.ContainsFunc(p.Site.Dependencies, func(d alert.Dependency) bool { return d.Name == name })
	})
	d.From = p.originOf("", d.Name)
	p.Plan.Dependencies = append(p.Plan.Dependencies, d)
}

// followDependency creates, changes or removes the dependency of a node or scope that has the definition old.
func (p *planner) followDependency(old *Template, on futago.FacilityID, names map[string]string) {
	oldNames := map[string]string{}
	for member, m := range p.installed[on] {
		oldNames[member] = m.Name
	}
	base, wanted := p.dependencyOf(old, on, oldNames), p.dependencyOf(&p.Template, on, names)
	stored := p.dependencyIn(p.Site.Dependencies, on)
	switch {
	case reflect.DeepEqual(base, wanted):
	case stored == nil && base.Alerts == nil:
		p.addDependency(on, names)
	case stored == nil: // the site has removed it
	case sameAlerts(stored, &wanted):
	case !sameAlerts(stored, &base):
		p.warn(inputfact.DependencyStays.New(stored.Name, p.Name))
	case wanted.Alerts == nil:
		p.Removals = append(p.Removals, dependencyPath(stored.Name))
	default:
		next := *stored
		next.Alerts, next.Only = wanted.Alerts, wanted.Only
		p.Plan.Dependencies = append(p.Plan.Dependencies, next)
	}
}

func sameAlerts(a, b *alert.Dependency) bool {
	return slices.Equal(a.Alerts, b.Alerts) && slices.Equal(a.Only, b.Only)
}
