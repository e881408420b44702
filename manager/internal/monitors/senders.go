package monitors

import (
	"context"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/host/peer"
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
		sender := lacking[registeredInKey(e.config.Load().nodes, v.Key)]
		switch {
		case sender == "" || v.Priority == alert.Unknown:
			rest = append(rest, v)
		case e.o.Senders.Standing(sender).Outcome == peer.Works:
			kept = append(kept, monitoring.Item{Key: v.Key, Outcome: monitoring.Pending, Message: "waiting for the next sample"})
		default:
			kept = append(kept, monitoring.Item{Key: v.Key, Outcome: monitoring.NoData}.Saying(alertfact.SenderLost.New(sender)))
		}
	}
	return kept, rest, nil
}

// lackingSenders returns, by node, a sender that is not current and has series that a query reads.
// The empty ID stands for any node.
func (e *Engine) lackingSenders(ctx context.Context, in *instance) (map[futago.FacilityID]string, error) {
	replica, err := e.env.Replica()
	if err != nil {
		return nil, err
	}
	var filter samples.Filter
	if !in.policy.PromQL.AllNodes {
		filter.Node = in.node
	}
	lacking := map[futago.FacilityID]string{}
	for _, filter.Name = range e.config.Load().inputsOf(in.policy.PromQL) {
		err := replica.Metrics.Series(ctx, filter, func(s samples.Series) error {
			sender, sent := strings.CutPrefix(s.Monitor, samples.SenderPrefix)
			if sent && !e.o.Senders.Standing(sender).Current() {
				lacking[s.Node] = sender
				lacking[""] = sender
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return lacking, nil
}

// inputsOf returns the metrics that a query reads, also through the monitors that compute them.
func (c *config) inputsOf(query *monitoring.PromQL) []string {
	metrics, _, _ := timeseries.Reads(query.Query) // its check reports an invalid query
	for i := 0; i < len(metrics); i++ {
		for _, d := range c.monitors {
			if d.Policy == nil || d.PromQL == nil || !computes(d.Policy, metrics[i]) {
				continue
			}
			further, _, _ := timeseries.Reads(d.PromQL.Query)
			for _, name := range further {
				if !slices.Contains(metrics, name) {
					metrics = append(metrics, name)
				}
			}
		}
	}
	return metrics
}
