package catalog

import (
	"cmp"
	"context"
	"slices"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
)

// Unfit returns the enabled triggers that cannot start one of some units, for example because it asks
// for a variable that they do not give.
func Unfit(ctx context.Context, c resource.Catalog, units ...futago.JobUnit) (links []resource.Link, _ error) {
	all, errTriggers := kinds.TriggersOf(ctx, c, units)
	stored, errCalendars := kinds.Calendars.All(ctx, c.Reader)
	calendars, err := calendar.Compile(stored)
	if err := cmp.Or(errTriggers, errCalendars, err); err != nil {
		return nil, err
	}
	for _, t := range all {
		if i := slices.IndexFunc(units, func(u futago.JobUnit) bool { return u.ID == t.Start.Unit }); i >= 0 {
			links = append(links, unfit(t, units[i], calendars)...)
		}
	}
	return links, nil
}

// unfit returns the link from a trigger to its unit, if it cannot start that.
func unfit(t futago.Trigger, u futago.JobUnit, calendars map[string]*calendar.Calendar) []resource.Link {
	if t.Disabled || u.ID == "" {
		return nil
	}
	x, err := trigger.New(t, calendars)
	if err == nil {
		err = x.Fits(u)
	}
	if err == nil || futago.CodeOf(err) == futago.CodeNotFound { // a missing job is an ordinary dangling reference
		return nil
	}
	return []resource.Link{{Kind: kinds.Triggers.Name, Object: t.Name, Field: "start", To: kinds.FittingUnit(u.ID), Problem: err.Error()}}
}

// Broken returns the stored references that lead nowhere, or to something unsuitable.
func Broken(ctx context.Context, r *task.Replica) ([]resource.Link, error) {
	v, err := sharedReview.Of(r).Get(ctx, r)
	if err != nil {
		return nil, err
	}
	return slices.Clone(v.broken), v.unchecked
}
