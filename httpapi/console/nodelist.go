package console

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/site/situation"
)

// nodesBody is the tree of scopes, and the nodes of one.
type nodesBody struct {
	Scope        futago.Scope // the chosen one, ALL by default
	Own, BuiltIn []*scopeRow
	OfTemplates  []*scopeRow
	Table        *table[*nodeRow]
	State        alert.Priority  // the filter
	Counts       stateCounts     // of the scope
	Shows        map[string]bool // the optional columns, by key
	// BarsAt changes when the availability bars should be loaded again.
	BarsAt int64
	// Problem is why some columns are empty.
	Problem *futago.Error
}

// Stored reports whether the chosen scope can be edited.
func (b *nodesBody) Stored() bool { return !node.BuiltIn(b.Scope.ID) }

// nodeRow is a node in a list.
type nodeRow struct {
	*futago.Node
	Agents []*agentRow
	Status alert.Priority // "" if the reader may not see alerts
	Alerts int
	Usage  *monitoring.NodeSummary
	// Worst is its most urgent open alert, or nil.
	Worst *alertRow

	nodes *node.Index
}

// URL is empty unless the node is a web site.
func (n *nodeRow) URL() string { return templates.SiteURL(n.nodes, n.Node) }

// Place is where the node is checked, without the scheme of a URL.
func (n *nodeRow) Place() string {
	url := n.URL()
	switch {
	case len(n.Addresses) > 0:
		return n.Addresses[0].String()
	case url != "":
		return strings.TrimSuffix(strings.TrimPrefix(url, "https://"), "/")
	case len(n.HostNames) > 0:
		return n.HostNames[0]
	}
	return ""
}

// Awaited reports whether the node is not healthy, and no alert says why.
func (n *nodeRow) Awaited() bool { return n.Status.Rank() > alert.OK.Rank() && n.Worst == nil }

// Response is the response time in milliseconds, or NaN.
func (n *nodeRow) Response() float64 {
	if n.Usage.Response == nil {
		return math.NaN()
	}
	return *n.Usage.Response
}

func (n *nodeRow) problem() string {
	if n.Worst == nil {
		return ""
	}
	return n.Worst.Name + ": " + n.Worst.Message
}

// barLife is how long a list keeps the availability bar of a site whose state stays the same.
const barLife = 10 * time.Minute

// shownColumns reports, by key, which optional columns have a value in some row of the page.
func (c *console) shownColumns(rows []*nodeRow) map[string]bool {
	shown := map[string]bool{}
	for _, n := range rows {
		for key, has := range map[string]bool{
			"state": n.Status != "", "alerts": n.Alerts > 0, "problem": n.Worst != nil || n.Awaited(),
			"cpu": n.Usage.CPU != nil, "memory": n.Usage.Memory != nil, "disk": n.Usage.Disk != nil,
			"response_ms": n.Usage.Response != nil, "availability": n.URL() != "" && c.reads("monitors"),
			"addresses": n.Place() != "", "agent": len(n.Agents) > 0,
		} {
			shown[key] = shown[key] || has
		}
	}
	return shown
}

func nodeColumns() []column[*nodeRow] {
	return []column[*nodeRow]{
		{Key: "id", Title: "Node", Text: func(n *nodeRow) string { return string(n.ID) }},
		{
			Key: "state", Title: "State", Translated: true,
			Text: func(n *nodeRow) string { return string(n.Status) }, Number: func(n *nodeRow) float64 { return float64(n.Status.Rank()) },
		},
		{Key: "alerts", Title: "Alerts", Class: "n", Number: func(n *nodeRow) float64 { return float64(n.Alerts) }},
		{Key: "problem", Title: "Problem", Text: (*nodeRow).problem, NotExported: true},
		{Key: "response_ms", Title: "Response time", Class: "n", Number: (*nodeRow).Response, NotExported: true},
		{Key: "availability", Title: "Last 24 hours"},
		{Key: "cpu", Title: "CPU", Number: func(n *nodeRow) float64 { return percentUsed(n.Usage.CPU) }},
		{Key: "memory", Title: "Memory", Number: func(n *nodeRow) float64 { return percentUsed(n.Usage.Memory) }},
		{Key: "disk", Title: "Fullest disk", Number: func(n *nodeRow) float64 { return percentUsed(n.Usage.Disk) }},
		{Key: "name", Text: func(n *nodeRow) string { return n.Name }},
		{Key: "addresses", Title: "Address", Class: "address", Text: func(n *nodeRow) string { return strings.Trim(fmt.Sprint(n.Addresses), "[]") }},
		{Key: "agent", Title: "Agent", Class: "roomy-only"},
		{Key: "platform", Text: func(n *nodeRow) string { return string(n.Platform) }},
		{Key: "host_names", Text: func(n *nodeRow) string { return strings.Join(n.HostNames, " ") }},
		{Key: "description", Text: func(n *nodeRow) string { return n.Description }},
		{Key: "notes", Text: func(n *nodeRow) string { return n.Notes }},
		{Key: "url", Text: (*nodeRow).URL, NotExported: true},
	}
}

