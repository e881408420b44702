package serve

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/warning"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

// Jobs implements [service.Jobs].
type Jobs struct{ *Host }

// StartDays starts a session for each requested day. Each waits for the one before.
func (s Jobs) StartDays(ctx context.Context, a service.Actor, req batch.BusinessDays) (out batch.StartedDays, _ error) {
	r, err := s.request(a)
	if err != nil {
		return out, err
	}
	out, proposals, err := s.Scheduler.StartByHand(ctx, r, req)
	if err == nil && len(proposals) > 1 {
		err = s.RequireVersion(ctx, clusterversion.V3)
	}
	var warnings []*futago.Fact
	if err == nil && len(proposals) > 0 {
		warnings, err = scheduler.Warnings(ctx, r.Replica, &proposals[0].Session)
	}
	for i := 0; err == nil && i < len(proposals); i++ {
		a.Proposal = proposals[i].ID
		err = s.Propose(ctx, proposals[i], a)
		if err != nil && i > 0 {
			err = fmt.Errorf("only the days before %s were started: %w", proposals[i].Session.Day, err)
		}
	}
	if err != nil {
		return batch.StartedDays{}, err
	}
	for _, w := range warnings {
		warning.Add(ctx, fact.Text(w))
	}
	return out, nil
}

// ChangePlannedRun commits a change as a transition of the trigger, so it cannot race with the run's start.
func (s Jobs) ChangePlannedRun(ctx context.Context, a service.Actor, name string, op batch.PlanOperation) (run futago.PlannedStart, _ error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return run, err
	}
	states, errStates := replica.Store.TriggerStates(ctx) // first, so that a later change of the trigger is a conflict
	t, errTrigger := replica.Store.Trigger(ctx, name)
	units, errUnits := replica.Store.JobUnits(ctx)
	definitions, err := replica.Store.Calendars(ctx)
	if err := cmp.Or(errStates, errTrigger, errUnits, err); err != nil {
		return run, err
	}
	calendars, err := calendar.Compile(definitions)
	if err != nil {
		return run, err
	}
	x, u, err := FitTrigger(t, calendars, units)
	if err != nil {
		return run, err
	}
	if op.Verb != "release" {
		err = batch.CheckMarks(u, t.Start.Job, batch.Change{Skip: []futago.JobID{op.Job}})
	}
	if op.Verb == "skip" {
		err = cmp.Or(err, access.CheckApprover(u, a.Name, "skip a job of a planned run"))
	}
	if err != nil {
		return run, err
	}
	step, run, err := x.Operate(TriggerState(states, name), op, a.Name, s.Env.Now())
	if err == nil && (op.Verb == "restore" || op.Verb == "move") {
		err = scheduler.CheckRevived(ctx, replica, u, &t, cmp.Or(run.Due, run.At))
	}
	if err != nil {
		return run, err
	}
	step.State.Step++
	err = s.Propose(ctx, &command.StepTrigger{State: step.State, Reports: step.Reports, Facts: step.Facts}, a)
	if futago.CodeOf(err) == futago.CodeConflict {
		err = futago.Errorf(futago.CodeConflict, "the plan was not changed").Wrap(err).WithAction("check futago trigger plan, and try again")
	}
	return run, err
}

// TriggerState returns the state of a trigger, which is empty before its first transition.
func TriggerState(states []futago.TriggerState, name string) futago.TriggerState {
	if i := slices.IndexFunc(states, func(s futago.TriggerState) bool { return s.Trigger == name }); i >= 0 {
		return states[i]
	}
	return futago.TriggerState{Trigger: name}
}

// SessionUnit returns the definition that a job session started with. Its secret variables stay sealed.
func (s Jobs) SessionUnit(ctx context.Context, id string) (futago.JobUnit, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return futago.JobUnit{}, err
	}
	v, err := replica.Store.Session(ctx, id)
	resource.Mask(&v.Start.Unit)
	return v.Start.Unit, err
}

// FitTrigger compiles a trigger, and checks it against its unit, which it also returns.
func FitTrigger(t futago.Trigger, calendars map[string]*calendar.Calendar, units []futago.JobUnit) (*trigger.Trigger, *futago.JobUnit, error) {
	x, err := trigger.New(t, calendars)
	if err != nil {
		return nil, nil, err
	}
	i := slices.IndexFunc(units, func(u futago.JobUnit) bool { return u.ID == t.Start.Unit })
	if i < 0 {
		return x, nil, futago.Errorf(futago.CodeInvalid, "start: unit %q does not exist", t.Start.Unit).WithAction("create it first (futago jobs set)")
	}
	return x, &units[i], x.Fits(units[i])
}

// OperateSession commits an operation on a job session, and returns the session that continues.
func (s Jobs) OperateSession(ctx context.Context, a service.Actor, op futago.JobOperation) (string, error) {
	r, err := s.request(a)
	if err != nil {
		return "", err
	}
	p, err := s.Scheduler.Operate(ctx, r, op)
	if err != nil {
		return "", err
	}
	switch next := p.(type) {
	case *command.StartSession:
		op.Session = next.Session.ID
	case *command.OperateSession:
		op.Session = next.Operation.Session
	}
	return op.Session, s.Propose(ctx, p, a)
}
