package httpapi

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
)

// A weekly silence has a calendar of its own name. These query parameters store and remove both in one change.
const (
	weeklyDays   = "days"
	weeklyHours  = "hours"
	weeklyZone   = "time_zone"
	withCalendar = "with_calendar"
)

var withCalendarOption = &huma.Param{
	Name: withCalendar, Schema: &huma.Schema{Type: huma.TypeBoolean},
	Description: "Also remove the silence's calendar, if that has the same name and nothing else uses it.",
}

// offeringCalendar lets the setter of a silence set its calendar in the same change.
func offeringCalendar(plain setter) setter {
	text := func(name, description string) *huma.Param {
		return &huma.Param{Name: name, Schema: &huma.Schema{Type: huma.TypeString}, Description: description}
	}
	s := plain
	s.choices = []*huma.Param{
		text(weeklyDays, "Also set a calendar that is open on these days, such as sat,sun. It has the silence's name, and so must the field calendar. Both are stored, or neither."),
		text(weeklyHours, "The hours of that calendar, such as 02:00-04:00."),
		text(weeklyZone, "The time zone of that calendar."),
	}
	s.write = func(ctx context.Context, w write, doc json.RawMessage) (reply shown, _ error) {
		days, hours, zone := optionOf(ctx, weeklyDays), optionOf(ctx, weeklyHours), optionOf(ctx, weeklyZone)
		switch {
		case days+hours+zone == "":
			return plain.write(ctx, w, doc)
		case days == "" || hours == "":
			return reply, fieldProblem("query."+weeklyDays, "a weekly silence needs both days and hours")
		case calendarOf(doc) != w.name:
			return reply, fieldProblem("body.calendar", "must be the silence's own name, because days and hours are given")
		}
		calendar, err := json.Marshal(futago.Calendar{
			Name: w.name, Description: days + " " + hours, TimeZone: zone,
			Rules: []futago.CalendarRule{{Days: strings.Split(days, ","), Hours: []string{hours}}},
		})
		if err != nil {
			return reply, err
		}
		request := w.who.Request
		request.Assumed = append(request.Assumed, resource.Target{Class: kinds.Calendars.Class, Name: w.name})
		request.Along = []resource.Objects{{Kind: kinds.Calendars, Set: []json.RawMessage{calendar}}}
		err = w.to.Objects.InTurn(ctx, w.who, func(ctx context.Context) (err error) {
			if err := refuseOtherCalendar(ctx, w.o.Services.Objects, w.name); err != nil {
				return err
			}
			reply, err = plain.write(ctx, w, doc)
			return err
		})
		return reply, err
	}
	return s
}

// calendarOf returns the calendar that a silence names, or "".
func calendarOf(silence json.RawMessage) string {
	var s struct{ Calendar string }
	_ = json.Unmarshal(silence, &s) // it is absent, or has passed its schema
	return s.Calendar
}

// refuseOtherCalendar keeps a weekly silence from replacing a calendar that only happens to have its name.
func refuseOtherCalendar(ctx context.Context, objects service.Objects, name string) error {
	_, err := objects.GetObject(ctx, kinds.Calendars, name)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return nil
	}
	if err != nil {
		return err
	}
	own, err := ownCalendar(ctx, objects, name)
	if err == nil && own == nil {
		return futago.Errorf(futago.CodeConflict, "calendar %q exists already", name).WithAction("choose another name")
	}
	return err
}

// ownCalendar returns the calendar of a stored weekly silence, and nothing for any other name.
func ownCalendar(ctx context.Context, objects service.Objects, silence string) ([]resource.Target, error) {
	stored, err := objects.GetObject(ctx, alert.Silences, silence)
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
		return nil, err
	}
	if calendarOf(stored.Value) != silence {
		return nil, nil
	}
	return []resource.Target{{Class: kinds.Calendars.Class, Name: silence}}, nil
}

// removingCalendar lets the remover of a silence take its calendar along.
func removingCalendar(plain remover) remover {
	r := plain
	r.options = []*huma.Param{withCalendarOption}
	r.write = func(ctx context.Context, w write) error {
		if !flagOf(ctx, withCalendar) {
			return plain.write(ctx, w)
		}
		return w.to.Objects.InTurn(ctx, w.who, func(ctx context.Context) (err error) {
			if w.who.Request.RemovedToo, err = ownCalendar(ctx, w.to.Objects, w.name); err != nil {
				return err
			}
			return plain.write(ctx, w)
		})
	}
	return r
}
