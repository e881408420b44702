package report

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/samples"
	"github.com/futago/futago/internal/timeseries"
	"github.com/futago/futago/repository"
)

// What a row stands for. A check is one monitor on one node.
const (
	ByScope   = "scope"
	ByNode    = "node"
	ByMonitor = "monitor"
	ByCheck   = "check"
)

const (
	maxRows    = 20_000
	maxOutages = 100
	timeLimit  = 14 * time.Second // below the CLI's timeout
)

// Query selects what an availability report covers.
type Query struct {
	By      string            `query:"by" enum:"scope,node,monitor,check" default:"node" doc:"What a row stands for. A check is one monitor on one node."`
	On      futago.FacilityID `query:"on" maxLength:"64" doc:"Only this node or scope."`
	Monitor string            `query:"monitor" maxLength:"64" doc:"Only this monitor."`
}

// Availability is the report of a period.
type Availability struct {
	Period
	By        string   `json:"by"`
	Total     Row      `json:"total" doc:"The mean of all nodes."`
	Rows      []Row    `json:"rows" doc:"The longest downtime first."`
	Outages   []Outage `json:"outages" doc:"The 100 longest."`
	Estimated bool     `json:"estimated,omitempty" doc:"Some samples have expired. Hourly summaries say how many checks failed, but not when within the hour."`
}

// Outage is a time outside maintenance in which a monitor failed on a node.
type Outage struct {
	Node    futago.FacilityID `json:"node"`
	Monitor string            `json:"monitor"`
	Period
}

// builder reads one node after another.
type builder struct {
	Query
	source timeseries.Source
	past   *past
	parts  []span
	sums   map[rowKey]*sum
	total  sum
	out    Availability
}

// Available computes the availability of the nodes that a source can see.
func Available(ctx context.Context, source timeseries.Source, p Period, q Query) (Availability, error) {
	ctx, cancel := context.WithTimeout(ctx, timeLimit)
	defer cancel()
	if q.By = cmp.Or(q.By, ByNode); !slices.Contains([]string{ByScope, ByNode, ByMonitor, ByCheck}, q.By) {
		return Availability{}, invalidf("by: %q is not scope, node, monitor or check", q.By)
	}
	b := builder{Query: q, source: source, parts: []span{p.span()}, sums: map[rowKey]*sum{}, out: Availability{Period: p, By: q.By, Rows: []Row{}, Outages: []Outage{}}}
	for i := range p.Slices() {
		b.parts = append(b.parts, p.Slice(i).span())
	}
	if err := b.read(ctx); err != nil {
		return Availability{}, explainTimeout(ctx, err)
	}
	b.out.Total = b.total.row(rowKey{})
	for key, s := range b.sums {
		b.out.Rows = append(b.out.Rows, s.row(key))
	}
	slices.SortFunc(b.out.Rows, func(x, y Row) int {
		return cmp.Or(cmp.Compare(y.Down, x.Down), cmp.Compare(min(y.Up, 1), min(x.Up, 1)), cmp.Compare(x.Scope, y.Scope), cmp.Compare(x.Node, y.Node), cmp.Compare(x.Monitor, y.Monitor))
	})
	return b.out, nil
}

func explainTimeout(ctx context.Context, err error) error {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return invalidf("the report takes too long").WithAction("choose a shorter period, or add a filter")
	}
	return err
}

func (b *builder) visible(id futago.FacilityID) bool {
	return b.source.Visible == nil || b.source.Visible(id)
}

func (b *builder) read(ctx context.Context) (err error) {
	period := b.parts[0]
	if b.past, err = loadPast(ctx, b.source.DB.Records, period); err != nil {
		return err
	}
	within := b.source.Within(b.On)
	series, err := within.Select(ctx, samples.Filter{Name: monitoring.UpType + "_" + monitoring.UpMetric, Monitor: b.Monitor, Own: true, Since: period.from/timeseries.Day - 2})
	if err != nil {
		return err
	}
	nodes, reach := b.configured(within), time.Duration(0)
	for _, s := range series {
		if nodes[s.Node] == nil {
			nodes[s.Node] = checks{}
		}
		nodes[s.Node][s.Monitor] = check{s.ID, nodes[s.Node][s.Monitor].configured}
		reach = max(reach, b.past.paces[s.Monitor].reach())
	}
	if len(nodes) == 0 {
		return b.checkNames()
	}
	hourly, err := within.Hourly(ctx, series, period.from-reach.Milliseconds(), period.to+monitoring.MaxTimeout.Milliseconds())
	if err != nil {
		return err
	}
	for _, node := range slices.Sorted(maps.Keys(nodes)) {
		if err := cmp.Or(ctx.Err(), b.addNode(ctx, hourly, node, nodes[node])); err != nil {
			return err
		}
		if len(b.sums) > maxRows {
			return invalidf("the report has more than %d rows", maxRows).WithAction("choose a scope or a monitor")
		}
	}
	return nil
}

