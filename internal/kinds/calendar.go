package kinds

import (
	"context"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/calendar"
	"github.com/futago/futago/internal/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/textfile"
)

// Calendars declares calendars.
var Calendars = &resource.Declaration[futago.Calendar]{
	Info: resource.Info{
		Name: "calendar", Plural: "calendars", Class: resource.ClassCalendar, Write: futago.RoleOperator,
		Doc: `Days are strings like "mon-fri", "2nd tue" or "25th day or previous business day", hours like "09:00-17:30" or, for a night, "22:00-26:00". ` +
			"The calendars that it names must exist.",
		Example: "name: office\ntime_zone: Asia/Tokyo\nrules:\n  - {days: business day, hours: 09:00-17:30}",
	},
	Validate: func(c *futago.Calendar) error { // stores the spellings that every release reads
		for _, r := range c.Rules {
			for i := range r.Days {
				r.Days[i] = textfile.Dates(r.Days[i])
			}
		}
		return nil
	},
	ValidateAll: func(all []futago.Calendar) error {
		_, err := calendar.Compile(all)
		return err
	},
	InUse: calendarInUse,
}

// calendarInUse checks calendars, job units and triggers, which declare no references.
func calendarInUse(ctx context.Context, r record.Reader, name string) error {
	calendars, err := record.Class[futago.Calendar](resource.ClassCalendar).Scan(ctx, r, record.Range{})
	if err != nil {
		return err
	}
	var users []string
	for _, c := range calendars {
		if slices.Contains(c.Holidays, name) {
			users = append(users, c.Name)
		}
	}
	if users != nil {
		return futago.Errorf(futago.CodeConflict, "calendar %q has the holidays of %s", name, strings.Join(users, ", ")).WithAction("change those calendars first")
	}
	units, err := record.Class[futago.JobUnit](resource.ClassJobUnit).Scan(ctx, r, record.Range{})
	if err != nil {
		return err
	}
	for _, u := range units {
		if usesCalendar(u.Job, name) {
			return resource.InUseError("job unit", string(u.ID), "calendar", name)
		}
	}
	triggers, err := record.Class[futago.Trigger]("trigger").Scan(ctx, r, record.Range{})
	for _, t := range triggers {
		if t.Schedule != nil && t.Schedule.Calendar == name {
			return futago.Errorf(futago.CodeConflict, "trigger %q needs calendar %q", t.Name, name).WithAction("change or remove the trigger first")
		}
	}
	return err
}

func usesCalendar(j futago.Job, name string) bool {
	return j.Calendar == name || slices.ContainsFunc(j.Jobs, func(j futago.Job) bool { return usesCalendar(j, name) })
}
