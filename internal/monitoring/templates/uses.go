package templates

import (
	"cmp"
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// AppliedTemplate is a node's use of a template.
type AppliedTemplate struct {
	Template string                   `json:"template"`
	Use      string                   `json:"use,omitempty" doc:"The name of the use, unless it is the node's first."`
	On       futago.FacilityID        `json:"on" doc:"The node or scope that the monitors are on."`
	Monitors []string                 `json:"monitors"`
	Paused   bool                     `json:"paused,omitempty"`
	Values   map[string]string        `json:"values" doc:"The node's own values, by parameter."`
	Defaults map[string]string        `json:"defaults" doc:"What applies without a value of its own."`
	HTTP     *monitoring.HTTPSettings `json:"http,omitempty" doc:"The node's own settings, if the template is one HTTP request. Secrets are masked."`
}

// UsesOf returns the templates with which a node is monitored. The use that commands change comes first,
// and those through further scopes of the site's follow it.
func UsesOf(all []Available, s Site, id futago.FacilityID) ([]AppliedTemplate, error) {
	n, found := s.Index.Node(id)
	if !found {
		return nil, futago.Errorf(futago.CodeNotFound, "there is no node %q", id)
	}
	places := append(slices.Clone(s.Index.ScopesOf(id)), id, futago.ScopeAll)
	s.Monitors = slices.DeleteFunc(slices.Clone(s.Monitors), func(m monitoring.Monitor) bool { return !slices.Contains(places, m.On) })
	all = WithRemoved(all, s.Monitors)
	list := []AppliedTemplate{}
	for i := range all {
		for _, t := range all[i].everyUse(s.Monitors) {
			p := t.planner(s)
			on := p.through(id)
			if on == "" {
				continue
			}
			a := p.applied(&n, on)
			page := p.pageMonitor(on)
			if page != nil {
				a.HTTP = &cmp.Or(page.UseOf(id).HTTP, &monitoring.OwnHTTP{}).HTTPSettings
			}
			list = append(list, a)
			for _, scope := range p.scopesWithMonitors(id) {
				if scope != on && scope != p.shared() {
					list = append(list, p.applied(&n, scope))
				}
			}
		}
	}
	return list, nil
}

func (p *planner) applied(n *futago.Node, on futago.FacilityID) AppliedTemplate {
	a := AppliedTemplate{Template: p.Name, Use: p.use, On: on, Values: map[string]string{}, Defaults: map[string]string{}}
	for _, name := range slices.Sorted(maps.Keys(p.installed[on])) {
		m := p.installed[on][name]
		a.Monitors = append(a.Monitors, m.Name)
		a.Paused = a.Paused || m.UseOf(n.ID).Paused
	}
	t := p.definitionOn(on)
	for _, parameter := range t.AllParameters() {
		if parameter.Variable {
			a.Values[parameter.Name] = n.Variables[parameter.Name]
			continue
		}
		m, path := p.firstField(t, parameter, on)
		if m == nil {
			continue
		}
		value, own := m.UseOf(n.ID).Values[path]
		inherited := m.Field(path)
		if on == n.ID && !own { // its copy of the monitor holds its values
			value = inherited
			inherited = t.Default(parameter)
			own = value != inherited && t.isValue(parameter, value)
		}
		if inherited != "" || t.hasParameter(parameter.Name) {
			a.Defaults[parameter.Name] = inherited
		}
		if own {
			a.Values[parameter.Name] = value
		}
	}
	return a
}

// firstField returns the first stored monitor that a parameter of t sets, or nil, and the path in it.
func (p *planner) firstField(t *Template, parameter Parameter, on futago.FacilityID) (*monitoring.Monitor, string) {
	for _, f := range t.fieldsOf(parameter) {
		m := p.installed[on][t.Monitors[f.monitor].Name]
		if m != nil {
			return m, f.path
		}
	}
	return nil, ""
}
