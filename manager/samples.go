package manager

import (
	"context"

	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/manager/internal/history"
	"github.com/futago/futago/manager/internal/task"
)

func (m *Manager) openMetrics(r *task.Replica) *timeseries.DB {
	return timeseries.NewDB(r.Store.Samples(private.Key{}), r.Records(), m.room.setSamples)
}

func (m *Manager) compactor(r *history.Recorder) history.Compactor {
	return history.Compactor{Env: m.taskEnv(), Recorder: r, Forwarded: destination.Forwarded, Free: func() (uint64, error) { return freeBytes(m.dir.Path()) }}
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
