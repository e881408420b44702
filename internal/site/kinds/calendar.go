package kinds

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/textfile"
)

// Calendars declares calendars.
var Calendars = resource.Declare(resource.Declaration[futago.Calendar]{
	Name: "calendar", Plural: "calendars", Class: resource.ClassCalendar, Write: futago.RoleOperator,
	Doc: `Days are strings like "mon-fri", "2nd tue" or "25th day or previous business day", hours like "09:00-17:30" or, for a night, "22:00-26:00". ` +
		"The calendars that it names must exist.",
	Example: "name: office\ntime_zone: Asia/Tokyo\nrules:\n  - {days: business day, hours: 09:00-17:30}",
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
	CheckAll: func(_ context.Context, _ resource.Catalog, before, after []futago.Calendar, changed int) ([]string, error) {
		compiled, err := calendar.Compile(after)
		var judge calendar.Judge
		for i := 0; err == nil && i < changed; i++ {
			c := &after[i]
			if slices.ContainsFunc(before, func(old futago.Calendar) bool { return old.Name == c.Name && reflect.DeepEqual(old.Rules, c.Rules) }) {
				continue
			}
			if _, err := judge.DeadRule(compiled[c.Name], c); err != nil {
				return nil, fmt.Errorf("calendar %q: %w", c.Name, err)
			}
			if judge.IsExhausted() {
				return []string{fmt.Sprintf("calendar %q and those after it were not checked for rules that can never apply, because that would take too long", c.Name)}, nil
			}
		}
		return nil, err
	},
	References: func(c *futago.Calendar) []resource.Ref {
		return resource.Members(resource.Ref{Field: "holidays", Class: resource.ClassCalendar}, &c.Holidays)
	},
})
