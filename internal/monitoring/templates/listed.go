package templates

import (
	"fmt"
	"maps"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/human"
)

// Files can say two things about one use: in the node's list of templates, and in its copies of the monitors.
// The list decides the values of parameters, and whether standalone copies exist. The copies decide all other fields.

// dropsCopies reports whether a node's list ends the use for which the files still define standalone copies.
func (f *Files) dropsCopies(template string, node futago.FacilityID) bool {
	wish, p := f.wishes[node], f.defined.find(template)
	isWholeList := wish != nil && (len(wish) == 0 || f.Prune)
	return isWholeList && !f.wished(template, node) && p != nil && p.standalone(node)
}

// followLists makes the copies that the files define agree with their nodes' lists.
func (d *derivation) followLists(a *Available) error {
	p := a.planner(*d.site)
	var overruled []string
	var dropped Plan
	for _, node := range slices.Sorted(maps.Keys(p.installed)) {
		switch {
		case d.dropsCopies(p.Name, node):
			for _, m := range p.currentOn(node) {
				overruled = append(overruled, m.Name)
				dropped.Removals = append(dropped.Removals, monitorPath(m.Name))
			}
			if dependency := p.dependencyIn(p.Site.Dependencies, node); dependency != nil && len(dependency.On) == 1 {
				dropped.Removals = append(dropped.Removals, dependencyPath(dependency.Name))
			}
		case d.wished(p.Name, node) && d.defines(p.Name, node):
			changed, err := d.setListedValues(p, node)
			if err != nil {
				return fmt.Errorf("node %s: templates.%s: %w", node, p.Name, err)
			}
			overruled = append(overruled, changed...)
		}
	}
	isDropped := func(next alert.Dependency) bool { return slices.Contains(dropped.Removals, dependencyPath(next.Name)) }
	d.out.Dependencies = slices.DeleteFunc(d.out.Dependencies, isDropped)
	d.out.Removals = append(d.out.Removals, dropped.Removals...)
	d.site.Monitors = dropped.monitorsAfter(d.site.Monitors)
	if len(overruled) > 0 {
		d.out.warn(inputfact.ListOverridesCopies.New(p.Name, human.Few(overruled)))
	}
	return nil
}

// setListedValues gives a node's copies the values of its list, in place. It returns the names of those that change.
func (d *derivation) setListedValues(p *planner, node futago.FacilityID) (changed []string, _ error) {
	t, listed := p.definitionOn(node), d.wishes[node][p.Name]
	current := p.applied(&futago.Node{ID: node}, node).Values
	set, unset := map[string]string{}, map[string]string{}
	for _, parameter := range t.AllParameters() {
		value, isListed := listed[parameter.Name]
		have, isOwn := current[parameter.Name]
		switch {
		case parameter.Variable:
		case isListed && string(value) != have:
			set[parameter.Name] = string(value)
		case isOwn && !isListed:
			unset[parameter.Name] = ""
		}
	}
	if err := p.checkValues(set); err != nil {
		return nil, err
	}
	for i := 0; len(set)+len(unset) > 0 && i < len(t.Monitors); i++ {
		m := p.installed[node][t.Monitors[i].Name]
		if m == nil {
			continue
		}
		next, err := p.edited(m, &t.Monitors[i], node, t.valuesOf(i, set), slices.Collect(maps.Keys(t.valuesOf(i, unset))))
		if err != nil {
			return nil, err
		}
		if !sameJSON(m, &next) {
			*m, d.changed[m.Name] = next, true
			changed = append(changed, m.Name)
		}
	}
	return changed, nil
}
