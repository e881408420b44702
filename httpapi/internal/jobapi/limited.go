package jobapi

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/httpapi/internal/redact"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/site/service"
)

// limited is the service as a custom role sees it.
type limited struct {
	rest.Limits
	next   service.Jobs // not embedded: a new method must state its limits to compile
	rights Rights
}

// Limited returns the service within the limits of a custom role.
func Limited(next service.Jobs, limits rest.Limits, rights Rights) service.Jobs {
	return limited{limits, next, rights}
}

func (v limited) StartDays(ctx context.Context, a service.Actor, req batch.BusinessDays) (batch.StartedDays, error) {
	if err := v.CheckStored(ctx, req.Unit); err != nil {
		return batch.StartedDays{}, err
	}
	return v.next.StartDays(ctx, a, req)
}

func (v limited) ChangePlannedRun(ctx context.Context, a service.Actor, trigger string, op batch.PlanOperation) (futago.PlannedStart, error) {
	if err := v.CheckStoredTrigger(ctx, trigger); err != nil {
		return futago.PlannedStart{}, err
	}
	return v.next.ChangePlannedRun(ctx, a, trigger, op)
}

func (v limited) SessionUnit(ctx context.Context, id string) (futago.JobUnit, error) {
	u, err := v.next.SessionUnit(ctx, id)
	visible := v.Reads("jobs") && v.Role.HasUnit(u.ID)
	if err == nil && !visible {
		return futago.JobUnit{}, v.Role.Deny("access job session %q", id)
	}
	return u, err
}

func (v limited) UnfinishedWork(ctx context.Context, unit futago.JobID) ([]work.UnfinishedWork, error) {
	if !v.Reads("jobs") {
		return nil, nil
	}
	return v.visible(v.next.UnfinishedWork(ctx, unit))
}

func (v limited) AlertWork(ctx context.Context, alerts []uint64) ([]work.UnfinishedWork, error) {
	if !v.Reads("jobs") {
		return nil, nil
	}
	return v.visible(v.next.AlertWork(ctx, alerts))
}

// visible leaves out the work of other units, and hides the inputs that the role may not read.
func (v limited) visible(list []work.UnfinishedWork, err error) ([]work.UnfinishedWork, error) {
	list = slices.DeleteFunc(list, func(w work.UnfinishedWork) bool { return !v.Role.HasUnit(w.Unit) })
	for i := range list {
		w := &list[i]
		w.Inputs = redact.Inputs(v.Role, futago.SessionStart{Trigger: w.Cause, Given: maps.Clone(w.Inputs)}, "").Given
	}
	return list, err
}

// checkWork refuses work whose unit is outside the limits, now or in the work's latest session.
func checkWork(ctx context.Context, unlimited service.Jobs, limits rest.Limits, id string) error {
	unit, latest, err := unlimited.WorkUnits(ctx, id)
	if err != nil {
		return err
	}
	if unit == "" {
		return workfact.NotFound.Error(futago.CodeNotFound, id)
	}
	if latest != nil {
		if err := limits.Check(ctx, func(r access.Reach) error { return r.CheckUnit(*latest) }); err != nil {
			return err
		}
	}
	return limits.CheckStored(ctx, unit)
}

func (v limited) OperateWork(ctx context.Context, a service.Actor, id string, op work.WorkOperation) (work.WorkOutcome, error) {
	for _, piece := range append([]string{id}, op.Also...) {
		if err := checkWork(ctx, v.next, v.Limits, piece); err != nil {
			return work.WorkOutcome{}, err
		}
	}
	out, err := v.next.OperateWork(ctx, a, id, op)
	if op.Verb == work.VerbWaive {
		out.Note, out.NoteFact = "", nil // it has the inputs
	}
	return out, err
}

func (v limited) WorkUnits(context.Context, string) (futago.JobID, *futago.JobUnit, error) {
	return "", nil, v.Closed("WorkUnits")
}

func (v limited) PastDays(ctx context.Context, p futago.Period, visit func(*work.Day)) ([]futago.Period, error) {
	return v.next.PastDays(ctx, p, func(d *work.Day) {
		if v.Reads("jobs") && v.Role.HasUnit(d.Unit) {
			visit(d)
		}
	})
}

func (v limited) LaterStart(ctx context.Context, unit futago.JobID, trigger string) (batch.LaterStart, error) {
	if !v.Reads("jobs") || !v.Role.HasUnit(unit) {
		return batch.LaterStart{}, v.Role.Deny("access job unit %q", unit)
	}
	return v.next.LaterStart(ctx, unit, trigger)
}

func (v limited) RetrySeries(ctx context.Context, unit futago.JobID) (work.Series, error) {
	if !v.Reads("jobs") || !v.Role.HasUnit(unit) {
		return work.Series{}, v.Role.Deny("access job unit %q", unit)
	}
	return v.next.RetrySeries(ctx, unit)
}