// checkNames explains an empty report. A limited role learns nothing about other nodes.
func (b *builder) checkNames() error {
	if err := b.source.CheckFacility(b.On); err != nil || b.Monitor == "" {
		return err
	}
	return futago.Errorf(futago.CodeNotFound, "no monitor %q checks these nodes", b.Monitor)
}

// checks are those of one node, by monitor.
type checks map[string]check

type check struct {
	series     uint32 // 0 if it has no samples
	configured bool
}

// configured returns what should have results, so that a check without any shows as no data.
func (b *builder) configured(within timeseries.Source) map[futago.FacilityID]checks {
	nodes := map[futago.FacilityID]checks{}
	for _, n := range within.Nodes.Members(futago.ScopeAll) {
		if b.Monitor == "" && within.Visible(n.ID) {
			nodes[n.ID] = checks{}
		}
	}
	for i := range b.past.monitors {
		m := &b.past.monitors[i]
		if b.Monitor != m.Name && (b.Monitor != "" || m.Disabled) {
			continue
		}
		policy := monitoring.NewPolicy(m)
		for _, n := range within.Nodes.Members(m.On) {
			if _, enabled := policy.ForNode(within.Nodes, n.ID); !enabled || n.Unmanaged || !within.Visible(n.ID) {
				continue
			}
			if nodes[n.ID] == nil {
				nodes[n.ID] = checks{}
			}
			nodes[n.ID][m.Name] = check{configured: true}
		}
	}
	return nodes
}

func (b *builder) addNode(ctx context.Context, from history, node futago.FacilityID, all checks) error {
	var paced []pacedStates
	_, counts := b.source.Nodes.Node(node)
	counts = counts && b.Monitor == ""
	for _, monitor := range slices.Sorted(maps.Keys(all)) {
		c, e := all[monitor], evidence{period: b.parts[0], paces: b.past.paces[monitor]}
		if c.series != 0 {
			if err := e.read(ctx, from, c.series); err != nil {
				return err
			}
		}
		if !c.configured && len(e.up)+len(e.down) == 0 {
			continue
		}
		windows := b.past.maintenance(b.source.Nodes, node, monitor)
		s := states{e.up.without(windows), e.down.without(windows), windows}
		if c.configured && c.series != 0 {
			e.active.to = e.period.to
		}
		every, _ := e.paces.at(e.period.to - 1)
		paced, counts, b.out.Estimated = append(paced, pacedStates{s, every, e.active}), true, b.out.Estimated || e.estimated
		b.add(ByMonitor, rowKey{monitor: monitor}, s)
		b.add(ByCheck, rowKey{node: node, monitor: monitor}, s)
		b.addOutages(node, monitor, s.down)
	}
	if !counts {
		return nil
	}
	whole := nodeStates(paced)
	b.total.add(whole, b.parts)
	b.add(ByNode, rowKey{node: node}, whole)
	for _, scope := range b.source.Nodes.ScopesOf(node) {
		if b.By == ByScope && b.listed(scope) {
			b.add(ByScope, rowKey{scope: scope}, whole)
		}
	}
	return nil
}

// listed reports whether a scope gets a row: all its nodes must be in the report.
func (b *builder) listed(scope futago.FacilityID) bool {
	if !b.visible(scope) {
		return false
	}
	if b.On == "" || b.On == futago.ScopeAll {
		return !repository.BuiltIn(scope)
	}
	for scope != "" && scope != b.On {
		s, _ := b.source.Nodes.Scope(scope)
		scope = s.Parent
	}
	return scope != ""
}

func (b *builder) add(by string, key rowKey, s states) {
	if by != b.By {
		return
	}
	if b.sums[key] == nil {
		b.sums[key] = &sum{}
	}
	b.sums[key].add(s, b.parts)
}

func (b *builder) addOutages(node futago.FacilityID, monitor string, down spans) {
	list, zone := b.out.Outages, b.out.From.Location()
	for _, s := range down {
		o, i := Outage{node, monitor, Period{time.UnixMilli(s.from).In(zone), time.UnixMilli(s.to).In(zone)}}, len(list)
		for i > 0 && list[i-1].To.Sub(list[i-1].From) < o.To.Sub(o.From) {
			i--
		}
		list = slices.Insert(list, i, o)[:min(len(list)+1, maxOutages)]
	}
	b.out.Outages = list
}
