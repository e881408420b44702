// Package runapi applies the limits of custom roles to runs.
package runapi

import (
	"cmp"
	"context"
	"slices"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

// limited is the service as a custom role sees it.
type limited struct {
	rest.Limits
	next service.Runs // not embedded: a new method must state its limits to compile
	// jobs finds the unit of a run, whatever the role may read.
	jobs service.Jobs
}

// Limited returns the service within the limits of a custom role.
func Limited(next service.Runs, limits rest.Limits, jobs service.Jobs) service.Runs {
	return limited{limits, next, jobs}
}

// runFilter accepts the runs on the role's nodes, except those of others' job units. A role that operates jobs reads their runs.
// To stop a run, the role must also allow its OS user and its job.
func (v limited) runFilter(ctx context.Context, stopping bool) (func(futago.Run) bool, error) {
	r, err := v.Reach(ctx)
	units := map[string]futago.JobID{}
	return func(run futago.Run) bool {
		o := run.Batch.Order
		return slices.ContainsFunc(v.Role.Parts(), func(role *access.Role) bool {
			isOwnJob := !stopping && o.Session != "" && role.Grants("jobs", access.Operate)
			if !v.Reads("runs") && !isOwnJob {
				return false
			}
			if stopping && (role.CheckUser(o.User) != nil || o.Session != "" && !role.Grants("jobs", access.Operate)) {
				return false
			}
			if visible := (access.Reach{Role: role, Index: r.Index}).Covers(run.Facility); !visible || role.Units == nil || o.Session == "" {
				return visible
			}
			if _, known := units[o.Session]; !known {
				u, _ := v.jobs.SessionUnit(ctx, o.Session) // a run without a readable unit stays hidden
				units[o.Session] = u.ID
			}
			return units[o.Session] != "" && role.HasUnit(units[o.Session])
		})
	}, err
}

func (v limited) Runs(ctx context.Context, q futago.RunQuery) (futago.RunPage, error) {
	visible, err := v.runFilter(ctx, false)
	if err != nil || !v.Reads("runs") {
		return futago.RunPage{}, err
	}
	list, err := rest.FillPage(&q.Before, func() ([]futago.Run, uint64, error) {
		p, err := v.next.Runs(ctx, q)
		return p.Runs, p.Next, err
	}, visible)
	return futago.RunPage{Runs: list, Next: q.Before}, err
}

func (v limited) Run(ctx context.Context, name string) (futago.Run, error) {
	visible, err := v.runFilter(ctx, false)
	if err != nil {
		return futago.Run{}, err
	}
	run, err := v.next.Run(ctx, name)
	if err == nil && !visible(run) {
		return futago.Run{}, v.Role.Deny("access run %q", name)
	}
	return run, err
}

func (v limited) FollowRun(ctx context.Context, name string, from futago.OutputPlace, take func(futago.RunNews) error) error {
	if _, err := v.Run(ctx, name); err != nil {
		return err
	}
	return v.next.FollowRun(ctx, name, from, take)
}

func (v limited) OrderRuns(ctx context.Context, a service.Actor, b futago.RunBatch, targets []futago.FacilityID) (service.OrderedRuns, error) {
	if err := v.Check(ctx, func(r access.Reach) error { return cmp.Or(r.CheckTargets(targets...), r.CheckUser(b.Order.User)) }); err != nil {
		return service.OrderedRuns{}, err
	}
	return v.next.OrderRuns(ctx, a, b, targets)
}

func (v limited) StopRuns(ctx context.Context, a service.Actor, name string, force bool) error {
	allowed, err := v.runFilter(ctx, true)
	runs, failure := v.runsNamed(ctx, name)
	if err = cmp.Or(err, failure); err != nil {
		return err
	}
	for _, run := range runs {
		if !allowed(run) {
			return v.Role.Deny("stop %q", name)
		}
	}
	return v.next.StopRuns(ctx, a, name, force)
}

// runsNamed returns one run or all of a batch.
func (v limited) runsNamed(ctx context.Context, name string) (runs []futago.Run, _ error) {
	for q := (futago.RunQuery{Batch: name, Limit: futago.MaxPage}); ; {
		page, err := v.next.Runs(ctx, q)
		runs, q.Before = append(runs, page.Runs...), page.Next
		if err == nil && len(runs) == 0 {
			run, err := v.next.Run(ctx, name)
			return []futago.Run{run}, err
		} else if err != nil || page.Next == 0 {
			return runs, err
		}
	}
}

// These have no limits beyond the permission of their routes.

func (v limited) RunChanges() uint64 {
	return v.next.RunChanges()
}
