// Package queries runs PromQL monitors and rules on the leader. It collects the gaps in their
// samples, and package gap decides what those do to a result.
package queries

import (
	"context"
	"fmt"
	"iter"
	"math"
	"slices"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/cluster/server/outages"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/gap"
	"github.com/futago/futago/internal/monitoring/server/senders"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// Options connect a runner to the monitors of its term.
type Options struct {
	Env     task.Env
	Outages *outages.Watch
	// History and Senders may be nil.
	History monitoring.History
	Senders *senders.Watch
	// Nodes and Policies return the current configuration.
	Nodes    func() *node.Index
	Policies iter.Seq[*monitoring.Policy]
	// Feeds lists the running scrapes, and the queries that store their results.
	Feeds func() []Feed
}

// Runner belongs to one leadership term. Its methods are safe for concurrent use.
type Runner struct {
	o     Options
	slots slots
	round round
}

// New creates the runner of a term.
func New(o Options) *Runner { return &Runner{o: o, slots: newSlots()} }

// Monitor is a PromQL monitor on one node.
type Monitor struct {
	// ID names its stored state.
	ID     string
	Node   futago.FacilityID
	Policy *monitoring.Policy
	// Query is that of the policy, with the node's variables filled in.
	Query *monitoring.PromQL
	// OnOtherNodes says that each of its alerts belongs to the node of its series.
	OnOtherNodes bool
	// Inherited says that an earlier leader ran it.
	Inherited bool
	// Slow is shared by all nodes of the monitor.
	Slow *atomic.Bool

	// Open returns its open alerts.
	Open func() []monitoring.Verdict
	// Remove ends one of them as removed.
	Remove func(key string, why *futago.Fact)
	// Store queues documents for the log.
	Store func([]record.Doc)
}

// query is a monitor with what it remembers from one evaluation to the next.
type query struct {
	Monitor
	*Runner
	began, evaluated time.Time
	// raised has the time of each open alert, by key.
	raised map[string]time.Time
	// troubled has the sources that have failed or just returned, while an alert is ending.
	troubled map[gap.Source]gap.Gap
}

// Checker returns the check of a monitor.
func (r *Runner) Checker(m Monitor) monitoring.Checker {
	q := &query{Monitor: m, Runner: r}
	if !m.Inherited {
		q.began = time.Now()
	}
	evaluate := monitoring.Checker(q.values)
	if m.Query.Record != "" || m.Query.Alerting() {
		evaluate = q.rule()
	}
	return func(ctx context.Context) monitoring.Result {
		result, err := q.judge(ctx, evaluate(ctx))
		if err != nil {
			return monitoring.Unknown(err.Error())
		}
		return result
	}
}

// values reports each series of the result as an item. Without thresholds, each is a
// failure, as in an alerting rule of Prometheus.
func (q *query) values(ctx context.Context) (r monitoring.Result) {
	var unfed bool
	elements, err := q.run(ctx, &unfed)
	if err != nil {
		return monitoring.Unknown(err.Error())
	}
	for _, el := range elements {
		item := monitoring.Item{Key: el.Labels}.With(monitoring.QueryValue, el.Value)
		if len(q.Policy.ThresholdsOf(el.Labels)) == 0 {
			item.Outcome, item.Message = monitoring.Failed, "the query matches: "+item.Values[0].String()
		} else if math.IsNaN(el.Value) || math.IsInf(el.Value, 0) {
			item.Outcome, item.Message = monitoring.NoData, fmt.Sprint("the query returned ", el.Value)
		}
		r = append(r, item)
	}
	if len(r) == 0 && unfed {
		return r.OrUnknown("the query's selectors found no samples")
	}
	if len(q.Policy.ThresholdsOf("")) == 0 && len(q.Policy.Select(slices.Clone(r))) == 0 { //nolint:contextcheck // it has its own time limit
		return monitoring.Result{{Message: "the query matches nothing"}}
	}
	return r.OrUnknown("the query returned no series")
}

func (q *query) run(ctx context.Context, unfed *bool) ([]timeseries.Element, error) {
	done, err := q.slots.await(ctx, q.Slow)
	if err != nil {
		return nil, err
	}
	defer done()
	if q.o.History != nil {
		q.o.History.CatchUp(ctx)
	}
	source, err := q.source(q.own())
	if err != nil {
		return nil, err
	}
	source.Unfed = unfed
	return source.Instant(ctx, q.Query.Query, q.o.Env.Now())
}

// source returns the series that a query can read.
func (r *Runner) source(s step) (timeseries.Source, error) {
	replica, err := r.o.Env.Replica()
	if err != nil {
		return timeseries.Source{}, err
	}
	return timeseries.Source{DB: replica.Metrics, Nodes: r.o.Nodes(), Only: s.node, OwnLabels: s.query.OwnLabels}, nil
}
