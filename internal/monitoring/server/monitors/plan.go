package monitors

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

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

func (c *config) planAgents() {
	c.plans = map[futago.FacilityID]nodePlan{}
	calendars := digest(c.stored)
	for _, in := range c.instances {
		if a := in.assignment; a != nil && in.via == "" {
			p := c.plans[in.node]
			inputs := p.revision + in.String() + in.definition.revision + a.Revision + a.Charset
			if len(in.policy.Overrides) > 0 && a.Limits != nil { // they change with the node's scopes
				inputs += digest(a.Limits)
			}
			if a.Calendar != "" {
				inputs += calendars
			}
			if in.devices != nil {
				inputs += in.devices.revision
			}
			c.plans[in.node] = nodePlan{append(p.assignments, a), resource.Revision([]byte(inputs))}
		}
	}
}

// replanned returns the nodes whose plans differ from those in an earlier configuration.
func (c *config) replanned(old *config) (nodes []futago.FacilityID) {
	for _, id := range c.nodes.Nodes(futago.ScopeAll) {
		if c.plans[id].revision != old.plans[id].revision {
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
