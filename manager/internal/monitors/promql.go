package monitors

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/timeseries"
)

// maxQueries is how many PromQL monitors are evaluated at once.
const maxQueries = 2

// promQLChecker reports each series of the result as an item. Without thresholds, each is a
// failure, as in an alerting rule of Prometheus.
func (e *Engine) promQLChecker(c *monitoring.PromQL, in *instance) monitoring.Checker {
	return func(ctx context.Context) (r monitoring.Result) {
		var unfed bool
		elements, err := e.query(ctx, c, in.node, &unfed)
		if err != nil {
			return monitoring.Unknown(err.Error())
		}
		for _, el := range elements {
			item := monitoring.Item{Key: el.Labels}.With("value", el.Value)
			if len(in.policy.ThresholdsOf(el.Labels)) == 0 {
				item.Outcome, item.Message = monitoring.Failed, "the query matches: "+item.Values[0].String()
			} else if math.IsNaN(el.Value) || math.IsInf(el.Value, 0) {
				item.Outcome, item.Message = monitoring.NoData, fmt.Sprint("the query returned ", el.Value)
			}
			r = append(r, item)
		}
		if len(r) == 0 && unfed {
			return r.OrUnknown("the query's selectors found no samples")
		}
		if len(in.policy.ThresholdsOf("")) == 0 && len(in.policy.Select(slices.Clone(r))) == 0 {
			return monitoring.Result{{Message: "the query matches nothing"}}
		}
		return r.OrUnknown("the query returned no series")
	}
}

func (e *Engine) query(ctx context.Context, c *monitoring.PromQL, node futago.FacilityID, unfed *bool) ([]timeseries.Element, error) {
	select {
	case e.queries <- struct{}{}:
		defer func() { <-e.queries }()
	case <-ctx.Done():
		return nil, futago.Errorf(futago.CodeUnavailable, "the query timed out waiting for other PromQL monitors")
	}
	replica, err := e.env.Replica()
	if err != nil {
		return nil, err
	}
	source := timeseries.Source{DB: replica.Metrics, Nodes: e.config.Load().nodes, Unfed: unfed}
	if !c.AllNodes {
		source.Only = node
	}
	return source.Instant(ctx, c.Query, e.env.Now())
}
