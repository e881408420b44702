package monitors

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/samples"
)

const (
	lostMessage = "samples that the query reads could not be stored; see futago series top"
	// queryValue is the metric of each item of a PromQL monitor.
	queryValue = "value"
)

// unlessLost turns whatever a query computes from samples that could not be stored into no data,
// unless it already shows a problem. None of it is stored.
func (e *Engine) unlessLost(in *instance, check monitoring.Checker) monitoring.Checker {
	c := in.policy.PromQL
	if e.o.History == nil {
		return check
	}
	return func(ctx context.Context) monitoring.Result {
		r := check(ctx)
		failed := len(r) == 1 && r[0].Key == "" && r[0].Outcome == monitoring.NoData && !r[0].Empty
		if failed {
			return r
		}
		lost, err := e.readsLost(ctx, c, in.node)
		switch {
		case err != nil:
			return monitoring.Unknown(err.Error())
		case !lost:
			return r
		case c.Record != "": // the empty set ends its series
			return monitoring.Result{{Outcome: monitoring.NoData, Message: lostMessage, Samples: &monitoring.Samples{}}}
		}
		return e.onlyProblems(in, r)
	}
}

// onlyProblems keeps the items of a partial result that are at least as bad as their open alerts,
// and has no data for all others.
func (e *Engine) onlyProblems(in *instance, r monitoring.Result) (kept monitoring.Result) {
	open := map[string]alert.Priority{}
	e.mu.Lock()
	for _, v := range in.state.Problems() {
		open[v.Key] = v.Priority
	}
	e.mu.Unlock()
	for _, item := range in.policy.Select(r) {
		if !in.showsProblem(item, open[item.Key]) {
			continue
		}
		item.Incomplete = []string{queryValue}
		kept = append(kept, item)
		delete(open, item.Key)
	}
	if len(kept) == 0 {
		return monitoring.Unknown(lostMessage)
	}
	if !slices.ContainsFunc(kept, func(item monitoring.Item) bool { return item.Key == "" }) {
		open[""] = alert.Unknown // it stands for the series that the result lacks
	}
	for key := range open {
		kept = append(kept, monitoring.Item{Key: key, Outcome: monitoring.NoData, Message: lostMessage})
	}
	return kept
}

// partial reports whether the values of an item were computed without some of their samples.
func (in *instance) partial(item monitoring.Item) bool {
	return in.policy.PromQL != nil && len(item.Incomplete) > 0
}

// readsLost reports whether a query on a node lacks dropped samples.
func (e *Engine) readsLost(ctx context.Context, c *monitoring.PromQL, node futago.FacilityID) (bool, error) {
	last, err := e.o.History.LastLoss(ctx, "", "")
	if err != nil || last.IsZero() {
		return false, err
	}
	s := lossSearch{e.o.History, e.config.Load(), map[*monitoring.PromQL]searched{}}
	until, err := s.partialUntil(ctx, c, node)
	return e.env.Now().Before(until), err
}

// lossSearch follows a query through the monitors that compute what it reads.
type lossSearch struct {
	history monitoring.History
	config  *config
	known   map[*monitoring.PromQL]searched
}

// searched is a query's result of partialUntil, which is zero while it is being searched.
type searched struct {
	node  futago.FacilityID
	until time.Time
}

// partialUntil returns when the last lost sample leaves the range that a query reads, or the zero time.
func (s lossSearch) partialUntil(ctx context.Context, c *monitoring.PromQL, node futago.FacilityID) (time.Time, error) {
	if c.AllNodes {
		node = ""
	}
	before, seen := s.known[c]
	if seen && (before.node == node || before.node == "") {
		return before.until, nil
	}
	s.known[c] = searched{node: node}
	metrics, reach, _ := timeseries.Reads(c.Query) // its check reports an invalid query
	var last time.Time
	for _, name := range metrics {
		at, err := s.lastGap(ctx, name, node)
		if err != nil {
			return time.Time{}, err
		}
		if at.After(last) {
			last = at
		}
	}
	if !last.IsZero() {
		last = last.Add(reach)
	}
	s.known[c] = searched{node, last}
	return last, nil
}

// lastGap returns until when a metric lacks samples: because they were dropped, or because
// the monitor that computes them had no data.
func (s lossSearch) lastGap(ctx context.Context, metric string, node futago.FacilityID) (time.Time, error) {
	last, err := s.history.LastLoss(ctx, metric, node)
	if err != nil {
		return last, err
	}
	for _, d := range s.config.monitors {
		if d.Policy == nil || d.PromQL == nil || !computes(d.Policy, metric) {
			continue
		}
		until, err := s.partialUntil(ctx, d.PromQL, node)
		if err != nil {
			return last, err
		}
		if until.After(last) {
			last = until
		}
	}
	return last, nil
}

// computes reports whether a PromQL monitor stores a metric. An empty name stands for any.
func computes(p *monitoring.Policy, metric string) bool {
	if p.PromQL.Record != "" {
		return metric == "" || metric == p.PromQL.Record
	}
	return !p.PromQL.Alerting() && (metric == "" || metric == timeseries.Name(samples.Identity{Type: p.Kind.Name, Metric: queryValue}))
}

// showsProblem reports whether an item is pending, or a problem that does not lower its open alert.
func (in *instance) showsProblem(item monitoring.Item, open alert.Priority) bool {
	shows := func(v monitoring.Verdict) bool {
		return v.Priority == alert.Critical || v.Priority == alert.Warning && open != alert.Critical
	}
	return item.Outcome == monitoring.Pending || slices.ContainsFunc(in.policy.Judge(monitoring.Result{item}), shows)
}
