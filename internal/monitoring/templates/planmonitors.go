package templates

import (
	"bytes"
	"encoding/json"
	"reflect"
	"slices"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
)

// install plans the monitors of a use's target, once. Those that it has stay as they are,
// with the site's edits and removals, unless the request replaces them. The request's values and
// Replace apply only with whole, which says that they are meant for all nodes of the target.
func (p *planner) install(u Use, whole bool) (err error) {
	var values map[string]string
	if whole {
		values = p.Values
	}
	planned := slices.IndexFunc(p.Uses, func(o Use) bool { return o.On == u.On })
	switch {
	case planned >= 0:
		u.Monitors = p.Uses[planned].Monitors
	case p.installed[u.On] == nil, whole && p.Replace:
		u.Monitors, err = p.writeMonitors(u.On, values)
	default:
		u.Monitors, err = p.checkMonitors(u.On, values, whole && p.own)
	}
	p.Uses = append(p.Uses, u)
	return err
}

// writeMonitors plans a node's or scope's monitors from the template, and returns their names.
func (p *planner) writeMonitors(on futago.FacilityID, values map[string]string) (written []string, _ error) {
	if p.outdatedOn(on) { // the nodes' values and the dependency move to the current members
		warnings := p.Warnings
		if err := p.follow(on); err != nil {
			return nil, err
		}
		p.Warnings = warnings // they are about edits, which are now replaced
	}
	list, err := p.Render(on, values)
	if err != nil {
		return nil, err
	}
	names := map[string]string{}
	for _, m := range list {
		member := m.Name
		m.Name = p.nameFor(member, on)
		m.From = p.originOf(member, m.Name)
		old := p.current(member, on)
		if old != nil {
			m.From.Former, m.From.Exported = old.From.Former, old.From.Exported
			keepExceptions(&m, old)
			resource.EachSecret(&old.Check, func(field, _ string) { p.warnf("monitor %s loses its secret %s", m.Name, field) })
		}
		p.store(&m)
		names[member], written = m.Name, append(written, m.Name)
	}
	p.addDependency(on, names)
	return written, nil
}

// checkMonitors returns the names of a node's or scope's monitors, if they suit the request.
// With exact, they must be what these values make of the template.
func (p *planner) checkMonitors(on futago.FacilityID, values map[string]string, exact bool) (names []string, _ error) {
	t := p.definitionOn(on)
	if err := p.checkSettable(t, on, values); err != nil {
		return nil, err
	}
	list, err := t.Render(on, values)
	if err != nil {
		return nil, err
	}
	for _, m := range list {
		old := p.current(m.Name, on)
		if old != nil {
			m.Name, m.From = old.Name, old.From
			keepExceptions(&m, old)
		}
		if exact && !reflect.DeepEqual(old, &m) {
			return nil, inputfact.TemplateDiffers.Error(futago.CodeConflict, on, p.Name)
		}
		if old == nil {
			continue
		}
		if err := p.checkVariables(&m, old); err != nil {
			return nil, err
		}
		names = append(names, m.Name)
	}
	return names, nil
}

// checkSettable refuses a value that would have no effect on monitors from the definition t.
func (p *planner) checkSettable(t *Template, on futago.FacilityID, values map[string]string) error {
	for _, parameter := range t.Parameters {
		_, given := values[parameter.Name]
		if given && !parameter.Variable && len(t.fieldsOf(parameter)) == 0 {
			return inputfact.TemplateDiffers.Error(futago.CodeConflict, on, p.Name)
		}
	}
	return nil
}

// checkVariables refuses a stored monitor that has lost a variable which the request sets. It would
// report another target's health for this node.
func (p *planner) checkVariables(rendered, stored *monitoring.Monitor) error {
	uses := func(m *monitoring.Monitor, variable string) bool {
		doc, _ := json.Marshal(m.Check) // it came from JSON
		return bytes.Contains(doc, []byte(variable))
	}
	for _, parameter := range p.Parameters {
		variable := "{{node." + parameter.Name + "}}"
		if p.Values[parameter.Name] != "" && uses(rendered, variable) && !uses(stored, variable) {
			return inputfact.VariableUnused.Error(futago.CodeConflict, stored.Name, variable)
		}
	}
	return nil
}

// keepExceptions gives a monitor from the template what the site has recorded for single nodes and items.
func keepExceptions(m, old *monitoring.Monitor) {
	m.Disabled, m.Uses = old.Disabled, old.Uses
	if len(old.Overrides) > 0 {
		m.Overrides = old.Overrides
	}
}

// nameFor keeps the plain names for the shared scope.
func (p *planner) nameFor(plain string, on futago.FacilityID) string {
	if old := p.current(plain, on); old != nil {
		return old.Name
	}
	return freeName(plain, p.suffixOn(on), on == p.shared() && p.use == "", func(name string) bool {
		return p.stored[name] != nil || slices.ContainsFunc(p.Plan.Monitors, func(m monitoring.Monitor) bool { return m.Name == name })
	})
}