func (v limited) LastExpired(ctx context.Context, unit futago.JobID) (futago.SessionHead, error) {
	if !v.Reads("jobs") || !v.Role.HasUnit(unit) {
		return futago.SessionHead{}, nil
	}
	return v.next.LastExpired(ctx, unit)
}

func (v limited) SessionOutcomes(ctx context.Context, p futago.Period, unit futago.JobID, visit func(futago.JobID, uint64, *futago.SessionJob)) error {
	return v.next.SessionOutcomes(ctx, p, unit, func(of futago.JobID, work uint64, whole *futago.SessionJob) {
		if v.Reads("jobs") && v.Role.HasUnit(of) {
			visit(of, work, whole)
		}
	})
}

func (v limited) JobUnits(ctx context.Context, within record.Range) ([]futago.JobUnitHead, error) {
	within.Limit = 0 // the caller cuts the page
	all, err := v.next.JobUnits(ctx, within)
	return access.Filter(all, func(u futago.JobUnitHead) bool { return v.Reads("jobs") && v.Role.HasUnit(u.ID) }), err
}

func (v limited) JobUnit(ctx context.Context, id futago.JobID) (futago.JobUnit, error) {
	if err := v.Role.CheckUnitName(id); err != nil {
		return futago.JobUnit{}, err
	}
	return v.next.JobUnit(ctx, id)
}

// PlanJobs needs the unit's nodes, because a plan shows their variables.
func (v limited) PlanJobs(ctx context.Context, s futago.JobStart, at time.Time) ([]futago.JobStep, error) {
	if err := v.CheckStored(ctx, s.Unit); err != nil {
		return nil, err
	}
	return v.next.PlanJobs(ctx, s, at)
}

func (v limited) DeleteJobUnit(ctx context.Context, a service.Actor, id futago.JobID) error {
	if err := v.CheckStored(ctx, id); err != nil {
		return err
	}
	if err := v.rights.MayRedefine(ctx, id, nil); err != nil {
		return err
	}
	return v.next.DeleteJobUnit(ctx, a, id)
}

func (v limited) Sessions(ctx context.Context, q futago.SessionQuery) (futago.SessionPage, error) {
	if !v.Reads("jobs") {
		return futago.SessionPage{}, nil
	}
	list, err := rest.FillPage(&q.Before, func() ([]futago.SessionHead, uint64, error) {
		p, err := v.next.Sessions(ctx, q)
		return p.Sessions, p.Next, err
	}, func(s futago.SessionHead) bool { return v.Role.HasUnit(s.Unit) })
	for i := range list {
		list[i].SessionStart = redact.Inputs(v.Role, list[i].SessionStart, list[i].Whole.Job)
	}
	return futago.SessionPage{Sessions: list, Next: q.Before}, err
}

func (v limited) Session(ctx context.Context, id string) (futago.SessionDetail, error) {
	s, err := v.next.Session(ctx, id)
	if err == nil && (!v.Reads("jobs") || !v.Role.HasUnit(s.Unit)) {
		return futago.SessionDetail{}, v.Role.Deny("access job session %q", id)
	}
	if err != nil {
		return s, err
	}
	r, err := v.Reach(ctx)
	s.SessionStart = redact.Inputs(v.Role, s.SessionStart, s.Whole.Job)
	s.Whole = redact.Captures(s.Whole, func(node futago.FacilityID) bool { return err == nil && v.Reads("runs") && r.Covers(node) })
	return s, err
}

func (v limited) OperateSession(ctx context.Context, a service.Actor, op futago.JobOperation) (string, error) {
	u, err := v.next.SessionUnit(ctx, op.Session)
	if err == nil {
		err = v.Check(ctx, func(r access.Reach) error { return r.CheckUnit(u) })
	}
	if err == nil && op.Verb == batch.Resume { // another session of its work may continue instead
		err = checkWork(ctx, v.next, v.Limits, op.Session)
	}
	if err != nil {
		return "", err
	}
	return v.next.OperateSession(ctx, a, op)
}

func (v limited) Triggers(ctx context.Context, within record.Range) ([]futago.TriggerStatus, error) {
	r, err := v.Reach(ctx)
	if err != nil || !v.Reads("triggers") {
		return nil, err
	}
	within.Limit = 0 // the caller cuts the page
	all, err := v.next.Triggers(ctx, within)
	list := access.Filter(all, func(t futago.TriggerStatus) bool { return v.Role.HasUnit(t.Start.Unit) })
	for i := range list {
		list[i] = r.MaskTrigger(list[i])
	}
	return list, err
}

