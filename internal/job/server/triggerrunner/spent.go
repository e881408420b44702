package triggerrunner

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// spentKept is how long a temporary trigger is still listed, with its session, after it was due.
const spentKept = time.Hour

// removeSpent removes a temporary trigger that has nothing left to start. The caller holds mu.
func (r *Runner) removeSpent(ctx context.Context, a *activeTrigger, now time.Time) error {
	isSpent := a.Temporary && a.Schedule != nil && a.next.IsZero() && now.Sub(a.Schedule.At) > spentKept
	if !isSpent {
		return nil
	}
	err := r.env.Propose(ctx, r.replica, task.NewID(), &command.DeleteTrigger{Name: a.Name})
	if futago.CodeOf(err) == futago.CodeNotFound {
		return nil
	}
	return err
}
