package console

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/repository"
)

// nodesBody is the tree of scopes, and the nodes of one.
type nodesBody struct {
	Scope        futago.Scope // the chosen one, ALL by default
	Own, BuiltIn []*scopeRow
	OfTemplates  []*scopeRow
	Table        *table[*nodeRow]
	State        alert.Priority // the filter
	Counts       stateCounts    // of the scope
	// Problem is why some columns are empty.
	Problem *futago.Error
}

// Stored reports whether the chosen scope can be edited.
func (b *nodesBody) Stored() bool { return !repository.BuiltIn(b.Scope.ID) }

// nodeRow is a node in a list.
type nodeRow struct {
	*futago.Node
	Agents []*agentRow
	Status alert.Priority // "" if the reader may not see alerts
	Alerts int
	Usage  *monitoring.NodeSummary
}

func nodeColumns() []column[*nodeRow] {
	return []column[*nodeRow]{
		{Key: "id", Title: "Node", Text: func(n *nodeRow) string { return string(n.ID) }},
		{
			Key: "state", Title: "State", Translated: true,
			Text: func(n *nodeRow) string { return string(n.Status) }, Number: func(n *nodeRow) float64 { return float64(n.Status.Rank()) },
		},
		{Key: "alerts", Title: "Alerts", Class: "n", Number: func(n *nodeRow) float64 { return float64(n.Alerts) }},
		{Key: "cpu", Title: "CPU", Number: func(n *nodeRow) float64 { return percentUsed(n.Usage.CPU) }},
		{Key: "memory", Title: "Memory", Number: func(n *nodeRow) float64 { return percentUsed(n.Usage.Memory) }},
		{Key: "disk", Title: "Fullest disk", Number: func(n *nodeRow) float64 { return percentUsed(n.Usage.Disk) }},
		{Key: "name", Title: "Name", Class: "wide-only", Text: func(n *nodeRow) string { return n.Name }},
		{Key: "addresses", Title: "Addresses", Class: "roomy-only", Text: func(n *nodeRow) string { return strings.Trim(fmt.Sprint(n.Addresses), "[]") }},
		{Title: "Agent", Class: "roomy-only"},
		{Key: "platform", Text: func(n *nodeRow) string { return string(n.Platform) }},
		{Key: "host_names", Text: func(n *nodeRow) string { return strings.Join(n.HostNames, " ") }},
		{Key: "description", Text: func(n *nodeRow) string { return n.Description }},
		{Key: "notes", Text: func(n *nodeRow) string { return n.Notes }},
	}
}

func (c *console) nodesPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	x, err := c.o.Backend.Repository(r.Context())
	if err != nil {
		return err
	}
	v := r.URL.Query()
	id := cmp.Or(futago.FacilityID(typed(v.Get("scope"))), futago.ScopeAll)
	scope, known := x.Scope(id)
	if !known {
		return futago.Errorf(futago.CodeNotFound, "there is no scope %q", id).WithAction("choose one in the tree")
	}
	b := &nodesBody{Scope: scope, State: alert.Priority(typed(v.Get("state"))), Counts: stateCounts{}}
	b.Own, b.BuiltIn = scopesOf(x, id)
	rows, err := c.nodeRows(r, x, b)
	b.Own, b.OfTemplates = c.splitScopes(r.Context(), b.Own)
	b.Table, b.Problem = newTable(r, rows, "-state", nodeColumns()...), shownError(err)
	if wantsExport(r) {
		if err != nil { // empty cells would look like nodes without monitors
			return err
		}
		return b.Table.export(w, r, "nodes")
	}
	p := page{Title: "Nodes", Nav: "/nodes", Caller: who, Body: b, console: c}
	if p.Writes("nodes") || p.Writes("silences") || p.Writes("monitors") {
		b.Table.Form = "node-form"
	}
	return c.show(w, r, "nodes", p)
}

// nodeRows also sets the states of the body's scopes. After an error the rows lack what could not be read.
func (c *console) nodeRows(r *http.Request, x *repository.Index, b *nodesBody) (rows []*nodeRow, _ error) {
	summary, connected := c.summary.start(r.Context()), c.agents.start(r.Context())
	open, noAlerts := c.allOpenAlerts(r)
	if errors.Is(noAlerts, errNoAlerts) {
		noAlerts = nil
	}
	agents, noAgents := connected()
	results, noResults := summary()
	usage, alerts, worst := make(map[futago.FacilityID]*monitoring.NodeSummary, len(results.Nodes)), map[string]int{}, map[futago.FacilityID]alert.Priority{}
	for i := range results.Nodes {
		usage[results.Nodes[i].Node] = &results.Nodes[i]
	}
	for _, a := range open.rows {
		alerts[a.Node]++
	}
	for _, s := range open.scopes {
		worst[s.Scope] = s.Priority
	}
	markScopes(b.Own, worst)
	markScopes(b.BuiltIn, worst)
	unmeasured := &monitoring.NodeSummary{}
	for _, n := range x.Members(b.Scope.ID) {
		row := &nodeRow{Node: n, Status: open.status[n.ID], Alerts: alerts[string(n.ID)], Usage: cmp.Or(usage[n.ID], unmeasured)}
		if agents != nil {
			row.Agents = agents.serving[n.ID]
		}
		b.Counts[row.Status]++
		if b.State == "" || b.State == row.Status {
			rows = append(rows, row)
		}
	}
	return rows, cmp.Or(noAlerts, noResults, noAgents)
}

func markScopes(tree []*scopeRow, worst map[futago.FacilityID]alert.Priority) {
	for _, s := range tree {
		s.Status = worst[s.ID]
		markScopes(s.Scopes, worst)
	}
}
