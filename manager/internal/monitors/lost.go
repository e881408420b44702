package monitors

import (
	"context"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
)

// unlessLost keeps a query from being ok, or from resolving an alert, while the history drops
// samples that it reads. What it does find still counts.
func (e *Engine) unlessLost(in *instance, check monitoring.Checker) monitoring.Checker {
	c := in.policy.PromQL
	if e.o.History == nil {
		return check
	}
	var node futago.FacilityID
	if !c.AllNodes {
		node = in.node
	}
	return func(ctx context.Context) monitoring.Result {
		r := check(ctx)
		if !e.o.History.Lost("", "") || !e.readsLost(c.Query, node, map[string]bool{}) {
			return r
		}
		const message = "samples that the query reads could not be stored; see futago series top"
		if c.Record != "" { // what it has found is still recorded
			r[0].Outcome, r[0].Empty, r[0].Message = monitoring.NoData, false, message
			return r
		}
		r = slices.DeleteFunc(r, func(item monitoring.Item) bool {
			return item.Key == "" && len(item.Values) == 0 && (item.Outcome == "" || item.Empty)
		})
		if len(r) == 0 {
			return monitoring.Unknown(message)
		}
		e.mu.Lock()
		defer e.mu.Unlock()
		for _, open := range in.state.Problems() {
			if !slices.ContainsFunc(r, func(item monitoring.Item) bool { return item.Key == open.Key }) {
				r = append(r, monitoring.Item{Key: open.Key, Outcome: monitoring.NoData, Message: message})
			}
		}
		return r
	}
}

// readsLost reports whether a query reads a metric with dropped samples, or one that a rule records from those.
func (e *Engine) readsLost(query string, node futago.FacilityID, seen map[string]bool) bool {
	metrics, _ := timeseries.Metrics(query) // the check reports an invalid query
	for _, name := range metrics {
		if seen[name] {
			continue
		}
		seen[name] = true
		if e.o.History.Lost(name, node) {
			return true
		}
		for _, d := range e.config.Load().monitors {
			records := name != "" && d.Policy != nil && d.PromQL != nil && d.PromQL.Record == name
			if records && e.readsLost(d.PromQL.Query, node, seen) {
				return true
			}
		}
	}
	return false
}
