package manager

import (
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/manager/internal/task"
)

func (m *Manager) openMetrics(r *task.Replica) *timeseries.DB {
	return timeseries.NewDB(r.Store.Samples(private.Key{}), r.Records(), m.room.setSamples)
}
