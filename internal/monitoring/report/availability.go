package report

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/internal/resource/retention"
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
	// storeDelay covers an ordinary check, and the commit of its result, even if the reader could not bring that forward.
	storeDelay = 5*time.Second + monitoring.SharedInterval
)

// Query selects what an availability report covers.
type Query struct {
	By      string            `query:"by" enum:"scope,node,monitor,check" default:"node" doc:"What a row stands for. A check is one monitor on one node."`
	On      futago.FacilityID `query:"on" maxLength:"64" doc:"Only this node or scope."`
	Monitor string            `query:"monitor" maxLength:"64" doc:"Only this monitor."`
	// Confirmed counts failures as up unless there are as many in a row as the monitor's confirm. It is for status pages.
	Confirmed bool
	// PastMembers counts each node for the time in which it was in the scope On.
	PastMembers bool
	// Until, if set, is the present in a period that goes beyond it.
	Until time.Time
	// Also are further nodes and scopes besides On. It is for the console.
	Also []futago.FacilityID
	// AlsoMonitors are further monitors besides Monitor. It is for the console.
	AlsoMonitors []string
}

// monitors returns those to which the query is limited, if any.
func (q *Query) monitors() []string {
	if q.Monitor == "" {
		return nil
	}
	return append([]string{q.Monitor}, q.AlsoMonitors...)
}

// onlyNodes returns the places if they are a few nodes, and no scope is among them.
func (q *Query) onlyNodes(x *node.Index) []futago.FacilityID {
	places := q.places()
	isOther := func(id futago.FacilityID) bool {
		_, isNode := x.Node(id)
		return !isNode
	}
	if len(places) > maxSelected || slices.ContainsFunc(places, isOther) {
		return nil
	}
	return distinct(places)
}

// distinct sorts a list in place, and leaves out its repetitions.
func distinct[T cmp.Ordered](list []T) []T {
	slices.Sort(list)
	return slices.Compact(list)
}

// places returns the nodes and scopes to which the query is limited, if any.
func (q *Query) places() []futago.FacilityID {
	if q.On == "" {
		return nil
	}
	return append([]futago.FacilityID{q.On}, q.Also...)
}

// Availability is the report of a period.
type Availability struct {
	Period
	By        string       `json:"by"`
	Total     Row          `json:"total" doc:"The mean of all nodes."`
	Rows      []Row        `json:"rows" doc:"The longest downtime first."`
	Outages   []Outage     `json:"outages" doc:"The 100 longest."`
	LeftOut   LeftOut      `json:"left_out,omitzero" doc:"Today's nodes and checks that had no result yet at the end of the period."`
	Estimated bool         `json:"estimated,omitempty" doc:"Some samples have expired. Hourly summaries say how many checks failed, but not when within the hour."`
	Gap       *futago.Fact `json:"gap,omitzero" doc:"Says that the period begins before its history is complete."`
}

// LeftOut counts what is in no figure of a report.
type LeftOut struct {
	Nodes  int `json:"nodes"`
	Checks int `json:"checks"`
}

// Outage is a time in which a node's checks failed, at least partly outside maintenance.
type Outage struct {
	Node     futago.FacilityID `json:"node"`
	Monitors []string          `json:"monitors"`
	Period
	Down float64 `json:"down_seconds" doc:"Without maintenance and time without data."`
}

// builder reads one node after another.
type builder struct {
	Query
	source timeseries.Source
	past   *past
	absent map[futago.FacilityID]spans // for PastMembers
	// whole reads the samples of the period, start those at its beginning, and recent those after the stored days.
	whole, start, recent sampleReader

	parts []span
	sums  map[rowKey]*sum
	keys  []rowKey      // of sums
	paced []pacedStates // reused for each node
	total sum
	out   Availability
}

