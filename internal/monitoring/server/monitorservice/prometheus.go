package monitorservice

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/term"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/internal/task"
)

// prometheusReceiver serves one request of remote write or of Alertmanager's API, on the leader.
type prometheusReceiver struct {
	*term.Term
	env   task.Env
	nodes *node.Index
}

func (s Service) PrometheusReceiver() (promalert.Receiver, error) {
	env, l := s.Env, s.Term()
	replica, err := env.Replica()
	switch {
	case err != nil:
		return nil, err
	case l == nil:
		return nil, s.NotLeading()
	}
	return prometheusReceiver{l, env, replica.Machine.Index()}, nil
}

func (p prometheusReceiver) Write(ctx context.Context, sender string, series exposition.Packed) error {
	p.Senders.Heard(sender, true)
	return p.Samples.WriteSeries(ctx, monitoring.SeriesSet{
		Series: series, Owner: samples.SenderPrefix + sender,
		NodeOf: func(labels exposition.Labels) futago.FacilityID { return promalert.Registered(p.nodes, labels) },
	})
}

// DeleteSeries has the recorder forget series and delete their rows.
func (p prometheusReceiver) DeleteSeries(ctx context.Context, ids []uint32) error {
	return p.Samples.Delete(ctx, ids)
}

func (p prometheusReceiver) Post(ctx context.Context, sender string, list []promalert.Posted) error {
	p.Senders.Heard(sender, false)
	refused := p.Alerts.RefusedPosts.Load()
	for part := range slices.Chunk(list, alert.MaxSignals) {
		signals := make([]alert.Signal, len(part))
		for i := range part {
			signals[i] = part[i].Signal(p.nodes, p.env.Now())
			signals[i].Sender = sender
		}
		if err := p.Alerts.Submit(ctx, alert.Input{Signals: signals}); err != nil {
			return futago.Errorf(futago.CodeUnavailable, "the alerts may not have been committed").WithAction("retry").Wrap(err)
		}
	}
	if p.Alerts.RefusedPosts.Load() != refused {
		return futago.Errorf(futago.CodeUnavailable, "the limit of open alerts is reached, so new ones are dropped").WithAction("see futago alert")
	}
	return nil
}
