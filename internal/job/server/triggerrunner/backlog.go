package triggerrunner

import (
	"context"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
)

// noteBacklog stores that a file must wait, for the list of unfinished work. With a nil obstacle, it no longer does.
func (r *Runner) noteBacklog(ctx context.Context, f *futago.FileFound, obstacle error) error {
	if r.replica.Machine.Version() < clusterversion.V5 {
		return nil
	}
	log, name := r.env.RecordLog(r.replica), f.Trigger+"/"+string(f.Facility)
	b, err := record.Begin(ctx, log, string(work.Backlogs))
	if err != nil {
		return err
	}
	known, found, err := work.Backlogs.Get(ctx, log, name)
	switch {
	case err != nil:
	case obstacle == nil && found:
		work.Backlogs.Delete(&b, name)
	case obstacle != nil && known.Path != f.Path:
		err = work.Backlogs.Put(&b, name, work.Backlog{FileFound: *f, Since: r.clock().Add(-f.Age.D()), Why: fact.Of(obstacle)})
	}
	if err != nil || len(b.Writes) == 0 {
		return err
	}
	if err := log.Write(ctx, b); err != nil { // the agent must keep the file
		return futago.Errorf(futago.CodeUnavailable, "the trigger was changed meanwhile").WithAction("repeat this").Wrap(err)
	}
	return nil
}
