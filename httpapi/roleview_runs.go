package httpapi

import (
	"cmp"
	"context"
	"slices"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
)

// runFilter accepts the runs on the role's nodes, except those of others' job units.
// To stop a run, the role must also allow its OS user and its job.
func (v *roleView) runFilter(ctx context.Context, stopping bool) (func(futago.Run) bool, error) {
	r, err := v.Reach(ctx)
	units := map[string]futago.JobID{}
	return func(run futago.Run) bool {
		o := run.Batch.Order
		return v.Reads("runs") && slices.ContainsFunc(v.Role.Parts(), func(role *access.Role) bool {
			if stopping && (role.CheckUser(o.User) != nil || o.Session != "" && !role.Grants("jobs", access.Operate)) {
				return false
			}
			if visible := (access.Reach{Role: role, Index: r.Index}).Covers(run.Facility); !visible || role.Units == nil || o.Session == "" {
				return visible
			}
			if _, known := units[o.Session]; !known {
				u, _ := v.allJobs.SessionUnit(ctx, o.Session) // a run without a readable unit stays hidden
				units[o.Session] = u.ID
			}
			return units[o.Session] != "" && role.HasUnit(units[o.Session])
		})
	}, err
}

func (v *roleView) Runs(ctx context.Context, q futago.RunQuery) (futago.RunPage, error) {
	visible, err := v.runFilter(ctx, false)
	if err != nil || !v.Reads("runs") {
		return futago.RunPage{}, err
	}
	list, err := rest.FillPage(&q.Before, func() ([]futago.Run, uint64, error) {
		p, err := v.Backend.Runs(ctx, q)
		return p.Runs, p.Next, err
	}, visible)
	return futago.RunPage{Runs: list, Next: q.Before}, err
}

func (v *roleView) Run(ctx context.Context, name string) (futago.Run, error) {
	visible, err := v.runFilter(ctx, false)
	if err != nil {
		return futago.Run{}, err
	}
	run, err := v.Backend.Run(ctx, name)
	if err == nil && !visible(run) {
		return futago.Run{}, v.Role.Deny("access run %q", name)
	}
	return run, err
}

func (v *roleView) FollowRun(ctx context.Context, name string, from futago.OutputPlace, take func(futago.RunNews) error) error {
	if _, err := v.Run(ctx, name); err != nil {
		return err
	}
	return v.Backend.FollowRun(ctx, name, from, take)
}

func (v *roleView) OrderRuns(ctx context.Context, a Actor, b futago.RunBatch, targets []futago.FacilityID) (OrderedRuns, error) {
	if err := v.Check(ctx, func(r access.Reach) error { return cmp.Or(r.CheckTargets(targets...), r.CheckUser(b.Order.User)) }); err != nil {
		return OrderedRuns{}, err
	}
	return v.Backend.OrderRuns(ctx, a, b, targets)
}

func (v *roleView) StopRuns(ctx context.Context, a Actor, name string, force bool) error {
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
	return v.Backend.StopRuns(ctx, a, name, force)
}

// runsNamed returns one run or all of a batch.
func (v *roleView) runsNamed(ctx context.Context, name string) (runs []futago.Run, _ error) {
	for q := (futago.RunQuery{Batch: name, Limit: futago.MaxPage}); ; {
		page, err := v.Backend.Runs(ctx, q)
		runs, q.Before = append(runs, page.Runs...), page.Next
		if err == nil && len(runs) == 0 {
			run, err := v.Backend.Run(ctx, name)
			return []futago.Run{run}, err
		} else if err != nil || page.Next == 0 {
			return runs, err
		}
	}
}
