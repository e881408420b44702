package serve

import (
	"context"

	"github.com/futago/futago/internal/metric/timeseries"
)

// SeriesCensus returns the leader's count of series. It fails on the standby.
func (s Monitors) SeriesCensus(ctx context.Context) (timeseries.Census, error) {
	l := s.Term()
	if l == nil {
		return timeseries.Census{}, s.notLeading()
	}
	return l.Samples.Census(ctx)
}

// MetricHistory returns this manager's copy of the history. The leader first commits the samples that it has held back.
func (s Monitors) MetricHistory(ctx context.Context) (timeseries.Source, error) {
	if l := s.Term(); l != nil {
		l.Samples.CatchUp(ctx)
	}
	replica, err := s.Env.Replica()
	if err != nil {
		return timeseries.Source{}, err
	}
	nodes, err := replica.Repository(ctx)
	return timeseries.Source{DB: replica.Metrics, Nodes: nodes}, err
}
