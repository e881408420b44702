package triggerrunner

import (
	"cmp"
	"context"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// reportMisses completes an entry with a step's reports and the records of its missed starts.
func (r *Runner) reportMisses(ctx context.Context, e *command.StepTrigger, a *activeTrigger, step trigger.Step, state work.State) error {
	e.Reports, e.Facts, e.Missed = step.Reports, step.Facts, nil
	for _, miss := range step.Missed {
		start := futago.JobStart{Unit: a.Start.Unit, Job: a.Start.Job, Variables: a.Variables(miss.Cause.Values)}
		record, err := r.scheduler.Missed(ctx, r.replica, start, miss, state)
		if futago.CodeOf(err) == futago.CodeNotFound { // its unit was removed
			unrecorded := workfact.Unrecorded.New(a.Name, fact.Of(err))
			e.Reports = append(e.Reports, fact.Text(unrecorded))
			e.Facts = append(e.Facts, unrecorded)
			return nil
		}
		if err != nil {
			return err
		}
		record.ID = cmp.Or(e.Takes, record.ID)
		e.Missed = append(e.Missed, *record)
	}
	return nil
}

// noteRestore records the runs that a schedule had due between a backup and its restore. The caller holds mu.
func (r *Runner) noteRestore(ctx context.Context, a *activeTrigger) error {
	if a.checked || a.Event != nil {
		return nil
	}
	a.checked = true
	known, restored, err := work.Restored.Get(ctx, r.replica.Records(), a.Name)
	if !restored || err != nil {
		return err
	}
	step := a.Restored(a.state, known, trigger.Now{Time: r.clock()})
	e := &command.StepTrigger{State: step.State}
	e.State.Step++
	err = r.reportMisses(ctx, e, a, step, work.Unknown)
	if err == nil {
		err = r.env.Propose(ctx, r.replica, task.NewID(), e)
	}
	if err == nil {
		a.state, a.next = e.State, a.Next(e.State)
	}
	return err
}

// everyRunCounts reports whether a schedule's unit needs each due time.
func (r *Runner) everyRunCounts(ctx context.Context, a *activeTrigger) (bool, error) {
	u, err := r.replica.Store.JobUnit(ctx, a.Start.Unit)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return false, nil
	}
	everyRun, _ := work.Counting(&u)
	return everyRun, err
}
