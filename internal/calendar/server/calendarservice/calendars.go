// Package calendarservice answers the requests about the days and operating hours of calendars.
package calendarservice

import (
	"context"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
)

// Service implements [service.Calendars].
type Service struct{ *serve.Host }

func (s Service) Calendars(ctx context.Context) (states []futago.CalendarState, err error) {
	list, err := s.calendars(ctx)
	if err != nil {
		return nil, err
	}
	ready, err := calendar.Compile(list)
	if err != nil {
		return nil, err
	}
	now := s.Env.Now()
	for _, c := range list {
		r := ready[c.Name]
		states = append(states, futago.CalendarState{Calendar: c, Operates: r.Operates(now), ChangesAt: r.Changes(now)})
	}
	return states, nil
}

func (s Service) calendars(ctx context.Context) ([]futago.Calendar, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return replica.ZonedCalendars(ctx)
}

func (s Service) CalendarMonth(ctx context.Context, name string, of futago.Date) ([]futago.CalendarDay, error) {
	list, err := s.calendars(ctx)
	if err != nil {
		return nil, err
	}
	ready, err := calendar.Compile(list)
	if err != nil {
		return nil, err
	}
	c, exists := ready[name]
	if !exists {
		return nil, futago.Errorf(futago.CodeNotFound, "calendar %q does not exist", name)
	}
	return c.Month(of), nil
}

func (s Service) TimeZone(ctx context.Context) (sitezone.Zone, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return "", err
	}
	return replica.Zone(ctx)
}
