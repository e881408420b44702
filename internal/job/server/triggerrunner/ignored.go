package triggerrunner

import (
	"cmp"
	"context"

	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// forgetIgnored deletes the lists of ignored files, which releases before 0.6.0 have left, of the triggers
// that are no longer disabled. The caller holds mu.
func (r *Runner) forgetIgnored(ctx context.Context, replica *task.Replica) error {
	log := r.env.RecordLog(replica)
	b, errBegin := record.Begin(ctx, log, string(batch.IgnoredFiles))
	docs, err := log.Scan(ctx, string(batch.IgnoredFiles), record.Range{})
	for _, d := range docs {
		if r.disabled[d.Name] == nil && len(b.Writes) < record.MaxWrites {
			batch.IgnoredFiles.Delete(&b, d.Name)
		}
	}
	err = cmp.Or(errBegin, err)
	if err != nil || len(b.Writes) == 0 {
		return err
	}
	return log.Write(ctx, b)
}
