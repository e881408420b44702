package catalog

import (
	"context"

	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task"
)

// InvertedLimits reports stored thresholds that point against their metric without saying so. It
// scans the monitors only after a change. The zero value is ready.
type InvertedLimits struct{ scan cachedScan[[]*futago.Fact] }

// Report adds its advice to the status.
func (l *InvertedLimits) Report(ctx context.Context, r *task.Replica, status *futago.ClusterStatus) {
	facts, _ := l.scan.get(ctx, r, invertedLimits) // the scan of references reports unreadable monitors
	for _, f := range facts {
		clusterfact.Advise(status, f)
	}
}

func invertedLimits(ctx context.Context, r *task.Replica) (facts []*futago.Fact, _ error) {
	monitors, err := monitoring.Monitors.All(ctx, r.Records())
	for _, m := range monitors {
		for _, metric := range m.InferDirections() {
			facts = append(facts, clusterfact.InvertedLimit.New(m.Name, metric))
		}
	}
	return facts[:min(len(facts), maxReported)], err
}
