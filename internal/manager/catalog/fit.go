package catalog

import (
	"cmp"
	"context"
	"slices"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
)

// Unfit returns the enabled triggers that cannot start their unit, for example because it asks
// for a variable that they do not give. With units, it checks only against these.
func Unfit(ctx context.Context, r record.Reader, units ...futago.JobUnit) (links []resource.Link, _ error) {
	all, errTriggers := kinds.TriggersOf(ctx, r, units)
	stored, errCalendars := kinds.Calendars.All(ctx, r)
	calendars, err := calendar.Compile(stored)
	if err := cmp.Or(errTriggers, errCalendars, err); err != nil {
		return nil, err
	}
	for _, t := range all {
		var u futago.JobUnit
		if i := slices.IndexFunc(units, func(u futago.JobUnit) bool { return u.ID == t.Start.Unit }); i >= 0 {
			u = units[i]
		} else if len(units) == 0 {
			if u, _, err = kinds.JobUnits.Records().Get(ctx, r, string(t.Start.Unit)); err != nil {
				return nil, err
			}
		}
		if t.Disabled || u.ID == "" {
			continue
		}
		x, err := trigger.New(t, calendars)
		if err == nil {
			err = x.Fits(u)
		}
		// A missing job is an ordinary dangling reference.
		if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
			links = append(links, resource.Link{Kind: kinds.Triggers.Name, Object: t.Name, Field: "start", To: kinds.FittingUnit(u.ID), Problem: err.Error()})
		}
	}
	return links, nil
}

// Broken returns the stored references that lead nowhere, or to something unsuitable.
func Broken(ctx context.Context, r *task.Replica) ([]resource.Link, error) {
	dangling, err := Of(r, nil).Dangling(ctx)
	unfit, failure := Unfit(ctx, r.Records())
	return append(dangling, unfit...), cmp.Or(err, failure)
}
