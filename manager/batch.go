package manager

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/manager/internal/scheduler"
	"github.com/futago/futago/raftfsm/command"
)

// batchService adds business days and changes of planned runs to the API's backend.
type batchService struct{ service }

// StartDays starts a session for each requested day. Each waits for the one before.
func (s batchService) StartDays(ctx context.Context, a httpapi.Actor, req batch.BusinessDays) (out batch.StartedDays, _ error) {
	r, err := s.request(a)
	if err != nil {
		return out, err
	}
	out, proposals, err := s.m.jobScheduler().StartByHand(ctx, r, req)
	if err == nil && len(proposals) > 1 {
		err = s.m.requireVersion(ctx, clusterversion.V3)
	}
	for i := 0; err == nil && i < len(proposals); i++ {
		a.Proposal = proposals[i].ID
		err = s.propose(ctx, proposals[i], a)
		if err != nil && i > 0 {
			err = fmt.Errorf("only the days before %s were started: %w", proposals[i].Session.Day, err)
		}
	}
	if err != nil {
		return batch.StartedDays{}, err
	}
	return out, nil
}

// checkQueues refuses units that could deadlock with each other or with the stored ones.
func (s batchService) checkQueues(ctx context.Context, list []futago.JobUnit) error {
	uses := func(f func(*futago.Job) bool) bool {
		return slices.ContainsFunc(list, func(u futago.JobUnit) bool { return u.IfBusy != "" || batch.First(&u.Job, f) != nil })
	}
	if !uses(func(j *futago.Job) bool { return j.Queue != "" || j.Start != nil }) {
		return nil
	}
	units, err := s.unitsWith(ctx, list)
	if err != nil {
		return err
	}
	if err := batch.CheckQueueOrder(units); err != nil || !uses(batch.QueuesNet) {
		return err
	}
	return s.m.requireVersion(ctx, clusterversion.V3)
}

// queueDoubts warns of units that can deadlock if a queue has too few slots.
func (s batchService) queueDoubts(ctx context.Context, list []futago.JobUnit) (doubts []string) {
	hasQueuedNet := func(u futago.JobUnit) bool { return batch.First(&u.Job, batch.QueuesNet) != nil }
	if !slices.ContainsFunc(list, hasQueuedNet) {
		return nil
	}
	units, err := s.unitsWith(ctx, list)
	if err != nil {
		return []string{"cannot check its queues: " + err.Error()}
	}
	for i := range list {
		if !hasQueuedNet(list[i]) {
			continue
		}
		if err := batch.CheckQueueSources(units, &list[i]); err != nil {
			doubts = append(doubts, string(list[i].ID)+": "+err.Error())
		}
	}
	return doubts
}

// unitsWith returns the stored units as they are once some are set.
func (s batchService) unitsWith(ctx context.Context, list []futago.JobUnit) (map[futago.JobID]*futago.JobUnit, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	stored, err := ses.store.JobUnits(ctx)
	units := map[futago.JobID]*futago.JobUnit{}
	for _, u := range slices.Concat(stored, list) {
		units[u.ID] = &u
	}
	return units, err
}

// ChangePlannedRun commits a change as a transition of the trigger, so it cannot race with the run's start.
func (s batchService) ChangePlannedRun(ctx context.Context, a httpapi.Actor, name string, op batch.PlanOperation) (run futago.PlannedStart, _ error) {
	ses, err := s.m.session()
	if err != nil {
		return run, err
	}
	states, errStates := ses.store.TriggerStates(ctx) // first, so that a later change of the trigger is a conflict
	t, errTrigger := ses.store.Trigger(ctx, name)
	w, err := s.surroundings(ctx)
	if err := cmp.Or(errStates, errTrigger, err); err != nil {
		return run, err
	}
	x, err := w.fit(t)
	if err != nil {
		return run, err
	}
	u := w.unit(t.Start.Unit)
	if op.Verb != "release" {
		err = batch.CheckMarks(u, t.Start.Job, batch.Change{Skip: []futago.JobID{op.Job}})
	}
	if op.Verb == "skip" {
		err = cmp.Or(err, access.CheckApprover(u, a.Name, "skip a job of a planned run"))
	}
	if err != nil {
		return run, err
	}
	step, run, err := x.Operate(private.Key{}, stateOf(states, name), op, a.Name, s.m.now())
	if err == nil && (op.Verb == "restore" || op.Verb == "move") {
		err = scheduler.CheckRevived(ctx, ses.replica, u, &t, cmp.Or(run.Due, run.At))
	}
	if err != nil {
		return run, err
	}
	step.State.Step++
	err = s.propose(ctx, &command.StepTrigger{State: step.State, Reports: step.Reports, Facts: step.Facts}, a)
	if futago.CodeOf(err) == futago.CodeConflict {
		err = futago.Errorf(futago.CodeConflict, "the plan was not changed").Wrap(err).WithAction("check futago trigger plan, and try again")
	}
	return run, err
}

func stateOf(states []futago.TriggerState, name string) futago.TriggerState {
	if i := slices.IndexFunc(states, func(s futago.TriggerState) bool { return s.Trigger == name }); i >= 0 {
		return states[i]
	}
	return futago.TriggerState{Trigger: name}
}

// unit returns the unit of a trigger that fits.
func (w *surroundings) unit(id futago.JobID) *futago.JobUnit {
	return &w.units[slices.IndexFunc(w.units, func(u futago.JobUnit) bool { return u.ID == id })]
}

// unfitChange says whether a planned run holds or skips a job that its unit no longer has.
func (w *surroundings) unfitChange(start futago.JobStart, state futago.TriggerState, due time.Time) string {
	if i := batch.IndexOf(state.Changes, due); i >= 0 {
		if err := batch.CheckMarks(w.unit(start.Unit), start.Job, state.Changes[i]); err != nil {
			return err.Error()
		}
	}
	return ""
}
