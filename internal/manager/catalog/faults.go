package catalog

import (
	"context"
	"errors"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

// Faults reports the stored objects that would be refused if they were new. It scans them only
// after a change. The zero value is ready.
type Faults struct{ scan cachedScan[[]*futago.Fact] }

// Report adds its advice to the status.
func (f *Faults) Report(ctx context.Context, r *task.Replica, status *futago.ClusterStatus) {
	facts, _ := f.scan.get(ctx, r, storedFaults) // the scan of references reports unreadable objects
	clusterfact.Advise(status, facts...)
}

func storedFaults(ctx context.Context, r *task.Replica) (facts []*futago.Fact, _ error) {
	err := errors.Join(
		addFaults(ctx, r, &facts, monitoring.Monitors, func(m *monitoring.Monitor) string { return m.Name }),
		addFaults(ctx, r, &facts, eventrule.Rules, func(r *eventrule.Rule) string { return r.Name }),
		addFaults(ctx, r, &facts, alert.Routes, func(r *alert.Route) string { return r.Name }),
		addFaults(ctx, r, &facts, alert.Silences, func(s *alert.Silence) string { return s.Name }),
		addFaults(ctx, r, &facts, templates.Templates, func(t *templates.Template) string { return t.Name }),
	)
	return facts, err
}

// addFaults adds the first fault of each object of a kind that is still in effect.
func addFaults[T any](ctx context.Context, r *task.Replica, facts *[]*futago.Fact, k *resource.Declaration[T], nameOf func(*T) string) error {
	all, err := k.All(ctx, r.Records())
	for i := 0; i < len(all) && len(*facts) < maxReported; i++ {
		object := &all[i]
		hasEnded := k.Ended != nil && k.Ended(object, time.Now())
		if faults := k.Faults(object); len(faults) > 0 && !hasEnded {
			*facts = append(*facts, jobfact.Mistake.New(k.Name, nameOf(object), fact.Sentence(faults[0])))
		}
	}
	return err
}
