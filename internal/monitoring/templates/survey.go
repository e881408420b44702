package templates

import (
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

// pausedKey is the entry of a node's values that pauses its checks, unless it names a parameter.
const pausedKey = "paused"

// Survey says which templates nodes have. The zero value knows no template.
type Survey struct {
	all []Available
	// inUse has a planner for each template that has monitors.
	inUse []*planner
	// named has one for each template and name of a further use.
	named []*planner
}

// NewSurvey finds the templates' monitors in a site.
func NewSurvey(all []Available, s Site) Survey {
	survey := Survey{all: all}
	for i := range all {
		named := all[i].namedUses(s.Monitors)
		if len(named)+len(all[i].monitorsIn(s.Monitors)) == 0 { // a planner indexes every monitor
			continue
		}
		first := all[i].planner(s)
		if len(first.installed) > 0 {
			survey.inUse = append(survey.inUse, first)
		}
		for _, t := range named {
			survey.named = append(survey.named, t.plannerWith(s, first.stored))
		}
	}
	return survey
}

// Available returns the templates. The caller must not change them.
func (s Survey) Available() []Available { return s.all }

// Of returns the templates that a node owns, or nil. Those that it has through a scope of the
// site's own belong to that scope.
func (s Survey) Of(node futago.FacilityID) futago.NodeTemplates {
	var owned futago.NodeTemplates
	for _, p := range s.inUse {
		if !p.owns(node) {
			continue
		}
		values, paused := p.valuesOfNode(node)
		entry := ValuesOf(values)
		if paused && !p.hasParameter(pausedKey) {
			entry[pausedKey] = "true"
		}
		if owned == nil {
			owned = futago.NodeTemplates{}
		}
		owned[p.Name] = entry
	}
	return owned
}

// ValuesOf converts the values of parameters to their form in a node.
func ValuesOf(values map[string]string) futago.TemplateValues {
	entry := futago.TemplateValues{}
	for name, value := range values {
		entry[name] = futago.TemplateValue(value)
	}
	return entry
}

// IsScope reports whether the members of a scope are the nodes of a template.
func (s Survey) IsScope(id futago.FacilityID) bool {
	p := s.find(string(id))
	return p != nil && p.hasScope && (p.installed[id] != nil || slices.ContainsFunc(p.Index.Nodes(id), p.owns))
}

// every returns the planners of first and of named uses.
func (s Survey) every() []*planner {
	if len(s.named) == 0 {
		return s.inUse
	}
	return slices.Concat(s.inUse, s.named)
}

// find returns the planner of a template's first uses, or nil.
func (s Survey) find(template string) *planner { return s.findUse(template, "") }

func (s Survey) findUse(template, use string) *planner {
	list := s.inUse
	if use != "" {
		list = s.named
	}
	i := slices.IndexFunc(list, func(p *planner) bool { return p.Name == template && p.use == use })
	if i < 0 {
		return nil
	}
	return list[i]
}

// owns reports whether a node has the template by itself: as a member of its scope, or with copies
// that need no scope.
func (p *planner) owns(node futago.FacilityID) bool {
	isMember := p.hasScope && p.lists(node)
	needsNoScope := p.use != "" || p.standalone(node) || p.nodeHasName()
	if !isMember && !needsNoScope {
		return false
	}
	on := p.through(node)
	return on == node || on == p.shared()
}

// lists reports whether a node is one of the shared scope's own members.
func (p *planner) lists(node futago.FacilityID) bool {
	return slices.Contains(p.Index.ListedIn(node), p.shared())
}

// valuesOfNode returns a node's own values by parameter, and whether its checks are paused.
func (p *planner) valuesOfNode(node futago.FacilityID) (values map[string]string, paused bool) {
	n, _ := p.Index.Node(node)
	on := p.through(node)
	hasOwn := on == node
	for _, m := range p.installed[on] {
		use := m.UseOf(node)
		hasOwn = hasOwn || len(use.Values) > 0
		paused = paused || use.Paused
	}
	values = map[string]string{}
	if hasOwn { // most nodes have none, and looking them up is slow
		values = p.applied(&n, on).Values
	}
	for _, name := range p.variables() {
		delete(values, name)
		if n.Variables[name] != "" {
			values[name] = n.Variables[name]
		}
	}
	return values, paused
}

func (t *Template) hasParameter(name string) bool {
	return slices.ContainsFunc(t.Parameters, func(p Parameter) bool { return p.Name == name })
}

// variables returns the parameters that are stored in each node.
func (t *Template) variables() (names []string) {
	for _, p := range t.Parameters {
		if p.Variable {
			names = append(names, p.Name)
		}
	}
	return names
}

// Copies returns the monitors and dependencies that a node's templates have made for only that node.
func (s Survey) Copies(node futago.FacilityID) (list []resource.Target) {
	for _, p := range s.every() {
		if p.owns(node) && p.installed[node] != nil {
			list = append(list, p.objectsOn(node)...)
		}
	}
	return list
}

// WithoutParts takes what a node has only because of its templates out of its variables and its list of scopes.
func (s Survey) WithoutParts(n *futago.Node, scopes *[]futago.FacilityID) {
	for _, p := range s.inUse {
		if !p.owns(n.ID) {
			continue
		}
		*scopes = slices.DeleteFunc(slices.Clone(*scopes), func(id futago.FacilityID) bool { return id == p.shared() && p.byScope(n.ID) })
		n.Variables = maps.Clone(n.Variables)
		for _, name := range p.variables() {
			delete(n.Variables, name)
		}
	}
}
