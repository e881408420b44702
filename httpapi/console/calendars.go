package console

import (
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/tzdata/zone"
)

func (c *console) calendarsPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	list, err := c.o.Services.Calendars.Calendars(r.Context())
	if err != nil {
		return err
	}
	return c.show(w, r, "calendars", page{Title: "Calendars", Nav: "/calendars", Caller: who, Body: list})
}

// calendarBody is a month of a calendar.
type calendarBody struct {
	futago.CalendarState
	Month time.Time // its first day
	// Weeks begin on Monday. Days of other months are nil.
	Weeks          [][7]*dayCell
	Earlier, Later string
	// HolidaysOf are the calendars whose holidays are the days on which it operates.
	HolidaysOf []string
}

// dayCell is a day in the month.
type dayCell struct {
	futago.CalendarDay
	Number         int
	Today, Weekend bool
}

// Whole reports whether the calendar operates all day.
func (d *dayCell) Whole() bool { return len(d.Hours) == 1 && d.Hours[0] == "00:00-24:00" }

// Weekday is the short name of its day of the week.
func (d *dayCell) Weekday() string { return d.Date.UTC().Format("Mon") }

// Look is the day as a CSS class.
func (d *dayCell) Look() string {
	switch {
	case len(d.Hours) == 0:
		return "closed"
	case d.Whole():
		return "whole"
	}
	return "hours"
}

const monthLayout = "2006-01"

func (c *console) calendarPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	name := chi.URLParam(r, "name")
	list, err := c.o.Services.Calendars.Calendars(r.Context())
	if err != nil {
		return err
	}
	i := slices.IndexFunc(list, func(s futago.CalendarState) bool { return s.Name == name })
	if i < 0 {
		return futago.Errorf(futago.CodeNotFound, "there is no calendar %q", name).WithAction("go back to the list")
	}
	b := calendarBody{CalendarState: list[i]}
	for i := range list {
		if slices.Contains(list[i].Holidays, name) {
			b.HolidaysOf = append(b.HolidaysOf, list[i].Name)
		}
	}
	now := c.o.Now()
	if its, err := zone.Load(b.TimeZone); err == nil {
		now = now.In(its)
	}
	today := futago.DateOf(now)
	month, err := time.Parse(monthLayout, typed(r.URL.Query().Get("month")))
	if err != nil || futago.DateOf(month) <= 0 {
		month = today.UTC()
	}
	b.Month = time.Date(month.Year(), month.Month(), 1, 0, 0, 0, 0, time.UTC)
	days, err := c.o.Services.Calendars.CalendarMonth(r.Context(), name, futago.DateOf(b.Month))
	if err != nil {
		return err
	}
	b.Weeks = weeksOf(days, today)
	other := func(months int) string {
		return link("/calendars/"+url.PathEscape(name), url.Values{"month": {b.Month.AddDate(0, months, 0).Format(monthLayout)}})
	}
	b.Earlier, b.Later = other(-1), other(1)
	return c.show(w, r, "calendar", page{Name: name, Nav: "/calendars", Caller: who, Body: b})
}

func weeksOf(days []futago.CalendarDay, today futago.Date) (weeks [][7]*dayCell) {
	for _, d := range days {
		t := d.Date.UTC()
		column := (int(t.Weekday()) + 6) % 7
		if weeks == nil || column == 0 {
			weeks = append(weeks, [7]*dayCell{})
		}
		weeks[len(weeks)-1][column] = &dayCell{CalendarDay: d, Number: t.Day(), Today: d.Date == today, Weekend: column > 4}
	}
	return weeks
}
