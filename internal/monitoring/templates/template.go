// Package templates declares monitor templates, holds the shipped ones, and plans what
// applying one changes. The leader commits those plans, and discovery and futago apply preview them.
package templates

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/lazy"
)

// Limits of one template.
const (
	maxMonitors   = 50
	maxParameters = 50
	maxFields     = 50 // that one parameter sets
	maxGrant      = 4 << 10
)

// Template is a set of monitors that is applied to nodes and scopes.
type Template struct {
	Name        string      `json:"name"`
	Description string      `json:"description,omitempty"`
	Parameters  []Parameter `json:"parameters,omitempty" doc:"What may be chosen when the template is applied."`
	Monitors    []Member    `json:"monitors" doc:"Without on. Their values are the parameters' defaults."`
	Down        string      `json:"down,omitempty" doc:"The monitor whose critical alert withholds the node's other alerts, or agent-connection."`
	Service     bool        `json:"service,omitempty" doc:"down withholds only the alerts of this template's monitors."`
	Discover    []string    `json:"discover,omitempty" doc:"Discovery proposes the template for hosts with all these traits, such as snmp, port-6379 or runs-nginx. no- negates one, and | separates alternatives."`
	Grant       string      `json:"grant,omitzero" doc:"The statements that create the account of its checks, with {{user}}, {{password}} and {{host}}."`
}

// Member is a monitor that has no target yet.
type Member struct {
	monitoring.Monitor
	On futago.FacilityID `json:"on,omitempty" doc:"Must be empty."`
}

// Parameter is a value that goes into fields of the monitors, or into a variable of each node.
type Parameter struct {
	Name        string   `json:"name"`
	Description string   `json:"description,omitempty"`
	Sets        []string `json:"sets,omitempty" doc:"Fields, as MONITOR.FIELD.FIELD. The monitor * means all of them."`
	Variable    bool     `json:"variable,omitempty" doc:"Instead of sets: each node needs a variable of this name."`
}

// Templates declares a site's own templates.
var Templates = resource.Declare(resource.Declaration[Template]{
	Name: "template", Plural: "templates", Class: "monitor template", Write: futago.RoleOperator, Limit: 200,
	Doc: "A template is a set of monitors with parameters, for futago monitor add. It replaces a shipped template of the same name.",
	Example: `name: memcached
parameters:
- {name: port, sets: [memcached-version.tcp.port]}
monitors:
- name: memcached-version
  tcp: {port: 11211, send: "version\r\n", banner: ^VERSION}`,
	Validate: (*Template).validate,
	Faults:   (*Template).faults,
	Columns:  []string{"parameters", "description"},
	Row: func(t *Template) []string {
		return []string{cmp.Or(strings.Join(t.parameterNames(), " "), "-"), t.Description}
	},
})

func (t *Template) parameterNames() (names []string) {
	for _, p := range t.Parameters {
		names = append(names, p.Name)
	}
	return names
}

func (t *Template) has(monitor string) bool {
	return slices.ContainsFunc(t.Monitors, func(m Member) bool { return m.Name == monitor })
}

func (t *Template) validate() error {
	switch {
	case len(t.Monitors) == 0 || len(t.Monitors) > maxMonitors:
		return invalidf("monitors: needs 1 to %d monitors", maxMonitors)
	case len(t.Parameters) > maxParameters:
		return invalidf("parameters: has more than %d entries", maxParameters)
	case len(t.Grant) > maxGrant:
		return invalidf("grant: is longer than %d bytes", maxGrant)
	case t.Service && t.Down == "":
		return invalidf("service: needs down")
	case t.Down != "" && t.Down != monitoring.AgentConnection && !t.has(t.Down):
		return invalidf("down: %q is neither a monitor of the template nor %s", t.Down, monitoring.AgentConnection)
	}
	for i, m := range t.Monitors {
		if err := m.validate(t.Monitors[:i]); err != nil {
			return fmt.Errorf("monitors[%d].%w", i, err)
		}
	}
	for i, p := range t.Parameters {
		if err := t.validateParameter(p, t.Parameters[:i]); err != nil {
			return fmt.Errorf("parameters[%d].%w", i, err)
		}
	}
	return t.validateTraits()
}

// faults are those of the monitors that the template would make.
func (t *Template) faults() (list []string) {
	for i := range t.Monitors {
		m := t.Monitors[i].Directed()
		for _, fault := range monitoring.Monitors.Faults(&m) {
			list = append(list, fmt.Sprintf("monitor %s: %s", m.Name, fault))
		}
	}
	return list
}

func (m Member) validate(earlier []Member) (err error) {
	switch {
	case !futago.FacilityID(m.Name).Valid():
		return invalidf("name: %q is not a valid name", m.Name)
	case slices.ContainsFunc(earlier, func(o Member) bool { return o.Name == m.Name }):
		return invalidf("name: %q is used twice", m.Name)
	case m.On != "":
		return invalidf("on: is chosen when the template is applied").WithAction("remove it")
	case m.From != nil:
		return invalidf("from: is chosen when the template is applied").WithAction("remove it")
	}
	for _, r := range monitoring.Monitors.References(&m.Monitor) {
		if r.Name != "" {
			return invalidf("%s: a template cannot name other objects", r.Field).WithAction("set it by a parameter, or in the monitor after applying the template")
		}
	}
	m.Monitor.On = futago.ScopeAll
	resource.EachSecret(&m.Monitor, func(field, _ string) {
		err = invalidf("%s: a template holds no secrets", field).WithAction("give the nodes a credential, or add the secret to the monitor after applying the template")
	})
	return cmp.Or(err, new(m.Directed()).Validate())
}

var parameterName = lazy.MustCompile(`^[a-z][a-z0-9_]{0,63}$`)

func (t *Template) validateParameter(p Parameter, earlier []Parameter) error {
	switch {
	case !parameterName.MatchString(p.Name):
		return invalidf("name: %q is not a valid parameter name", p.Name).WithAction("use lower-case letters, digits and _")
	case slices.ContainsFunc(earlier, func(o Parameter) bool { return o.Name == p.Name }):
		return invalidf("name: %q is used twice", p.Name)
	case p.Variable == (len(p.Sets) > 0):
		return invalidf("sets: give either sets or variable: true")
	case len(p.Sets) > maxFields:
		return invalidf("sets: has more than %d entries", maxFields)
	}
	for _, path := range p.Sets {
		if _, err := t.fields(path); err != nil {
			return invalidf("sets: %s: %v", path, err)
		}
	}
	return nil
}

func invalidf(format string, args ...any) *futago.Error {
	return futago.Errorf(futago.CodeInvalid, format, args...)
}
