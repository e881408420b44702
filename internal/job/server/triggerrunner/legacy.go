package triggerrunner

import (
	"cmp"
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/raftfsm/command"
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
	return r.takeFile(ctx, foundFile{FileFound: f})
}

// takeUnrecorded handles a file below cluster version 6. Its agent keeps it until its session may start.
func (r *Runner) takeUnrecorded(ctx context.Context, f foundFile) error {
	mark, err := f.mark()
	if err != nil {
		return err
	}
	if r.disabled[f.Trigger] != nil {
		err := r.noteIgnored(ctx, &f.FileFound)
		if err != nil || mark.Consumed == nil {
			return err
		}
		return r.writeProgress(ctx, record.Batch{Writes: []record.Doc{*mark.Consumed}})
	}
	a := r.active[f.Trigger]
	now, err := r.now(ctx, a)
	if err != nil {
		return err
	}
	step, err := a.OnFile(a.state, f.Age.D(), a.FileValues(&f.FileFound), now)
	if err := cmp.Or(r.noteBacklog(ctx, &f.FileFound, err), err); err != nil {
		return err
	}
	err = r.commit(ctx, a, step, &command.StepTrigger{File: mark})
	r.invalidateOn(err)
	a.next = a.Next(a.state)
	return err
}
