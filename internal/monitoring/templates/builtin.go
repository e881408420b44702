package templates

import (
	"slices"

	"github.com/futago/futago/internal/node/relayid"
)

// Every template has the parameters via and unit, unless it declares its own of these names. So any
// use can have the node's own agent run its network checks, and tie them to the service's unit.
const (
	viaParameter  = "via"
	unitParameter = "unit"
)

// AllParameters returns the declared parameters, and then the built-in ones that have a field to set.
func (t *Template) AllParameters() []Parameter {
	via, unit := Parameter{Name: viaParameter}, Parameter{Name: unitParameter}
	for i := range t.Monitors {
		m := &t.Monitors[i]
		if m.Relayable() {
			via.Sets = append(via.Sets, m.Name+".via")
		}
		standsForService := unit.Sets == nil || m.Name == t.Down
		if standsForService && (m.Relayable() || m.Containers != nil) {
			unit.Sets = []string{m.Name + ".unit"}
		}
	}
	all := slices.Clip(t.Parameters)
	for _, p := range []Parameter{via, unit} {
		if p.Sets != nil && !t.hasParameter(p.Name) {
			all = append(all, p)
		}
	}
	return all
}

// settable returns a declared or built-in parameter.
func (t *Template) settable(name string) (_ Parameter, found bool) {
	all := t.AllParameters()
	i := slices.IndexFunc(all, func(p Parameter) bool { return p.Name == name })
	if i < 0 {
		return Parameter{}, false
	}
	return all[i], true
}

// isValue reports whether a field's content is a value of its parameter. A relay in one monitor is the site's edit of that monitor.
func (t *Template) isValue(p Parameter, content string) bool {
	return p.Name != viaParameter || t.hasParameter(p.Name) || content == string(relayid.Agent)
}

// Path returns the path of a parameter's first field within its monitor, or "".
func (t *Template) Path(p Parameter) string {
	fields := t.fieldsOf(p)
	if len(fields) == 0 {
		return ""
	}
	return fields[0].path
}
