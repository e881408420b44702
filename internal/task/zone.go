package task

import (
	"cmp"
	"context"

	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/futago"
)

// SiteZone is the source of the site's time zone.
var SiteZone = Class(string(sitezone.Class))

// Zone returns the site's time zone.
func (r *Replica) Zone(ctx context.Context) (sitezone.Zone, error) {
	return sitezone.Read(ctx, r.Records())
}

// ZonedCalendars returns all calendars. Like the objects of the next two methods, each has the site's zone unless it names one.
func (r *Replica) ZonedCalendars(ctx context.Context) ([]futago.Calendar, error) {
	return sitezone.Calendars(ctx, r.Records())
}

// ZonedUnit returns a job unit.
func (r *Replica) ZonedUnit(ctx context.Context, id futago.JobID) (futago.JobUnit, error) {
	site, errSite := r.Zone(ctx)
	u, err := r.Store.JobUnit(ctx, id)
	u.TimeZone = site.Or(u.TimeZone)
	return u, cmp.Or(err, errSite)
}

// ZonedTriggers returns all triggers.
func (r *Replica) ZonedTriggers(ctx context.Context) ([]futago.Trigger, error) {
	site, errSite := r.Zone(ctx)
	list, err := r.Store.Triggers(ctx)
	for i := range list {
		list[i] = site.Trigger(list[i])
	}
	return list, cmp.Or(err, errSite)
}
