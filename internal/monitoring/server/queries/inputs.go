package queries

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/gap"
	"github.com/futago/futago/internal/replica/samples"
)

// step is a monitor's query, or one that computes what that reads.
type step struct {
	monitor string
	query   *monitoring.PromQL
	// node is the only one that it reads, or "".
	node    futago.FacilityID
	metrics []string
	// reach is how long one of its samples affects the monitor's result.
	reach time.Duration
}

func newStep(monitor string, query *monitoring.PromQL, node futago.FacilityID) step {
	if query.AllNodes {
		node = ""
	}
	return step{monitor: monitor, query: query, node: node}
}

func (q *query) own() step { return newStep(q.Policy.Name, q.Query, q.Node) }

// steps returns a query, and then those of the monitors that compute what it reads.
func (r *Runner) steps(first step) []step {
	steps := []step{first}
	seen := map[string]bool{first.monitor: true}
	for i := 0; i < len(steps); i++ {
		metrics, reach, _ := timeseries.Reads(steps[i].query.Query) // its check reports an invalid query
		steps[i].metrics = metrics
		steps[i].reach += reach
		for p := range r.o.Policies {
			if p.PromQL == nil || seen[p.Name] || !slices.ContainsFunc(metrics, func(name string) bool { return computes(p, name) }) {
				continue
			}
			next := newStep(p.Name, p.PromQL, steps[i].node)
			next.reach = steps[i].reach
			seen[p.Name] = true
			steps = append(steps, next)
		}
	}
	return steps
}

// computes reports whether a PromQL monitor stores a metric. An empty name stands for any.
func computes(p *monitoring.Policy, metric string) bool {
	switch {
	case p.PromQL.Alerting():
		return false
	case metric == "":
		return true
	case p.PromQL.Record != "":
		return metric == p.PromQL.Record
	}
	return metric == timeseries.Name(samples.Identity{Type: p.Kind.Name, Metric: monitoring.QueryValue})
}

// inputs lists the sources of the series that some steps select, except for what they compute themselves.
func (r *Runner) inputs(ctx context.Context, steps ...step) (inputs []gap.Input, _ error) {
	computed := map[string]bool{}
	for _, s := range steps[1:] {
		computed[s.monitor] = true
	}
	seen := map[gap.Input]bool{}
	visit := func(s *samples.Series, job, instance string) {
		in := gap.Input{Monitor: s.Monitor, Node: s.Node, Job: job, Instance: instance, Report: gap.IsReport(s.Name)}
		if !seen[in] && !computed[s.Monitor] {
			seen[in] = true
			inputs = append(inputs, in)
		}
	}
	for _, s := range steps {
		source, err := r.source(s)
		if err != nil {
			return nil, err
		}
		if err := source.EachInput(ctx, s.query.Query, visit); err != nil {
			return nil, err
		}
	}
	return inputs, nil
}
