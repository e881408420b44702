package templates

import (
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
)

// TemplateIntent is a request that the leader plans and commits in one log entry.
type TemplateIntent struct {
	Template string                `json:"template,omitempty" maxLength:"64" example:"ping" doc:"Required, except to resume every paused use of one node."`
	Names    []string              `json:"names" minItems:"1" maxItems:"1000" doc:"Nodes, enrolled agents or scopes."`
	Use      string                `json:"use,omitempty" maxLength:"32" doc:"The name of a further use, for another service of the same nodes. Default: their first use."`
	Action   Action                `json:"action,omitempty" enum:"set,pause,resume,drop" doc:"What to do for the named nodes. Default: set."`
	Values   futago.TemplateValues `json:"values,omitempty" maxProperties:"50" doc:"By parameter. A node's other values stay."`
	Unset    []string              `json:"unset,omitempty" maxItems:"50" doc:"Parameters whose own values the nodes give up."`
	Replace  bool                  `json:"replace,omitempty" doc:"Replace all values of a node, or rewrite the monitors of a scope."`

	Create      bool                     `json:"create,omitempty" doc:"For one node: it must not exist yet. Otherwise the response is 412."`
	DisplayName *string                  `json:"display_name,omitempty" doc:"For one node: its name for people."`
	HTTP        *monitoring.HTTPSettings `json:"http,omitempty" doc:"For one node, if the template is one HTTP request: replaces the node's own login, headers and expected status."`

	Account *monitoring.Login `json:"account,omitempty" doc:"The database account of the template's checks. It is stored as a credential of each named node or scope."`
	Offer   bool              `json:"offer,omitempty" doc:"Take the values that are not given from each node's offer. Without it, that is done only for a service which listens only on localhost."`
	// Offered has those values, by node. A scope has an empty entry, and its members have their own.
	Offered map[string]map[string]string `json:"-"`
}

// Each returns the intents for one use each that an intent stands for.
func (in *TemplateIntent) Each(all []Available, s Site) (list []TemplateIntent, _ error) {
	if in.Template != "" {
		return []TemplateIntent{*in}, nil
	}
	if in.Action != Resume || len(in.Names) != 1 || in.Use != "" {
		return nil, invalidf("template: is required, except to resume every paused use of one node")
	}
	uses, err := UsesOf(all, s, futago.FacilityID(in.Names[0]))
	for i := range uses {
		one := *in
		one.Template, one.Use = uses[i].Template, uses[i].Use
		isListed := slices.ContainsFunc(list, func(other TemplateIntent) bool { return other.Template == one.Template && other.Use == one.Use })
		if uses[i].Paused && !isListed {
			list = append(list, one)
		}
	}
	return list, err
}

// Request returns the intent for a planner. recordsUses says that the monitors can hold the nodes' values.
func (in *TemplateIntent) Request() Request {
	r := Request{Names: in.Names, Values: map[string]string{}, Replace: in.Replace, Action: in.Action, Unset: in.Unset}
	r.Create, r.DisplayName, r.HTTP = in.Create, in.DisplayName, in.HTTP
	r.Account, r.Offered, r.Use = in.Account, in.Offered, in.Use
	for name, value := range in.Values {
		r.Values[name] = string(value)
	}
	if r.Action == "" {
		r.Action = Set
	}
	return r
}

// TemplateOutcome is what an intent did.
type TemplateOutcome struct {
	Uses     []Use               `json:"uses" doc:"How each name is monitored afterwards."`
	Nodes    []futago.FacilityID `json:"nodes,omitempty" doc:"The nodes that were created, or whose variables changed."`
	Monitors []string            `json:"monitors,omitempty" doc:"The monitors that were created or changed."`
	Added    int                 `json:"added,omitempty" doc:"How many of the monitors are new."`
	// Differences are those of nodes and scopes, for the audit trail.
	Differences []node.Difference `json:"-"`
	// ChangedUses are also for the audit trail, if the intent has written only one node's uses.
	ChangedUses []ChangedUse `json:"-"`
}

// ChangedUse has two versions of a monitor, with only one node's use and with masked secrets.
type ChangedUse struct {
	Monitor       string
	Before, After json.RawMessage
}

// OutcomeOf summarises the plans of an intent.
func OutcomeOf(plans []Plan) TemplateOutcome {
	out := TemplateOutcome{Uses: []Use{}}
	for i := range plans {
		p := &plans[i]
		out.Uses = append(out.Uses, p.Uses...)
		out.Added += p.Added
		for i := range p.Monitors {
			out.Monitors = append(out.Monitors, p.Monitors[i].Name)
		}
		for i := 0; p.Repository != nil && i < len(p.Repository.Nodes); i++ {
			out.Nodes = append(out.Nodes, p.Repository.Nodes[i].ID)
		}
	}
	slices.Sort(out.Monitors)
	return out
}

// TemplateUpdate asks that a template's monitors match its definition again.
type TemplateUpdate struct {
	Template string `json:"template" maxLength:"64" example:"ping"`
	Restore  bool   `json:"restore,omitempty" doc:"Also create the template's monitors that were removed."`
}

// UpdateOutcome is what an update did. Its lists have paths below /api/v1/.
type UpdateOutcome struct {
	Version  string   `json:"version" doc:"The version that the monitors have afterwards."`
	Added    []string `json:"added,omitempty" doc:"The new monitors and dependencies, as paths below /api/v1/."`
	Changed  []string `json:"changed,omitempty" doc:"Those that differ in more than their version."`
	Removed  []string `json:"removed,omitempty"`
	Warnings []string `json:"warnings,omitempty" doc:"What becomes of the site's edits."`
}

// UpdateOutcome summarises the plan of an update of the site s.
func (p *Plan) UpdateOutcome(s Site, version string) UpdateOutcome {
	out := UpdateOutcome{Version: version, Removed: p.Removals, Warnings: p.Warnings}
	for i := range p.Monitors {
		m := &p.Monitors[i]
		j := slices.IndexFunc(s.Monitors, func(stored monitoring.Monitor) bool { return stored.Name == m.Name })
		if j < 0 {
			out.Added = append(out.Added, monitorPath(m.Name))
		} else if !sameButOrigin(*m, s.Monitors[j]) {
			out.Changed = append(out.Changed, monitorPath(m.Name))
		}
	}
	for _, d := range p.Dependencies {
		if slices.ContainsFunc(s.Dependencies, func(stored alert.Dependency) bool { return stored.Name == d.Name }) {
			out.Changed = append(out.Changed, dependencyPath(d.Name))
		} else {
			out.Added = append(out.Added, dependencyPath(d.Name))
		}
	}
	return out
}

func sameButOrigin(a, b monitoring.Monitor) bool {
	a.From, b.From = nil, nil
	return sameJSON(a, b)
}
