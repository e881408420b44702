// Package monitoring defines monitors and what the leader and the agents share to run
// them: schedules, results, thresholds and templates. It performs no check itself.
package monitoring

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/origin"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/internal/text/human"
)

// AgentConnection names the built-in monitor of nodes that have monitors on their agent.
const AgentConnection = "agent-connection"

// AgentConnectionEvery is its interval.
const AgentConnectionEvery = 5 * time.Second

// MaxTimeout is the longest that one check may take.
const MaxTimeout = 5 * time.Minute

const (
	maxOverrides = 1000
	maxPattern   = 1024
)

// Monitor runs one check at an interval on each of its nodes.
type Monitor struct {
	Name        string            `json:"name"`
	Description string            `json:"description,omitempty"`
	Runbook     string            `json:"runbook,omitzero" doc:"What to do, or a link to it. Messages show it."`
	On          futago.FacilityID `json:"on" doc:"A node or scope."`
	Via         futago.FacilityID `json:"via,omitzero" doc:"The node, or one of the scope, whose agent runs the check; _agent for each node's own agent; or _leader. Default for network checks: the via of the monitored node."`
	Unit        string            `json:"unit,omitzero" doc:"The systemd unit of the service that the node's own agent checks. Its failure becomes part of this monitor's alert."`
	Disabled    bool              `json:"disabled,omitempty" doc:"Only jobs and tests run a disabled monitor."`
	Every       futago.Duration   `json:"every,omitempty" doc:"1s to 24h. Default 1m; 1s for log files, and 10s for the journal."`
	Timeout     futago.Duration   `json:"timeout,omitempty" doc:"At most 5m. Default 10s."`
	Calendar    string            `json:"calendar,omitempty" doc:"Checks run only while this calendar operates."`
	Confirm     int               `json:"confirm,omitempty" doc:"Consecutive bad results before an alert is raised or gets worse. Default 1."`
	Failure     alert.Priority    `json:"failure,omitempty" enum:"critical,warning,unknown" doc:"Priority of a failed check. Default critical; warning for systemd_units, bonds and network_mounts."`
	Rejected    alert.Priority    `json:"rejected,omitzero" enum:"warning,unknown" doc:"Priority of an account that Redis or the host's own database rejects. Default unknown."`
	Check
	Include    Pattern    `json:"include,omitempty" doc:"Only discovered items whose key matches."`
	Exclude    Pattern    `json:"exclude,omitempty" doc:"No discovered items whose key matches."`
	AllowEmpty bool       `json:"allow_empty,omitzero" doc:"Finding no items, rows, processes or log files is healthy."`
	Thresholds Thresholds `json:"thresholds,omitempty" doc:"By metric name."`
	Overrides  []Override `json:"overrides,omitempty" doc:"Exceptions for nodes and items. Later ones win."`
	Uses       []NodeUse  `json:"uses,omitzero" doc:"The values and pauses of single nodes."`

	From *origin.TemplateOrigin `json:"from,omitzero" doc:"The template that it belongs to. A write without it keeps it, and {} makes it the site's own."`
}

// Override changes a monitor for some nodes or items.
type Override struct {
	On         futago.FacilityID `json:"on,omitempty" doc:"A node or scope. Default: all."`
	Key        string            `json:"key,omitempty" doc:"One item, such as a mount point. Default: all."`
	Disabled   bool              `json:"disabled,omitempty"`
	Thresholds Thresholds        `json:"thresholds,omitempty"`
	Link       LinkAlerts        `json:"link,omitzero" enum:"alert,quiet" doc:"Whether the lost link of the port in key raises an alert."`
}

// Interval returns Every or its default.
func (m *Monitor) Interval() time.Duration {
	if m.Every != 0 {
		return m.Every.D()
	}
	return cmp.Or(m.Type().every, time.Minute)
}

// Interval is [Monitor.Interval] without a look-up, because every result passes here.
func (p *Policy) Interval() time.Duration { return cmp.Or(p.Every.D(), p.Kind.every, time.Minute) }

// TimeLimit returns Timeout or its default.
func (m *Monitor) TimeLimit() time.Duration { return cmp.Or(m.Timeout.D(), 10*time.Second) }