func (c *console) nodesPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	x, err := c.o.Services.Nodes.Repository(r.Context())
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
	badges := situationColumn(c, r, situation.Nodes, func(n *nodeRow) string { return string(n.ID) })
	b.Table, b.Problem = newTable(r, rows, "-state", append(nodeColumns(), badges)...), shownError(err)
	if wantsExport(r) {
		if err != nil { // empty cells would look like nodes without monitors
			return err
		}
		return b.Table.export(w, r, "nodes")
	}
	b.Shows, b.BarsAt = c.shownColumns(b.Table.Rows), c.o.Now().Truncate(barLife).Unix()
	b.Table.omit(b.Shows)
	c.updateProblems(r.Context(), b.Table.Rows)
	p := page{Title: "Nodes", Nav: "/nodes", Caller: who, Body: b, console: c}
	if p.Writes("nodes") || p.Writes("silences") || p.Writes("monitors") {
		b.Table.Form = "node-form"
	}
	return c.show(w, r, "nodes", p)
}

// nodeRows also sets the states of the body's scopes. After an error the rows lack what could not be read.
func (c *console) nodeRows(r *http.Request, x *node.Index, b *nodesBody) (rows []*nodeRow, _ error) {
	summary, connected := c.summary.start(r.Context()), c.agents.start(r.Context())
	open, noAlerts := c.allOpenAlerts(r)
	agents, noAgents := connected()
	results, noResults := summary()
	usage, alerts, worst := make(map[futago.FacilityID]*monitoring.NodeSummary, len(results.Nodes)), map[string]int{}, map[futago.FacilityID]alert.Priority{}
	for i := range results.Nodes {
		usage[results.Nodes[i].Node] = &results.Nodes[i]
	}
	urgent := map[string]*alertRow{}
	for _, a := range open.rows {
		alerts[a.Node]++
		first := urgent[a.Node]
		if first == nil || a.Priority.Rank() > first.Priority.Rank() {
			urgent[a.Node] = a
		}
	}
	for _, s := range open.scopes {
		worst[s.Scope] = s.Priority
	}
	states := situation.NodeStates(open.status, &results)
	for node, state := range states {
		if state == open.status[node] {
			continue
		}
		for _, scope := range x.ScopesOf(node) {
			worst[scope] = situation.NodeState(worst[scope], state)
		}
	}
	markScopes(b.Own, worst)
	markScopes(b.BuiltIn, worst)
	unmeasured := &monitoring.NodeSummary{}
	for _, n := range byName(x.Members(b.Scope.ID), func(n *futago.Node) futago.FacilityID { return n.ID }) {
		row := &nodeRow{Node: n, Status: states[n.ID], Alerts: alerts[string(n.ID)], Usage: cmp.Or(usage[n.ID], unmeasured)}
		row.Worst, row.nodes = urgent[string(n.ID)], x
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

// updateProblems gives the alerts in the rows their latest values.
func (c *console) updateProblems(ctx context.Context, rows []*nodeRow) {
	rows = slices.DeleteFunc(slices.Clone(rows), func(n *nodeRow) bool { return n.Worst == nil })
	problems := make([]*alertRow, len(rows))
	for i, n := range rows {
		problems[i] = n.Worst
	}
	for i, a := range c.withLatestValues(ctx, problems) {
		rows[i].Worst = a
	}
}

func markScopes(tree []*scopeRow, worst map[futago.FacilityID]alert.Priority) {
	for _, s := range tree {
		s.Status = worst[s.ID]
		markScopes(s.Scopes, worst)
	}
}
