package kinds

import (
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/monitoring/targets"
)

// Agents import package monitoring, so it cannot contain Prometheus's parser and relabelling.
func init() {
	monitoring.Monitors.Validate = func(m *monitoring.Monitor) error {
		if err := m.Validate(); err != nil {
			return err
		}
		if m.Scrape != nil && m.Scrape.Targets != nil {
			if _, err := targets.NewJob(m.Name, m.Scrape); err != nil {
				return futago.Errorf(futago.CodeInvalid, "scrape.%v", err)
			}
		}
		if m.PromQL == nil {
			return nil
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
