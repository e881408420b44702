package jobapi

import (
	"context"
	"maps"
	"slices"

	"github.com/futago/futago/httpapi/internal/redact"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/site/service"
)

// limited is the service as a custom role sees it.
type limited struct {
	rest.Limits
	next service.Jobs // not embedded: a new method must state its limits to compile
}

// Limited returns the service within the limits of a custom role.
func Limited(next service.Jobs, limits rest.Limits) service.Jobs { return limited{limits, next} }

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

// CheckWork refuses work whose unit is outside the limits, now or in the work's latest session.
func CheckWork(ctx context.Context, unlimited service.Jobs, limits rest.Limits, id string) error {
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
	if err := CheckWork(ctx, v.next, v.Limits, id); err != nil {
		return work.WorkOutcome{}, err
	}
	out, err := v.next.OperateWork(ctx, a, id, op)
	if op.Verb == work.VerbWaive {
		out.Note = "" // it has the inputs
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

func (v limited) LastExpired(ctx context.Context, unit futago.JobID) (futago.SessionHead, error) {
	if !v.Reads("jobs") || !v.Role.HasUnit(unit) {
		return futago.SessionHead{}, nil
	}
	return v.next.LastExpired(ctx, unit)
}

func (v limited) SessionOutcomes(ctx context.Context, p futago.Period, unit futago.JobID, visit func(futago.JobID, *futago.SessionJob)) error {
	return v.next.SessionOutcomes(ctx, p, unit, func(of futago.JobID, whole *futago.SessionJob) {
		if v.Reads("jobs") && v.Role.HasUnit(of) {
			visit(of, whole)
		}
	})
}
