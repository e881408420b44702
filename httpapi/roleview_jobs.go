package httpapi

import (
	"context"
	"time"

	"github.com/futago/futago/httpapi/internal/jobapi"
	"github.com/futago/futago/httpapi/internal/redact"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/site/service"
)

// jobRights returns what the account may do to jobs, whichever permission its request has needed.
func (v *roleView) jobRights() jobapi.Rights {
	return jobapi.Rights{All: v.allJobs, Operating: func() rest.Limits { return v.needing(rest.Operates("jobs").Permission).Limits }}
}

func (v *roleView) JobUnits(ctx context.Context) ([]futago.JobUnitHead, error) {
	all, err := v.Backend.JobUnits(ctx)
	return access.Filter(all, func(u futago.JobUnitHead) bool { return v.Reads("jobs") && v.Role.HasUnit(u.ID) }), err
}

func (v *roleView) JobUnit(ctx context.Context, id futago.JobID) (futago.JobUnit, error) {
	if err := v.Role.CheckUnitName(id); err != nil {
		return futago.JobUnit{}, err
	}
	return v.Backend.JobUnit(ctx, id)
}

// PlanJobs needs the unit's nodes, because a plan shows their variables.
func (v *roleView) PlanJobs(ctx context.Context, s futago.JobStart, at time.Time) ([]futago.JobStep, error) {
	if err := v.CheckStored(ctx, s.Unit); err != nil {
		return nil, err
	}
	return v.Backend.PlanJobs(ctx, s, at)
}

func (v *roleView) PutJobUnit(ctx context.Context, a Actor, u futago.JobUnit) ([]string, error) {
	return v.services.Objects.SetJobUnits(ctx, service.Actor(a), []futago.JobUnit{u})
}

func (v *roleView) DeleteJobUnit(ctx context.Context, a Actor, id futago.JobID) error {
	if err := v.CheckStored(ctx, id); err != nil {
		return err
	}
	if err := v.jobRights().MayRedefine(ctx, id, nil); err != nil {
		return err
	}
	return v.Backend.DeleteJobUnit(ctx, a, id)
}

func (v *roleView) Sessions(ctx context.Context, q futago.SessionQuery) (futago.SessionPage, error) {
	if !v.Reads("jobs") {
		return futago.SessionPage{}, nil
	}
	list, err := rest.FillPage(&q.Before, func() ([]futago.SessionHead, uint64, error) {
		p, err := v.Backend.Sessions(ctx, q)
		return p.Sessions, p.Next, err
	}, func(s futago.SessionHead) bool { return v.Role.HasUnit(s.Unit) })
	for i := range list {
		list[i].SessionStart = redact.Inputs(v.Role, list[i].SessionStart, list[i].Whole.Job)
	}
	return futago.SessionPage{Sessions: list, Next: q.Before}, err
}

func (v *roleView) Session(ctx context.Context, id string) (futago.SessionDetail, error) {
	s, err := v.Backend.Session(ctx, id)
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

func (v *roleView) StartSession(ctx context.Context, a Actor, s futago.JobStart) (string, error) {
	if err := v.CheckStored(ctx, s.Unit); err != nil {
		return "", err
	}
	return v.Backend.StartSession(ctx, a, s)
}

func (v *roleView) OperateSession(ctx context.Context, a Actor, op futago.JobOperation) error {
	u, err := v.allJobs.SessionUnit(ctx, op.Session)
	if err == nil {
		err = v.Check(ctx, func(r access.Reach) error { return r.CheckUnit(u) })
	}
	if err == nil && op.Verb == batch.Resume { // another session of its work may continue instead
		err = jobapi.CheckWork(ctx, v.allJobs, v.Limits, op.Session)
	}
	if err != nil {
		return err
	}
	return v.Backend.OperateSession(ctx, a, op)
}

func (v *roleView) Triggers(ctx context.Context) ([]futago.TriggerStatus, error) {
	r, err := v.Reach(ctx)
	if err != nil || !v.Reads("triggers") {
		return nil, err
	}
	all, err := v.Backend.Triggers(ctx)
	list := access.Filter(all, func(t futago.TriggerStatus) bool { return v.Role.HasUnit(t.Start.Unit) })
	for i := range list {
		list[i] = r.MaskTrigger(list[i])
	}
	return list, err
}

func (v *roleView) Trigger(ctx context.Context, name string) (futago.Trigger, error) {
	t, err := v.Backend.Trigger(ctx, name)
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

func (v *roleView) PlanTriggers(ctx context.Context, from, until time.Time) (futago.TriggerPlan, error) {
	p, err := v.Backend.PlanTriggers(ctx, from, until)
	p.Starts = access.Filter(p.Starts, func(s futago.PlannedStart) bool { return v.Role.HasUnit(s.Unit) })
	return p, err
}

func (v *roleView) PutTrigger(ctx context.Context, a Actor, t futago.Trigger) error {
	_, err := v.services.Objects.SetTriggers(ctx, service.Actor(a), []futago.Trigger{t})
	return err
}

func (v *roleView) DeleteTrigger(ctx context.Context, a Actor, name string) error {
	if err := v.CheckStoredTrigger(ctx, name); err != nil {
		return err
	}
	return v.Backend.DeleteTrigger(ctx, a, name)
}
