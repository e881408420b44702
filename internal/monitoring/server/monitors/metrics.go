package monitors

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"
)

// Metrics count across leadership terms.
type Metrics struct {
	results, skipped prometheus.Counter
	lateness         prometheus.Histogram
}

// NewMetrics registers the metrics of monitors, or returns those of an earlier term.
func NewMetrics(r prometheus.Registerer) *Metrics {
	m := &Metrics{
		results: prometheus.NewCounter(prometheus.CounterOpts{Name: "futago_monitor_results_total", Help: "Results of the leader's and the agents' checks."}),
		skipped: prometheus.NewCounter(prometheus.CounterOpts{Name: "futago_monitor_skipped_total", Help: "Checks skipped because too many were in flight."}),
		lateness: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "futago_monitor_lateness_seconds", Help: "How long after their scheduled time the leader's checks started.",
			Buckets: []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 5},
		}),
	}
	return &Metrics{register(r, m.results), register(r, m.skipped), register(r, m.lateness)}
}

func register[C prometheus.Collector](r prometheus.Registerer, c C) C {
	twice, _ := errors.AsType[prometheus.AlreadyRegisteredError](r.Register(c))
	if earlier, ok := twice.ExistingCollector.(C); ok {
		return earlier
	}
	return c
}
