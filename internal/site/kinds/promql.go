package kinds

import (
	"github.com/futago/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/promalert"
)

// Agents import package monitoring, so it cannot contain the PromQL parser.
func init() {
	monitoring.Monitors.Validate = func(m *monitoring.Monitor) error {
		if err := m.Validate(); err != nil || m.PromQL == nil {
			return err
		}
		if err := timeseries.CheckQuery(m.PromQL.Query); err != nil {
			return futago.Errorf(futago.CodeInvalid, "promql.query: %v", err)
		}
		if _, err := promalert.Compile(m.PromQL); err != nil {
			return futago.Errorf(futago.CodeInvalid, "promql.%v", err)
		}
		return nil
	}
}
