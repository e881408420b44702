package triggerrunner

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/job/work"
)

// leavesOut reports whether a due time needs no session. If its day has had one, the step gets a report.
func (r *Runner) leavesOut(ctx context.Context, a *activeTrigger, js *futago.JobSession, step *trigger.Step) (bool, error) {
	if a.Temporary { // no later run would replace it
		return false, nil
	}
	earlier, err := r.dayHadItsRun(ctx, a, js)
	if err != nil {
		return false, err
	}
	if earlier == "" {
		return r.skipsTurn(ctx, a, js)
	}
	step.Add(jobfact.DayHadItsRun.New(a.Name, js.Day, earlier, js.Unit.ID))
	return true, nil
}

// skipsTurn reports whether a schedule leaves out a due time, because only its latest run counts and an earlier
// one is still at work. Any other session waits for its turn.
func (r *Runner) skipsTurn(ctx context.Context, a *activeTrigger, js *futago.JobSession) (bool, error) {
	wasChanged := batch.IndexOf(a.state.Changes, js.Trigger.Due) >= 0
	if a.Schedule == nil || a.Each || js.Alone || wasChanged || !js.SafeDefaults || js.Unit.Parallel || work.New(js).CountsItself(&js.Unit, false) {
		return false, nil
	}
	open, err := ledger.Sessions(ctx, r.replica, futago.SessionQuery{Unit: js.Unit.ID, Open: true})
	if err != nil {
		return false, err
	}
	sessions := engine.New(nil)
	for _, h := range open {
		if !hasNodesOf(h.Trigger, js.Trigger) {
			continue
		}
		if err := r.loadWithChildren(ctx, sessions, h.ID); err != nil {
			return false, err
		}
	}
	return sessions.Twin(r.clock(), *js) != "", nil
}

// hasNodesOf reports whether a session reaches every node that another does.
func hasNodesOf(cause, other futago.JobTrigger) bool {
	return len(cause.Nodes) == 0 || slices.Equal(cause.Nodes, other.Nodes)
}

func (r *Runner) loadWithChildren(ctx context.Context, into *engine.Engine, id string) error {
	s, err := ledger.Ledger{Replica: r.replica}.Session(ctx, id)
	if s == nil || err != nil {
		return err
	}
	into.Load(s.Start, s.Jobs, s.Runs)
	for _, run := range s.Runs {
		if run.Child == "" || run.State != futago.JobRunning {
			continue
		}
		if err := r.loadWithChildren(ctx, into, run.Child); err != nil {
			return err
		}
	}
	return nil
}
