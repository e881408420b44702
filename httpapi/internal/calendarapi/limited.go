// Package calendarapi applies the limits of custom roles to calendars.
package calendarapi

import (
	"context"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

// limited is the service as a custom role sees it.
type limited struct {
	rest.Limits
	next service.Calendars // not embedded: a new method must state its limits to compile
}

// Limited returns the service within the limits of a custom role.
func Limited(next service.Calendars, limits rest.Limits) service.Calendars {
	return limited{limits, next}
}

// These have no limits beyond the permission of their routes.

func (v limited) Calendars(ctx context.Context) ([]futago.CalendarState, error) {
	return v.next.Calendars(ctx)
}

func (v limited) CalendarMonth(ctx context.Context, name string, of futago.Date) ([]futago.CalendarDay, error) {
	return v.next.CalendarMonth(ctx, name, of)
}

func (v limited) TimeZone(ctx context.Context) (sitezone.Zone, error) {
	return v.next.TimeZone(ctx)
}
