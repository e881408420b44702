package monitors

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
)

// nodePlan is what a node's agent checks.
type nodePlan struct {
	assignments []*monitoring.Assignment
	revision    string
}

func (p nodePlan) readsLogs() bool {
	return slices.ContainsFunc(p.assignments, func(a *monitoring.Assignment) bool { return a.Check.Log != nil })
}

func digest[T any](v T) string {
	doc, _ := json.Marshal(v) // configuration was decoded from JSON
	return resource.Revision(doc)
}

// planAgents works out the plans of some nodes, and takes the others from old.
func (c *config) planAgents(nodes []futago.FacilityID, old *config) {
	c.plans = map[futago.FacilityID]nodePlan{}
	if old.plans != nil {
		c.plans = maps.Clone(old.plans)
	}
	calendars := sync.OnceValue(func() string { return digest(c.stored) })
	for _, id := range nodes {
		c.plans[id] = planOf(c.byNode[id], calendars)
		if c.plans[id].assignments == nil {
			delete(c.plans, id)
		}
	}
}

// planOf returns the plan of a node's instances. calendars returns the revision of all calendars.
func planOf(list []*instance, calendars func() string) (p nodePlan) {
	for _, in := range list {
		a := in.assignment
		if a == nil || in.via != "" {
			continue
		}
		inputs := p.revision + in.String() + in.definition.revision + a.Revision + a.Charset
		if len(in.policy.Overrides) > 0 && a.Limits != nil { // they change with the node's scopes
			inputs += digest(a.Limits)
		}
		if a.Calendar != "" {
			inputs += calendars()
		}
		if in.devices != nil {
			inputs += in.devices.revision
		}
		p = nodePlan{append(p.assignments, a), resource.Revision([]byte(inputs))}
	}
	return p
}

// replanned returns those of some nodes whose plans differ from those in an earlier configuration.
func (c *config) replanned(among []futago.FacilityID, old *config) (nodes []futago.FacilityID) {
	for _, id := range among {
		if c.plans[id].revision != old.plans[id].revision && c.hasNode(id) {
			nodes = append(nodes, id)
		}
	}
	return nodes
}

func (c *config) planRevision(nodes []futago.FacilityID, relayed []*relayGroup, requests []monitoring.Assignment, pauseLogs bool) string {
	var inputs []byte
	for _, g := range relayed {
		inputs = append(inputs, g.revision...)
	}
	for _, n := range nodes {
		inputs = append(inputs, c.plans[n].revision...)
		if pauseLogs && c.plans[n].readsLogs() {
			inputs = append(inputs, "paused"...)
		}
	}
	for _, a := range requests {
		inputs = append(inputs, a.Request...)
	}
	if len(inputs) == 0 {
		return ""
	}
	return resource.Revision(inputs)
}

// PlanRevision identifies the plan of an agent's nodes. It is the same on either manager.
// The list of agents calls it under its lock.
func (e *Engine) PlanRevision(nodes []futago.FacilityID) (revision string, known bool) {
	if c := e.config.Load(); c != nil {
		relayed, known := e.relay.current().groups(c, nodes)
		return c.planRevision(nodes, relayed, e.requests.of(nodes), e.pauseLogs.Load()), known
	}
	return "", false
}

// Plan returns what an agent must check.
func (e *Engine) Plan(ctx context.Context, a futago.Agent) (monitoring.Plan, error) {
	c, err := e.current(ctx)
	if err != nil {
		return monitoring.Plan{}, err
	}
	nodes, _, err := e.o.Agents.Served(a)
	if slices.ContainsFunc(nodes, func(n futago.FacilityID) bool { return len(c.relaying[n]) > 0 }) {
		e.chooseRelays()
	}
	relayed, _ := e.relay.current().groups(c, nodes) // the agent is connected, so they are known
	requests, paused := e.requests.of(nodes), e.pauseLogs.Load()
	plan := monitoring.Plan{Revision: c.planRevision(nodes, relayed, requests, paused), Nodes: nodes, Assignments: requests, PauseLogs: paused}
	for _, n := range nodes {
		for _, a := range c.plans[n].assignments {
			plan.Assignments = append(plan.Assignments, *a)
		}
	}
	if err == nil {
		err = errors.Join(c.addRelayed(&plan, relayed), c.addBookmarks(ctx, &plan))
	}
	if err == nil {
		err = e.withholdSecrets(&plan)
	}
	scheduled := func(a monitoring.Assignment) bool { return a.Calendar != "" }
	if slices.ContainsFunc(plan.Assignments, scheduled) || slices.ContainsFunc(plan.Relayed, scheduled) {
		plan.Calendars = c.stored
	}
	return plan, err
}

// PauseLogs tells agents to stop or resume reading log files. Their other checks continue.
func (e *Engine) PauseLogs(pause bool) {
	changed := e.pauseLogs.Swap(pause) != pause
	if c := e.config.Load(); changed && c != nil {
		for node, p := range c.plans {
			if p.readsLogs() {
				e.o.Agents.News(node)
			}
		}
	}
}
