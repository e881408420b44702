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
	metrics, err := timeseries.Metrics(c.Query)
	if err != nil || e.o.History == nil || c.Record != "" {
		return check
	}
	var node futago.FacilityID
	if !c.AllNodes {
		node = in.node
	}
	return func(ctx context.Context) monitoring.Result {
		r := check(ctx)
		if !slices.ContainsFunc(metrics, func(name string) bool { return e.o.History.Lost(name, node) }) {
			return r
		}
		const message = "samples that the query reads could not be stored; see futago series top"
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
