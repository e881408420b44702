package httpapi

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi/internal/redact"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/job/batch"
)

func (v *roleView) JobUnits(ctx context.Context) ([]futago.JobUnitHead, error) {
	all, err := v.fullBackend.JobUnits(ctx)
	return access.Filter(all, func(u futago.JobUnitHead) bool { return v.reads("jobs") && v.role.HasUnit(u.ID) }), err
}

func (v *roleView) JobUnit(ctx context.Context, id futago.JobID) (futago.JobUnit, error) {
	if err := v.role.CheckUnitName(id); err != nil {
		return futago.JobUnit{}, err
	}
	return v.fullBackend.JobUnit(ctx, id)
}

func (v *roleView) checkStored(ctx context.Context, id futago.JobID) error {
	return v.check(ctx, func(r access.Reach) error { return r.CheckStored(id) })
}

// PlanJobs needs the unit's nodes, because a plan shows their variables.
func (v *roleView) PlanJobs(ctx context.Context, s futago.JobStart, at time.Time) ([]futago.JobStep, error) {
	if err := v.checkStored(ctx, s.Unit); err != nil {
		return nil, err
	}
	return v.fullBackend.PlanJobs(ctx, s, at)
}

func (v *roleView) PutJobUnit(ctx context.Context, a Actor, u futago.JobUnit) ([]string, error) {
	return v.SetJobUnits(ctx, a, []futago.JobUnit{u})
}

func (v *roleView) SetJobUnits(ctx context.Context, a Actor, list []futago.JobUnit) ([]string, error) {
	for _, u := range list {
		if err := v.check(ctx, func(r access.Reach) error {
			return cmp.Or(r.CheckStored(u.ID), u.Validate(), r.CheckUnit(u), r.CheckConditions(u))
		}); err != nil {
			return nil, fmt.Errorf("unit %s: %w", u.ID, err)
		}
	}
	return v.fullBackend.SetJobUnits(ctx, a, list)
}

func (v *roleView) DeleteJobUnit(ctx context.Context, a Actor, id futago.JobID) error {
	if err := v.checkStored(ctx, id); err != nil {
		return err
	}
	return v.fullBackend.DeleteJobUnit(ctx, a, id)
}

func (v *roleView) Sessions(ctx context.Context, q futago.SessionQuery) (futago.SessionPage, error) {
	if !v.reads("jobs") {
		return futago.SessionPage{}, nil
	}
	list, err := fillPage(&q.Before, func() ([]futago.SessionHead, uint64, error) {
		p, err := v.fullBackend.Sessions(ctx, q)
		return p.Sessions, p.Next, err
	}, func(s futago.SessionHead) bool { return v.role.HasUnit(s.Unit) })
	for i := range list {
		list[i].SessionStart = redact.Inputs(v.role, list[i].SessionStart, list[i].Whole.Job)
	}
	return futago.SessionPage{Sessions: list, Next: q.Before}, err
}

func (v *roleView) Session(ctx context.Context, id string) (futago.SessionDetail, error) {
	s, err := v.fullBackend.Session(ctx, id)
	if err == nil && (!v.reads("jobs") || !v.role.HasUnit(s.Unit)) {
		return futago.SessionDetail{}, v.role.Deny("access job session %q", id)
	}
	if err != nil {
		return s, err
	}
	r, err := v.reach(ctx)
	s.SessionStart = redact.Inputs(v.role, s.SessionStart, s.Whole.Job)
	s.Whole = redact.Captures(s.Whole, func(node futago.FacilityID) bool { return err == nil && v.reads("runs") && r.Covers(node) })
	return s, err
}

func (v *roleView) StartSession(ctx context.Context, a Actor, s futago.JobStart) (string, error) {
	if err := v.checkStored(ctx, s.Unit); err != nil {
		return "", err
	}
	return v.fullBackend.StartSession(ctx, a, s)
}

func (v *roleView) OperateSession(ctx context.Context, a Actor, op futago.JobOperation) error {
	u, err := v.SessionUnit(ctx, op.Session)
	if err == nil {
		err = v.check(ctx, func(r access.Reach) error { return r.CheckUnit(u) })
	}
	if err == nil && op.Verb == batch.Resume { // another session of its work may continue instead
		_, err = v.checkWork(ctx, op.Session)
	}
	if err != nil {
		return err
	}
	return v.fullBackend.OperateSession(ctx, a, op)
}

func (v *roleView) Triggers(ctx context.Context) ([]futago.TriggerStatus, error) {
	r, err := v.reach(ctx)
	if err != nil || !v.reads("triggers") {
		return nil, err
	}
	all, err := v.fullBackend.Triggers(ctx)
	list := access.Filter(all, func(t futago.TriggerStatus) bool { return v.role.HasUnit(t.Start.Unit) })
	for i := range list {
		list[i] = r.MaskTrigger(list[i])
	}
	return list, err
}

func (v *roleView) Trigger(ctx context.Context, name string) (futago.Trigger, error) {
	t, err := v.fullBackend.Trigger(ctx, name)
	if err != nil {
		return t, err
	}
	if !v.role.HasUnit(t.Start.Unit) {
		return futago.Trigger{}, v.role.Deny("access trigger %q", name)
	}
	r, err := v.reach(ctx)
	if err != nil {
		return futago.Trigger{}, err
	}
	return r.MaskTrigger(futago.TriggerStatus{Trigger: t}).Trigger, nil
}

func (v *roleView) PlanTriggers(ctx context.Context, from, until time.Time) (futago.TriggerPlan, error) {
	p, err := v.fullBackend.PlanTriggers(ctx, from, until)
	p.Starts = access.Filter(p.Starts, func(s futago.PlannedStart) bool { return v.role.HasUnit(s.Unit) })
	return p, err
}

func (v *roleView) checkTrigger(ctx context.Context, t futago.Trigger) error {
	return v.check(ctx, func(r access.Reach) error { return r.CheckTrigger(t) })
}

func (v *roleView) checkStoredTrigger(ctx context.Context, name string) error {
	t, err := v.fullBackend.Trigger(ctx, name)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return nil
	} else if err != nil {
		return err
	}
	if err = v.checkTrigger(ctx, t); futago.CodeOf(err) == futago.CodeForbidden { // it names what is outside
		return v.role.Deny("change trigger %q, which starts or watches something outside its limits", name)
	}
	return err
}

func (v *roleView) PutTrigger(ctx context.Context, a Actor, t futago.Trigger) error {
	_, err := v.SetTriggers(ctx, a, []futago.Trigger{t})
	return err
}

func (v *roleView) SetTriggers(ctx context.Context, a Actor, list []futago.Trigger) ([]string, error) {
	for _, t := range list {
		if err := cmp.Or(v.checkStoredTrigger(ctx, t.Name), v.checkTrigger(ctx, t)); err != nil {
			return nil, fmt.Errorf("trigger %s: %w", t.Name, err)
		}
	}
	return v.fullBackend.SetTriggers(ctx, a, list)
}

func (v *roleView) DeleteTrigger(ctx context.Context, a Actor, name string) error {
	if err := v.checkStoredTrigger(ctx, name); err != nil {
		return err
	}
	return v.fullBackend.DeleteTrigger(ctx, a, name)
}
