package monitors

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/samples"
)

// awaitingSenders divides the alerts whose series have left a query's result. It returns an item for
// each that may come from a sender whose samples are not current, and the others as they are.
func (e *Engine) awaitingSenders(ctx context.Context, in *instance, gone []monitoring.Verdict) (kept monitoring.Result, rest []monitoring.Verdict, _ error) {
	if len(gone) == 0 || e.o.Senders == nil || e.o.Senders.AllCurrent() {
		return nil, gone, nil
	}
	lacking, err := e.lackingSenders(ctx, in)
	if err != nil {
		return nil, nil, err
	}
	for _, v := range gone {
		node := registeredInKey(e.config.Load().nodes, v.Key)
		sender, known := lacking[feed{node, v.Labels[exposition.Job]}]
		if !known { // the rule has set that label
			sender = lacking[feed{node: node}]
		}
		switch {
		case sender == "" || v.Priority == alert.Unknown:
			rest = append(rest, v)
		case e.o.Senders.Standing(sender).Outcome == peer.Works:
			kept = append(kept, awaitingSample(v))
		default:
			kept = append(kept, monitoring.Item{Key: v.Key, Outcome: monitoring.NoData}.Saying(alertfact.SenderLost.New(sender)))
		}
	}
	return kept, rest, nil
}

// feed is the series of a node and a job. An empty field stands for any.
type feed struct {
	node futago.FacilityID
	job  string
}

// lackingSenders has each feed that a query reads, with one of its senders that is not current, or "".
func (e *Engine) lackingSenders(ctx context.Context, in *instance) (map[feed]string, error) {
	lacking := map[feed]string{}
	err := e.eachInput(ctx, in, func(s *samples.Series, job, _ string) {
		sender, sent := strings.CutPrefix(s.Monitor, samples.SenderPrefix)
		if !sent || e.o.Senders.Standing(sender).Current() {
			sender = ""
		}
		for _, f := range [...]feed{{s.Node, job}, {node: s.Node}, {job: job}, {}} {
			lacking[f] = cmp.Or(lacking[f], sender)
		}
	})
	return lacking, err
}

// sourceOf returns the series that a monitor's query can read.
func (e *Engine) sourceOf(in *instance) (timeseries.Source, error) {
	replica, err := e.env.Replica()
	if err != nil {
		return timeseries.Source{}, err
	}
	source := timeseries.Source{DB: replica.Metrics, Nodes: e.config.Load().nodes}
	if !in.policy.PromQL.AllNodes {
		source.Only = in.node
	}
	return source, nil
}

// eachInput visits the series that a monitor's query selects, also through recording rules.
func (e *Engine) eachInput(ctx context.Context, in *instance, visit func(_ *samples.Series, job, instance string)) error {
	source, err := e.sourceOf(in)
	if err != nil {
		return err
	}
	for _, query := range e.config.Load().inputsOf(in.policy.PromQL) {
		source.OwnLabels = query.OwnLabels
		if err := source.EachInput(ctx, query.Query, visit); err != nil {
			return err
		}
	}
	return nil
}

// inputsOf returns a query, and those of the monitors that compute what it reads.
func (c *config) inputsOf(query *monitoring.PromQL) []*monitoring.PromQL {
	queries := []*monitoring.PromQL{query}
	for i := 0; i < len(queries); i++ {
		metrics, _, _ := timeseries.Reads(queries[i].Query) // its check reports an invalid query
		for _, d := range c.monitors {
			if d.Policy == nil || d.PromQL == nil || slices.Contains(queries, d.PromQL) {
				continue
			}
			if slices.ContainsFunc(metrics, func(name string) bool { return computes(d.Policy, name) }) {
				queries = append(queries, d.PromQL)
			}
		}
	}
	return queries
}