// Available computes the availability of the nodes that a source can see.
func Available(ctx context.Context, source timeseries.Source, p Period, q Query) (Availability, error) {
	ctx, cancel := context.WithTimeout(ctx, timeLimit)
	defer cancel()
	q.By = cmp.Or(q.By, ByNode)
	if !slices.Contains([]string{ByScope, ByNode, ByMonitor, ByCheck}, q.By) {
		return Availability{}, invalidf("by: %q is not scope, node, monitor or check", q.By)
	}
	b := builder{Query: q, source: source, parts: []span{p.span()}, sums: map[rowKey]*sum{}, out: Availability{Period: p, By: q.By, Rows: []Row{}, Outages: []Outage{}}}
	for i := range p.Slices() {
		b.parts = append(b.parts, p.Slice(i).span())
	}
	if len(q.Also) > 0 { // a mistake in one name would otherwise leave it out unnoticed
		if err := source.CheckFacility(q.places()...); err != nil {
			return Availability{}, err
		}
	}
	if err := b.read(ctx); err != nil {
		return Availability{}, explainTimeout(ctx, err)
	}
	horizons, err := retention.ReadHorizons(ctx, source.DB.Records)
	if err != nil {
		return Availability{}, err
	}
	b.out.Gap = horizons.Gap(p.From, retention.Summaries)
	b.out.Total = b.total.row(rowKey{}, b.parts[0])
	b.out.Rows = slices.Grow(b.out.Rows, len(b.sums))
	for _, key := range b.keys {
		b.out.Rows = append(b.out.Rows, b.sums[key].row(key, b.parts[0]))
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

// load reads the past, and returns the report's nodes and series. For some monitors or nodes, it reads only what belongs to those.
func (b *builder) load(ctx context.Context) (within timeseries.Source, series []samples.Series, err error) {
	r := b.source.DB.Records
	within = b.source.Within(b.places()...)
	var today objects
	if !b.PastMembers {
		if series, err = b.selectSeries(ctx, within); err != nil {
			return within, nil, err
		}
	}
	if isOfFew := b.Monitor != "" || b.onlyNodes(within.Nodes) != nil; isOfFew && !b.PastMembers {
		today, err = objectsOf(ctx, r, within.Nodes, b.Query, series)
	} else {
		today, err = allObjects(ctx, r)
	}
	if err == nil {
		b.past, err = loadPast(ctx, r, b.parts[0], today)
	}
	if err == nil && b.PastMembers {
		within = b.withFormerMembers(within)
		series, err = b.selectSeries(ctx, within)
	}
	return within, series, err
}

func (b *builder) read(ctx context.Context) error {
	period := b.parts[0]
	within, series, err := b.load(ctx)
	if err != nil {
		return err
	}
	nodes := b.configured(within)
	for _, s := range series {
		if s.Day < period.from/timeseries.Day-2 && !nodes[s.Node].has(s.Monitor) {
			if _, known := b.past.removal(b.source.Nodes, s.Node, s.Monitor); !known {
				continue // it ended before the period
			}
		}
		if all := nodes[s.Node]; all.has(s.Monitor) {
			all[all.index(s.Monitor)].series = s.ID
		} else {
			nodes[s.Node] = append(all, check{monitor: s.Monitor, series: s.ID})
		}
	}
	if len(nodes) == 0 {
		return b.checkNames()
	}
	settled, err := readSettlement(ctx, b.source.DB.Records)
	b.whole = sampleReader{source: within, past: b.past, series: series, period: period}
	b.start, b.recent = b.whole, b.whole
	b.start.period.to = period.from
	b.recent.period.from = min(max(settled.Through, period.from), period.to)
	unstored := b.recent.period.to - b.recent.period.from
	if err == nil && unstored > 0 && unstored <= 2*timeseries.Day {
		err = b.recent.readAll(ctx)
	}
	var byShard [shards][]futago.FacilityID
	for node := range nodes {
		byShard[shardOf(node)] = append(byShard[shardOf(node)], node)
	}
	for shard := 0; err == nil && shard < shards; shard++ {
		err = b.addShard(ctx, shard, byShard[shard], nodes)
	}
	return err
}

func (b *builder) addShard(ctx context.Context, shard int, members []futago.FacilityID, nodes map[futago.FacilityID]checks) error {
	stored := map[uint32]*outcome{}
	for _, node := range members {
		for _, c := range nodes[node] {
			stored[c.series] = new(outcome)
		}
	}
	if err := readDays(ctx, b.source.DB.Records, shard, stored, span{b.whole.period.from, b.recent.period.from}); err != nil {
		return err
	}
	for _, node := range members {
		if err := cmp.Or(ctx.Err(), b.addNode(ctx, stored, node, nodes[node])); err != nil {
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

// checks are those of one node.
type checks []check

func (list checks) index(monitor string) int {
	return slices.IndexFunc(list, func(c check) bool { return c.monitor == monitor })
}

func (list checks) has(monitor string) bool { return list.index(monitor) >= 0 }

type check struct {
	monitor    string
	series     uint32 // 0 if it has no samples
	configured bool
}

// configured returns what should have results, so that a check that fell silent shows as no data.
func (b *builder) configured(within timeseries.Source) map[futago.FacilityID]checks {
	nodes := map[futago.FacilityID]checks{}
	few, named := b.onlyNodes(within.Nodes), b.monitors()
	candidates := few
	if few == nil && named == nil {
		candidates = within.Nodes.Nodes(futago.ScopeAll)
	}
	for _, id := range candidates {
		if named == nil && within.Visible(id) {
			nodes[id] = make(checks, 0, min(len(b.past.monitors), 4))
		}
	}
	membersOf := within.Nodes.Members
	if few != nil {
		membersOf = membersAmong(within.Nodes, few)
	}
	for i := range b.past.monitors {
		m := &b.past.monitors[i]
		if !slices.Contains(named, m.Name) && (named != nil || m.Disabled) {
			continue
		}
		if b.past.monitorNode(within.Nodes, m.Name) != "" {
			continue // only its results say which nodes it checks
		}
		policy := monitoring.NewPolicy(m)
		for _, n := range membersOf(m.On) {
			if n.Unmanaged || !within.Visible(n.ID) {
				continue
			}
			_, enabled := policy.ForNode(within.Nodes, n.ID)
			if !enabled {
				continue
			}
			nodes[n.ID] = append(nodes[n.ID], check{monitor: m.Name, configured: true})
		}
	}
	return nodes
}

// membersAmong returns a [node.Index.Members] that knows only some nodes.
func membersAmong(x *node.Index, nodes []futago.FacilityID) func(futago.FacilityID) []*futago.Node {
	members := map[futago.FacilityID][]*futago.Node{}
	for _, id := range nodes {
		for _, place := range x.Places(id) {
			members[place] = append(members[place], x.Members(id)...)
		}
	}
	return func(place futago.FacilityID) []*futago.Node { return members[place] }
}

// complete extends a check's stored outcome to the end of the period. It returns the time from the
// check's first result to the end of its last.
func (b *builder) complete(ctx context.Context, o *outcome, node futago.FacilityID, c check) (active span, _ error) {
	rest := &b.recent
	if o.omitted {
		*o, rest = outcome{}, &b.whole
	}
	if rest.all != nil {
		o.extend(rest.all[c.series])
	} else if rest.period.from < rest.period.to {
		later, _, err := rest.read(ctx, node, c)
		if err != nil {
			return active, err
		}
		o.extend(&later)
	}
	active.from = math.MaxInt64
	for _, list := range [...]spans{o.up, o.down} {
		if len(list) > 0 {
			active = span{min(active.from, list[0].from), max(active.to, list[len(list)-1].to)}
		}
	}
	if active.from == b.start.period.from {
		return active, nil
	}
	earlier, err := b.start.hasEarlier(ctx, node, c)
	if earlier { // the period begins with a gap
		active.from = b.start.period.from
	}
	return active, err
}

// readCheck returns no monitored time for a check that did not exist in the period.
func (b *builder) readCheck(ctx context.Context, o *outcome, node futago.FacilityID, c check) (s pacedStates, _ error) {
	if c.series == 0 {
		return s, nil
	}
	active, err := b.complete(ctx, o, node, c)
	if err != nil {
		return s, err
	}
	if b.Confirmed {
		confirmed := o.down.without(o.brief)
		if len(o.up) > 0 { // a check that has never succeeded was not up
			o.up = union(o.up, o.down.without(confirmed))
		}
		o.down = confirmed
	}
	period := b.parts[0]
	end, lastResult := period.to, active.to
	if c.configured {
		active.to = end
	} else if removed, known := b.past.removal(b.source.Nodes, node, c.monitor); known {
		end = removed
	} else if len(o.up)+len(o.down) == 0 {
		return s, nil
	} else if b.past.monitorNode(b.source.Nodes, c.monitor) != "" {
		end = min(end, active.to) // the target may have left its list
	}
	if !b.Until.IsZero() {
		end = min(end, b.Until.UnixMilli())
	}
	if isUnderWay(span{lastResult, end}) {
		o.prolong(span{lastResult, end})
	}
	s.monitored = s.monitored.add(span{active.from, end}.within(period))
	s.monitored = s.monitored.without(o.closed.without(o.up).without(o.down))
	s.monitored = s.monitored.without(b.past.paces[c.monitor].paused(node))
	s.monitored = s.monitored.without(b.absent[node])
	outside := spans{period}.without(s.monitored)
	s.maintenance = o.maintenance.without(outside)
	failed := o.down.without(outside)
	s.up, s.down = o.up.without(outside).without(s.maintenance), failed.without(s.maintenance)
	s.outages = slices.DeleteFunc(failed.joined(o.up, outside), func(outage span) bool { return s.down.length(outage) == 0 })
	s.every, _ = b.past.paces[c.monitor].on(node).at(period.to - 1)
	s.monitor, s.active, b.out.Estimated = c.monitor, active, b.out.Estimated || o.estimated
	return s, nil
}

// isUnderWay reports whether the time since a result ran out reaches the present, and is so short that the
// next one may not be stored yet. The last one stands for that time, as it will once the next has arrived.
func isUnderWay(gap span) bool {
	length := time.Duration(gap.to-gap.from) * time.Millisecond
	return length > 0 && length <= storeDelay && time.Since(time.UnixMilli(gap.to)).Abs() <= storeDelay
}

// prolong lets the result that ends where a gap begins stand for that gap.
func (o *outcome) prolong(gap span) {
	for _, list := range [...]*spans{&o.up, &o.down} {
		last := len(*list) - 1
		if last >= 0 && (*list)[last].to == gap.from {
			*list = list.add(gap)
		}
	}
}

func (b *builder) addNode(ctx context.Context, stored map[uint32]*outcome, node futago.FacilityID, all checks) error {
	paced := b.paced[:0]
	var agent pacedStates
	for _, c := range all {
		switch s, err := b.readCheck(ctx, stored[c.series], node, c); {
		case err != nil:
			return err
		case c.monitor == monitoring.AgentConnection:
			agent = s
		case len(s.monitored) > 0:
			paced = append(paced, s)
			b.add(ByMonitor, rowKey{monitor: c.monitor}, s.states)
			b.add(ByCheck, rowKey{node: node, monitor: c.monitor}, s.states)
		case c.configured:
			b.out.LeftOut.Checks++
		}
	}
	b.paced = paced
	if len(paced) == 0 {
		if _, exists := b.source.Nodes.Node(node); exists {
			b.out.LeftOut.Nodes++
		}
		return nil
	}
	whole := nodeStates(paced)
	if len(agent.down) > 0 {
		whole = whileUnanswered(agent.states, whole)
		paced = append(paced, agent)
	}
	b.addOutages(node, whole, paced)
	b.total.add(whole, b.parts)
	b.add(ByNode, rowKey{node: node}, whole)
	if b.By != ByScope {
		return nil
	}
	for _, scope := range b.source.Nodes.ScopesOf(node) {
		if b.listed(scope) {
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
	places := b.places()
	if places == nil || slices.Contains(places, futago.ScopeAll) {
		return !node.BuiltIn(scope)
	}
	for scope != "" && !slices.Contains(places, scope) {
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
		b.sums[key], b.keys = &sum{}, append(b.keys, key)
	}
	b.sums[key].add(s, b.parts)
}

func (b *builder) addOutages(node futago.FacilityID, whole states, checks []pacedStates) {
	list, zone := b.out.Outages, b.out.From.Location()
	for _, s := range whole.outages {
		o, i := Outage{Node: node, Period: Period{time.UnixMilli(s.from).In(zone), time.UnixMilli(s.to).In(zone)}, Down: float64(whole.down.length(s)) / 1e3}, len(list)
		for i > 0 && cmp.Or(cmp.Compare(list[i-1].Down, o.Down), cmp.Compare(node, list[i-1].Node)) < 0 {
			i--
		}
		if i == maxOutages {
			continue
		}
		for _, c := range checks {
			if c.down.length(s) > 0 {
				o.Monitors = append(o.Monitors, c.monitor)
			}
		}
		slices.Sort(o.Monitors)
		list = slices.Insert(list, i, o)[:min(len(list)+1, maxOutages)]
	}
	b.out.Outages = list
}
