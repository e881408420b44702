package manager

import (
	"context"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/kinds"
)

func (s backend) Calendars(ctx context.Context) (states []futago.CalendarState, err error) {
	list, err := s.calendars(ctx)
	if err != nil {
		return nil, err
	}
	ready, err := calendar.Compile(list)
	if err != nil {
		return nil, err
	}
	now := s.m.now()
	for _, c := range list {
		r := ready[c.Name]
		states = append(states, futago.CalendarState{Calendar: c, Operates: r.Operates(now), ChangesAt: r.Changes(now)})
	}
	return states, nil
}

func (s backend) calendars(ctx context.Context) ([]futago.Calendar, error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	return ses.store.Calendars(ctx)
}

func (s backend) Calendar(ctx context.Context, name string) (futago.Calendar, error) {
	ses, err := s.m.session()
	if err != nil {
		return futago.Calendar{}, err
	}
	return ses.store.Calendar(ctx, name)
}

func (s backend) CalendarMonth(ctx context.Context, name string, of futago.Date) ([]futago.CalendarDay, error) {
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

func (s backend) PutCalendar(ctx context.Context, a httpapi.Actor, c futago.Calendar) error {
	return setObjects(ctx, s, a, kinds.Calendars, given(c))
}

func (s backend) DeleteCalendar(ctx context.Context, a httpapi.Actor, name string) error {
	return removeObject(ctx, s, a, kinds.Calendars, name)
}
