package monitors

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
)

// maxQueries is how many PromQL monitors are evaluated at once.
const maxQueries = 2

// slowQuery is the duration from which a monitor leaves one of those slots to the others.
const slowQuery = 250 * time.Millisecond

// promQLChecker reports each series of the result as an item. Without thresholds, each is a
// failure, as in an alerting rule of Prometheus.
func (e *Engine) promQLChecker(c *monitoring.PromQL, in *instance) monitoring.Checker {
	return func(ctx context.Context) (r monitoring.Result) {
		var unfed bool
		elements, err := e.query(ctx, c, in, &unfed)
		if err != nil {
			return monitoring.Unknown(err.Error())
		}
		for _, el := range elements {
			item := monitoring.Item{Key: el.Labels}.With(queryValue, el.Value)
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

// awaitQuery waits until a monitor may run a query, and returns the function that ends it.
func (e *Engine) awaitQuery(ctx context.Context, d *definition) (done func(), _ error) {
	for slow := d.slow.Load(); ; slow = true {
		if slow && !acquire(ctx, e.slowQueries) {
			break
		}
		started := acquire(ctx, e.queries)
		if started && (slow || !d.slow.Load()) {
			start := time.Now()
			return func() {
				d.slow.Store(time.Since(start) >= slowQuery || slow && ctx.Err() != nil)
				<-e.queries
				if slow {
					<-e.slowQueries
				}
			}, nil
		}
		if started { // it was found slow on another node meanwhile
			<-e.queries
			continue
		}
		if slow {
			<-e.slowQueries
		}
		break
	}
	return nil, futago.Errorf(futago.CodeUnavailable, "the query timed out waiting for other PromQL monitors")
}

func acquire(ctx context.Context, slots chan<- struct{}) bool {
	select {
	case slots <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

func (e *Engine) query(ctx context.Context, c *monitoring.PromQL, in *instance, unfed *bool) ([]timeseries.Element, error) {
	done, err := e.awaitQuery(ctx, in.definition)
	if err != nil {
		return nil, err
	}
	defer done()
	replica, err := e.env.Replica()
	if err != nil {
		return nil, err
	}
	source := timeseries.Source{DB: replica.Metrics, Nodes: e.config.Load().nodes, Unfed: unfed, OwnLabels: c.OwnLabels}
	if !c.AllNodes {
		source.Only = in.node
	}
	return source.Instant(ctx, c.Query, e.env.Now())
}
