package manager

import (
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/task"
)

func (m *Manager) openMetrics(r *task.Replica) *timeseries.DB {
	return timeseries.NewDB(r.Store.Samples(), catalog.Selecting(r), m.room.setSamples)
}
