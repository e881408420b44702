package catalog

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/loss"
)

// refuseLosses refuses a plan that loses work or data, unless the request forces it. A silence counts only
// if its object may continue under another name. futago apply decides that for all its requests together.
func (p plan) refuseLosses(request *resource.Request) error {
	if request.Force {
		return nil
	}
	return loss.Refusal(slices.DeleteFunc(slices.Clone(p.losses), func(l effect.Loss) bool {
		return l.Kind == effect.LostSilence && !p.mayRename
	}))
}

// findBacklogs finds the removed destinations that are failing, and whose receiver no other has.
func (x *aftermath) findBacklogs(ctx context.Context) error {
	return eachRewrite(ctx, x, destination.Destinations, func(old, next *destination.Destination) error {
		if next != nil {
			return nil
		}
		after := x.newOverlay(x.before, futago.RepositoryChange{})
		if err := after.add(record.Batch{Writes: x.writes}, resource.Outcome{}, nil); err != nil {
			return err
		}
		others, err := destination.Destinations.All(ctx, after)
		if err != nil || slices.ContainsFunc(others, old.SharesReceiver) {
			return err
		}
		return alert.EachOpenSubject(ctx, x.Replica.Records(), func(s alert.Subject) {
			if s.Source == alert.FromSystem && s.Name == destination.FailedAlert && s.Key == old.Name {
				x.losses = append(x.losses, effect.Loss{Kind: effect.LostBacklog, Of: objectOf(destination.Destinations, old.Name), What: old.Name, NeedsForce: true})
			}
		})
	})
}
