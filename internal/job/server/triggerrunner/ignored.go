package triggerrunner

import (
	"cmp"
	"context"
	"fmt"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// noteIgnored keeps the name of a file for the operator who enables its trigger. The caller holds mu.
func (r *Runner) noteIgnored(ctx context.Context, f *futago.FileFound) error {
	log := r.env.RecordLog(r.replica)
	b, errBegin := record.Begin(ctx, log, string(batch.IgnoredFiles))
	ignored, _, err := batch.IgnoredFiles.Get(ctx, log, f.Trigger)
	err = cmp.Or(errBegin, err)
	if err != nil || !ignored.Add(fmt.Sprintf("%s:%.200s", f.Facility, f.Path)) {
		return err
	}
	if err := batch.IgnoredFiles.Put(&b, f.Trigger, ignored); err != nil {
		return err
	}
	return log.Write(ctx, b)
}

// forgetIgnored deletes the lists of the triggers that are no longer disabled. The caller holds mu.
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
