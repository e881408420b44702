package jobapi

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/site/service"
)

// Rights checks the requests of other subjects that start a job or give work up. They need the
// same right as the request that does so directly.
type Rights struct {
	// All is the service without limits.
	All service.Jobs
	// Operating returns the limits that the account has when it operates jobs.
	Operating func() rest.Limits
	// Scheduling returns those that it has when it writes triggers.
	Scheduling func() rest.Limits
}

// MaySchedule refuses a trigger that the account could not set once its unit is stored.
func (r Rights) MaySchedule(ctx context.Context, u futago.JobUnit, t futago.Trigger) error {
	limits := r.Scheduling()
	if !limits.Role.Grants("triggers", access.Write) {
		return limits.Role.Deny("write triggers")
	}
	reachesUnit := limits.Check(ctx, func(reach access.Reach) error { return reach.CheckUnit(u) })
	return cmp.Or(reachesUnit, limits.CheckStoredTrigger(ctx, t.Name), limits.CheckTrigger(ctx, t), r.MayStart(ctx, u.ID))
}

// MayStart refuses a unit that the account could not start itself.
func (r Rights) MayStart(ctx context.Context, unit futago.JobID) error {
	limits := r.Operating()
	if !limits.Role.Grants("jobs", access.Operate) {
		return limits.Role.Deny("operate jobs")
	}
	return limits.CheckStored(ctx, unit)
}

// MayRedefine refuses a definition that drops owed jobs of work which the account could not waive.
// next is nil for the removal of the unit.
func (r Rights) MayRedefine(ctx context.Context, unit futago.JobID, next *futago.JobUnit) error {
	limits := r.Operating()
	if !limits.Role.Limited() {
		return nil
	}
	list, err := r.All.UnfinishedWork(ctx, unit)
	if err != nil {
		return err
	}
	isKept := func(w work.UnfinishedWork) bool { return next != nil && !dropsOwedJob(next, w.Jobs) }
	return r.mayWaive(ctx, slices.DeleteFunc(list, func(w work.UnfinishedWork) bool { return w.Unit != unit || isKept(w) }))
}

func dropsOwedJob(next *futago.JobUnit, jobs []work.JobRecord) bool {
	return slices.ContainsFunc(jobs, func(j work.JobRecord) bool {
		isOwed := j.State == work.Owed || j.State == work.Unknown
		return isOwed && !hasJob(&next.Job, j.Job)
	})
}

func hasJob(net *futago.Job, id futago.JobID) bool {
	return net.ID == id || slices.ContainsFunc(net.Jobs, func(j futago.Job) bool { return hasJob(&j, id) })
}

func (r Rights) mayWaive(ctx context.Context, list []work.UnfinishedWork) error {
	limits := r.Operating()
	for i := range list {
		var err error
		switch {
		case !limits.Role.Grants("jobs", access.Operate):
			err = limits.Role.Deny("operate jobs")
		case list[i].ID != "": // a file that is still being written has no record yet
			err = checkWork(ctx, r.All, limits, list[i].ID)
		}
		if err != nil {
			return fmt.Errorf("this would give up unfinished work: %w", err)
		}
	}
	return nil
}
