package scheduler

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
)

// ClosedToFile returns the closed calendars that would keep the session of an arrival from loading its file.
func ClosedToFile(ctx context.Context, l ledger.Ledger, js *futago.JobSession) ([]string, error) {
	definitions, err := l.ZonedCalendars(ctx)
	if err != nil {
		return nil, err
	}
	var calendars map[string]*calendar.Calendar
	route := work.FileRoute{
		Top:       batch.Find(&js.Unit.Job, js.Job),
		Variables: work.FileVariables(js.Given, js.Trigger.Values["file"]),
		Unit: func(id futago.JobID) *futago.Job {
			u, failed := l.Store.JobUnit(ctx, id)
			if failed == nil {
				return &u.Job
			}
			if futago.CodeOf(failed) != futago.CodeNotFound {
				err = failed
			}
			return nil
		},
		Operates: func(name string) bool {
			if calendars == nil && err == nil { // most units name none
				calendars, err = calendar.Compile(definitions)
			}
			return !slices.Contains(js.Closed, name) && calendars[name] != nil && calendars[name].Operates(js.Due())
		},
	}
	closed := route.ClosedBy()
	return closed, err
}

// openCalendars makes a session ignore the calendars that are closed to the file of some work, which
// is its own or that around it.
func openCalendars(ctx context.Context, l ledger.Ledger, js *futago.JobSession, workID string) error {
	if len(js.Closed) == 0 {
		return nil
	}
	e, err := l.Find(ctx, workID)
	if e == nil || err != nil || !e.IsArrival() {
		return err
	}
	outer := js
	if js.Unit.ID != e.Unit {
		u, err := l.Store.JobUnit(ctx, e.Unit)
		if futago.CodeOf(err) == futago.CodeNotFound { // that has given the work up
			return nil
		}
		if err != nil {
			return err
		}
		outer = &futago.JobSession{Unit: u, Job: e.Part, Given: e.Given, Trigger: futago.JobTrigger{Values: e.Cause.Values, Due: js.Due()}}
	}
	closed, err := ClosedToFile(ctx, l, outer)
	js.Closed = slices.DeleteFunc(slices.Clone(js.Closed), func(name string) bool { return slices.Contains(closed, name) })
	return err
}