// Validate names the first invalid field.
func (m *Monitor) Validate() error {
	if err := m.From.Validate(); err != nil {
		return err
	}
	if m.From.Owner() != "" && m.From.Member == "" {
		return futago.Errorf(futago.CodeInvalid, "from.member: is required")
	}
	types := m.countTypes()
	switch {
	case m.Name == AgentConnection:
		return invalidf("name: %s is a built-in monitor", m.Name)
	case !m.On.Valid() || m.On == futago.ScopeUnregistered:
		return invalidf("on: must name a node or a scope of nodes")
	case m.Interval() < time.Second || m.Interval() > 24*time.Hour:
		return invalidf("every: must be between 1s and 24h")
	case m.TimeLimit() < 10*time.Millisecond || m.TimeLimit() > MaxTimeout:
		return invalidf("timeout: must be between 10ms and 5m")
	case m.Call != nil && m.Interval() > time.Minute:
		return invalidf("every: is how often the calls are evaluated, at most 1m; the interval of the job is call.period")
	case m.Confirm < 0 || m.Confirm > 100:
		return invalidf("confirm: must be between 1 and 100")
	case m.Failure != "" && m.Failure.Rank() < 1:
		return invalidf("failure: %q is not critical, warning or unknown", m.Failure)
	case len(m.Runbook) > alert.MaxRunbook:
		return invalidf("runbook: is longer than %d bytes", alert.MaxRunbook)
	case len(m.Overrides) > maxOverrides:
		return invalidf("overrides: has more than %d entries", maxOverrides)
	case types != 1:
		return invalidf("a monitor needs exactly one check, such as ping: {} or http: {url: ...}; it has %d", types)
	}
	t := m.Type()
	if err := cmp.Or(ask(t.validate, &m.Check), m.validateVariables()); err != nil {
		return fmt.Errorf("%s.%w", t.Name, asInvalid(err))
	}
	for i, o := range m.Overrides {
		if err := cmp.Or(o.Thresholds.validate(t.Metrics), o.validateLink(t)); err != nil {
			return fmt.Errorf("overrides[%d].%w", i, asInvalid(err))
		}
	}
	return cmp.Or(m.validateVia(t), m.validateUnit(), m.validateRejected(), m.Include.validate("include"), m.Exclude.validate("exclude"), m.Thresholds.validate(t.Metrics), m.validateRule(), m.validateUses())
}

// Monitors declares monitors. They can run commands on agents.
var Monitors = resource.Declare(resource.Declaration[Monitor]{
	Name: "monitor", Plural: "monitors", Class: "monitor", Write: futago.RoleOperator, Alias: resource.ClassAlert,
	Doc:         "A monitor runs one check at an interval on a node or on each node of a scope.",
	Example:     "name: shop\non: web1\nevery: 30s\nhttp: {url: \"http://{{node.address}}/\"}\nthresholds:\n  latency_ms: {warning: 500, critical: 2000}",
	Infer:       func(m *Monitor) { m.InferDirections() },
	Validate:    (*Monitor).Validate,
	Complete:    func(next, old *Monitor, _ string) { next.From = origin.Settle(next.Name, next.From, old.From) },
	Faults:      (*Monitor).faultTexts,
	Warn:        func(m *Monitor) string { return ask(m.Type().warning, &m.Check) },
	Estimate:    (*Monitor).estimate,
	Patterns:    (*Monitor).patternsOfUses,
	FixedTarget: (*Monitor).fixedTarget,
	SentBy:      (*Monitor).sentBy,
	References: func(m *Monitor) []resource.Ref {
		refs := append(resource.Scheduled(m.On, m.Calendar, &m.Disabled), ViaRef(m.Via))
		for _, o := range m.Overrides {
			refs = append(refs, resource.Ref{Field: "overrides", Class: resource.ClassFacility, Name: string(o.On), Detach: func() resource.Effect {
				m.Overrides = slices.DeleteFunc(m.Overrides, func(other Override) bool { return other.On == o.On })
				return resource.Dropped
			}})
		}
		for _, u := range m.Uses {
			refs = append(refs, resource.Ref{Field: "uses", Class: resource.ClassFacility, Name: string(u.Node), Detach: func() resource.Effect {
				m.SetUse(NodeUse{Node: u.Node})
				return resource.Dropped
			}})
		}
		return refs
	},
	Columns: []string{"on", "check", "every", "description"},
	Row: func(m *Monitor) []string {
		every := human.Duration(m.Interval())
		if m.Disabled {
			every = "disabled"
		}
		return []string{string(m.On), m.Type().Name, every, m.Description}
	},
})

// Pattern is an unanchored regular expression in RE2 syntax.
type Pattern string

// Regexp compiles a validated pattern, which all its holders share. It returns nil for an empty one.
func (p Pattern) Regexp() *compiled.Pattern {
	if p == "" {
		return nil
	}
	re, _ := compiled.Regexp(string(p))
	return re
}

func (p Pattern) validate(field string) error {
	if len(p) > maxPattern {
		return invalidf("%s: is longer than %d bytes", field, maxPattern)
	}
	if _, err := compiled.Regexp(string(p)); err != nil {
		return invalidf("%s: %v", field, err)
	}
	return nil
}

func invalidf(format string, args ...any) error {
	return futago.Errorf(futago.CodeInvalid, format, args...)
}

// asInvalid gives an error that code, and keeps its fact.
func asInvalid(err error) error {
	if futago.CodeOf(err) == futago.CodeInvalid {
		return err
	}
	return invalidf("%v", err)
}

func require(ok bool, message string) error {
	if ok {
		return nil
	}
	return invalidf("%s", message)
}

// oneOf also accepts an empty value.
func oneOf(field, value string, valid ...string) error {
	if value == "" || slices.Contains(valid, value) {
		return nil
	}
	return inputfact.Unlisted(field, value, valid)
}
