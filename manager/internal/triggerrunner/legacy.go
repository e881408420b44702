package triggerrunner

import (
	"context"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/run/consumed"
)

// FileFound handles a file from an agent before 0.5.0. Such an agent keeps no record, so the one
// that another host left is deleted: it would make that host start these files again.
func (r *Runner) FileFound(ctx context.Context, f futago.FileFound) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.ready(ctx); err != nil {
		return err
	}
	for _, w := range (*r.watches.Load())[f.Facility] {
		if w.Trigger != f.Trigger {
			continue
		}
		if err := r.deleteProgress(ctx, consumed.Key(w)); err != nil {
			return err
		}
	}
	return r.takeFile(ctx, f, nil)
}
