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

// findBacklogs finds the failing destinations that are removed or change between samples and events, and whose receiver no other has.
func (x *aftermath) findBacklogs(ctx context.Context) error {
	return eachRewrite(ctx, x, destination.Destinations, func(old, next *destination.Destination) error {
		keepsCursor := next != nil && (next.RemoteWrite == nil) == (old.RemoteWrite == nil)
		if keepsCursor {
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
		failing, err := isFailing(ctx, x.Replica.Records(), old.Name)
		if failing {
			x.losses = append(x.losses, effect.Loss{Kind: effect.LostBacklog, Of: objectOf(destination.Destinations, old.Name), What: old.Name, NeedsForce: true})
		}
		return err
	})
}

// isFailing reports whether a destination has its alert, or a backlog from a failure, which may be too recent for an alert.
func isFailing(ctx context.Context, r record.Reader, name string) (bool, error) {
	cursor, _, err := destination.Cursors.Get(ctx, r, name)
	if err != nil {
		return false, err
	}
	hasAlert := false
	err = alert.EachOpenSubject(ctx, r, func(s alert.Subject) {
		if s.Source == alert.FromSystem && s.Name == destination.FailedAlert && s.Key == name {
			hasAlert = true
		}
	})
	return hasAlert || cursor.Problem != "", err
}
