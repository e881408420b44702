package catalog

import (
	"context"
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/site/kinds"
)

// findRuns finds the commands that have not ended on the removed nodes.
func (x *aftermath) findRuns(ctx context.Context) error {
	if len(x.removedNodes) == 0 {
		return nil
	}
	for _, state := range []futago.RunState{futago.RunStateGranted, futago.RunStateOrdered} {
		q := futago.RunQuery{State: state, Limit: futago.MaxPage}
		for more := true; more; more = q.Before > 0 {
			page, err := x.Replica.Store.Runs(ctx, q)
			if err != nil {
				return err
			}
			for _, run := range page.Runs {
				if x.removedNodes[run.Facility] {
					x.add(effect.LostRun, objectOf(kinds.Nodes, string(run.Facility)), run.Name)
				}
			}
			q.Before = page.Next
		}
	}
	return nil
}

// findTargets finds the job units that reach a removed node through a scope. One that names the node refers to it.
func (x *aftermath) findTargets(ctx context.Context) error {
	if len(x.removedNodes) == 0 {
		return nil
	}
	places := placesOf(slices.Collect(maps.Keys(x.removedNodes)), x.before)
	units, err := resource.Selected(ctx, x.catalog(), kinds.JobUnits, resource.Referring(resource.ClassFacility, places...))
	for i := range units {
		batch.First(&units[i].Job, func(j *futago.Job) bool {
			scope := futago.FacilityID(j.On)
			if _, isScope := x.before.Scope(scope); !isScope {
				return false
			}
			members := x.before.Nodes(scope)
			lost := slices.IndexFunc(members, func(id futago.FacilityID) bool { return x.removedNodes[id] })
			if lost >= 0 {
				x.add(effect.LostTarget, objectOf(kinds.Nodes, string(members[lost])), string(units[i].ID))
			}
			return lost >= 0
		})
	}
	return err
}
