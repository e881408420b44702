package catalog

import (
	"context"
	"time"

	"github.com/futago/futago/internal/task"
)

// Await is Report on a machine of any speed.
func (d *Dangling) Await(ctx context.Context, r *task.Replica) []string {
	d.scan.notBefore = time.Time{}
	d.Report(ctx, r)
	<-d.scan.done
	return d.Report(ctx, r)
}