func (v limited) Trigger(ctx context.Context, name string) (futago.Trigger, error) {
	t, err := v.next.Trigger(ctx, name)
	if err != nil {
		return t, err
	}
	if !v.Role.HasUnit(t.Start.Unit) {
		return futago.Trigger{}, v.Role.Deny("access trigger %q", name)
	}
	r, err := v.Reach(ctx)
	if err != nil {
		return futago.Trigger{}, err
	}
	return r.MaskTrigger(futago.TriggerStatus{Trigger: t}).Trigger, nil
}

func (v limited) PlanTriggers(ctx context.Context, from, until time.Time, limit batch.PlanLimit) (futago.TriggerPlan, error) {
	p, err := v.next.PlanTriggers(ctx, from, until, limit)
	p.Starts = access.Filter(p.Starts, func(s futago.PlannedStart) bool { return v.Role.HasUnit(s.Unit) })
	return p, err
}

func (v limited) DeleteTrigger(ctx context.Context, a service.Actor, name string) error {
	if err := v.CheckStoredTrigger(ctx, name); err != nil {
		return err
	}
	return v.next.DeleteTrigger(ctx, a, name)
}

func (v limited) SetJobUnits(ctx context.Context, a service.Actor, list []futago.JobUnit) ([]string, error) {
	for _, u := range list {
		if err := v.checkUnit(ctx, u); err != nil {
			return nil, fmt.Errorf("unit %s: %w", u.ID, err)
		}
	}
	return v.next.SetJobUnits(ctx, a, list)
}

// checkUnit refuses a definition that the role may not store.
func (v limited) checkUnit(ctx context.Context, u futago.JobUnit) error {
	err := v.Check(ctx, func(r access.Reach) error {
		return cmp.Or(r.CheckStored(u.ID), u.Validate(), r.CheckUnit(u), r.CheckConditions(u))
	})
	if err != nil {
		return err
	}
	return v.rights.MayRedefine(ctx, u.ID, &u)
}

// AddJob needs the rights to set the unit and its trigger one by one.
func (v limited) AddJob(ctx context.Context, a service.Actor, add batch.Addition) (batch.Added, error) {
	unit := add.Unit()
	err := v.checkUnit(ctx, unit)
	if err == nil && add.Trigger() != nil {
		err = v.rights.MaySchedule(ctx, unit, *add.Trigger())
	}
	if err != nil {
		return batch.Added{}, err
	}
	added, err := v.next.AddJob(ctx, a, add)
	if !v.Reads("routes") {
		added.Channels = nil
	}
	return added, err
}

func (v limited) SetTriggers(ctx context.Context, a service.Actor, list []futago.Trigger) ([]string, error) {
	for _, t := range list {
		if err := cmp.Or(v.CheckStoredTrigger(ctx, t.Name), v.CheckTrigger(ctx, t)); err != nil {
			return nil, fmt.Errorf("trigger %s: %w", t.Name, err)
		}
		if err := v.checkTriggerStarts(ctx, a, t); err != nil {
			return nil, err
		}
	}
	return v.next.SetTriggers(ctx, a, list)
}

// checkTriggerStarts refuses a trigger that adds or changes a start which the account could not ask for itself.
func (v limited) checkTriggerStarts(ctx context.Context, a service.Actor, t futago.Trigger) error {
	refusal := v.rights.MayStart(ctx, t.Start.Unit)
	if futago.CodeOf(refusal) != futago.CodeForbidden {
		return refusal
	}
	refusal = fmt.Errorf("trigger %s: this would start a job: %w", t.Name, refusal)
	// Only a dry run can compare sealed variables.
	recorder := &effect.Recorder{WantsFields: true}
	trial := a.Trying()
	trial.Request.Effect = recorder
	if _, err := v.next.SetTriggers(ctx, trial, []futago.Trigger{t}); err != nil {
		return err
	}
	changesStart := func(f effect.Field) bool {
		disables := f.Path == "disabled" && t.Disabled
		return !disables && f.Path != "description" && f.Path != "revision"
	}
	for _, c := range recorder.Report.Changes {
		if c.Effect != effect.Changed || slices.ContainsFunc(c.Fields, changesStart) {
			return refusal
		}
		if slices.ContainsFunc(c.Fields, func(f effect.Field) bool { return f.Path == "disabled" }) {
			a.Request.Note(fact.Text(inputfact.CannotEnableAgain.New(v.Role.Name, t.Name, t.Start.Unit)))
		}
	}
	return nil
}

// These have no limits beyond the permission of their routes.

func (v limited) JobQueues(ctx context.Context) ([]futago.JobQueue, error) {
	return v.next.JobQueues(ctx)
}

func (v limited) PutJobQueue(ctx context.Context, a service.Actor, q futago.JobQueue) error {
	return v.next.PutJobQueue(ctx, a, q)
}

func (v limited) DeleteJobQueue(ctx context.Context, a service.Actor, name string) error {
	return v.next.DeleteJobQueue(ctx, a, name)
}
