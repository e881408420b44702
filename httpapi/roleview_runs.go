package httpapi

import (
	"cmp"
	"context"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/access"
)

// runFilter accepts the runs on the role's nodes, except those of others' job units.
func (v *roleView) runFilter(ctx context.Context) (func(futago.Run) bool, error) {
	r, err := v.reach(ctx)
	sessions := map[string]bool{"": true}
	return func(run futago.Run) bool {
		if visible := v.reads("runs") && r.Covers(run.Facility); !visible || r.Units == nil {
			return visible
		}
		id := run.Batch.Order.Session
		if _, known := sessions[id]; !known {
			u, err := v.SessionUnit(ctx, id)
			sessions[id] = err == nil && r.HasUnit(u.ID)
		}
		return sessions[id]
	}, err
}

func (v *roleView) Runs(ctx context.Context, q futago.RunQuery) (futago.RunPage, error) {
	visible, err := v.runFilter(ctx)
	if err != nil || !v.reads("runs") {
		return futago.RunPage{}, err
	}
	list, err := fillPage(&q.Before, func() ([]futago.Run, uint64, error) {
		p, err := v.fullBackend.Runs(ctx, q)
		return p.Runs, p.Next, err
	}, visible)
	return futago.RunPage{Runs: list, Next: q.Before}, err
}

func (v *roleView) Run(ctx context.Context, name string) (futago.Run, error) {
	visible, err := v.runFilter(ctx)
	if err != nil {
		return futago.Run{}, err
	}
	run, err := v.fullBackend.Run(ctx, name)
	if err == nil && !visible(run) {
		return futago.Run{}, v.role.Deny("access run %q", name)
	}
	return run, err
}

func (v *roleView) FollowRun(ctx context.Context, name string, from futago.OutputPlace, take func(futago.RunNews) error) error {
	if _, err := v.Run(ctx, name); err != nil {
		return err
	}
	return v.fullBackend.FollowRun(ctx, name, from, take)
}

func (v *roleView) OrderRuns(ctx context.Context, a Actor, b futago.RunBatch, targets []futago.FacilityID) (OrderedRuns, error) {
	if err := v.check(ctx, func(r access.Reach) error { return cmp.Or(r.CheckTargets(targets...), r.CheckUser(b.Order.User)) }); err != nil {
		return OrderedRuns{}, err
	}
	return v.fullBackend.OrderRuns(ctx, a, b, targets)
}

func (v *roleView) StopRuns(ctx context.Context, a Actor, name string, force bool) error {
	visible, err := v.runFilter(ctx)
	runs, failure := v.runsNamed(ctx, name)
	if err = cmp.Or(err, failure); err != nil {
		return err
	}
	for _, run := range runs {
		if o := run.Batch.Order; !visible(run) || v.role.CheckUser(o.User) != nil || o.Session != "" && !v.role.Grants("jobs", access.Operate) {
			return v.role.Deny("stop %q", name)
		}
	}
	return v.fullBackend.StopRuns(ctx, a, name, force)
}

// runsNamed returns one run or all of a batch.
func (v *roleView) runsNamed(ctx context.Context, name string) (runs []futago.Run, _ error) {
	for q := (futago.RunQuery{Batch: name, Limit: futago.MaxPage}); ; {
		page, err := v.fullBackend.Runs(ctx, q)
		if runs, q.Before = append(runs, page.Runs...), page.Next; err == nil && len(runs) == 0 {
			run, err := v.fullBackend.Run(ctx, name)
			return []futago.Run{run}, err
		} else if err != nil || page.Next == 0 {
			return runs, err
		}
	}
}
