package triggerrunner

import (
	"context"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/triggers"
)

func (r *Runner) recordsMisses() bool {
	return r.replica.Machine.Version(private.Key{}) >= clusterversion.V4
}

// missed returns the records of the starts that a step misses.
func (r *Runner) missed(ctx context.Context, a *activeTrigger, step triggers.Step, state work.State) (list []work.Record, _ error) {
	for i := 0; i < len(step.Missed) && r.recordsMisses(); i++ {
		cause := step.Missed[i]
		start := futago.JobStart{Unit: a.Start.Unit, Job: a.Start.Job, Variables: a.Variables(cause.Values)}
		record, err := r.scheduler.Missed(ctx, r.replica, start, cause, state)
		if futago.CodeOf(err) == futago.CodeNotFound { // its unit was removed
			break
		} else if err != nil {
			return nil, err
		}
		list = append(list, *record)
	}
	return list, nil
}

// noteRestore records the runs that a schedule had due between a backup and its restore. The caller holds mu.
func (r *Runner) noteRestore(ctx context.Context, a *activeTrigger) error {
	if a.checked || a.Schedule == nil || !r.recordsMisses() {
		return nil
	}
	a.checked = true
	known, restored, err := work.Restored.Get(ctx, r.replica.Records(), a.Name)
	if !restored || err != nil {
		return err
	}
	step := a.Restored(private.Key{}, a.state, known, triggers.Now{Time: r.clock()})
	e := &command.StepTrigger{State: step.State, Reports: step.Reports, Facts: step.Facts}
	e.State.Step++
	e.Missed, err = r.missed(ctx, a, step, work.Unknown)
	if err == nil {
		err = r.env.Propose(ctx, r.replica, task.NewID(), e)
	}
	if err == nil {
		a.state, a.next = e.State, a.Next(e.State)
	}
	return err
}
