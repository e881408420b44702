package manager

import (
	"context"

	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/manager/agents"
	"github.com/futago/futago/manager/internal/task"
)

func (m *Manager) openMetrics(r *task.Replica) *timeseries.DB {
	return timeseries.NewDB(r.Store.Samples(private.Key{}), r.Records(), m.room.setSamples)
}

// SeriesCensus returns the leader's count of series. It fails on the standby.
func (s service) SeriesCensus(ctx context.Context) (timeseries.Census, error) {
	l := s.m.leadership.Load()
	if l == nil {
		return timeseries.Census{}, s.ofLeader(agents.ErrNotLeading)
	}
	return l.Samples.Census(ctx)
}

// MetricHistory returns this manager's copy of the history.
func (s service) MetricHistory(ctx context.Context) (timeseries.Source, error) {
	ses, err := s.m.session()
	if err != nil {
		return timeseries.Source{}, err
	}
	nodes, err := ses.repository(ctx)
	return timeseries.Source{DB: ses.replica.Metrics, Nodes: nodes}, err
}
