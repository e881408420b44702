package calendar

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/tzdata/zone"
)

// maxParts bounds the rules of a calendar with their days and hours, and so the work
// that it makes.
const maxParts = 2000

// Compile makes calendars ready to be asked, by their names. Whatever they refer to must
// be among them. It fails with CodeInvalid and names the first wrong field.
func Compile(list []futago.Calendar) (map[string]*Calendar, error) {
	k := compiler{given: map[string]*futago.Calendar{}, made: map[string]*Calendar{}}
	for i := range list {
		k.given[list[i].Name] = &list[i]
	}
	for i := range list {
		if _, err := k.calendar(list[i].Name); err != nil {
			return nil, err
		}
	}
	return k.made, nil
}

type compiler struct {
	given map[string]*futago.Calendar
	made  map[string]*Calendar // nil for those under way
}

func (k *compiler) calendar(name string) (*Calendar, error) {
	given, exists := k.given[name]
	made, begun := k.made[name]
	switch {
	case !exists:
		return nil, futago.Errorf(futago.CodeInvalid, "calendar %q does not exist", name).WithAction("create it first")
	case begun && made == nil:
		return nil, futago.Errorf(futago.CodeInvalid, "calendar %q has a circular reference to itself", name).WithAction("remove one of the references")
	case begun:
		return made, nil
	}
	k.made[name] = nil
	c, err := k.compile(given)
	if err != nil {
		return nil, fmt.Errorf("calendar %q: %w", name, err)
	}
	k.made[name] = c
	return c, nil
}

func (k *compiler) compile(given *futago.Calendar) (c *Calendar, err error) {
	c = &Calendar{name: given.Name, from: given.From, until: given.Until}
	if c.zone, err = zone.Load(cmp.Or(given.TimeZone, "UTC")); err != nil {
		return nil, err
	}
	if c.until != 0 && c.until < c.from {
		return nil, futago.Errorf(futago.CodeInvalid, "until: %s is before %s", c.until, c.from)
	}
	if c.workweek, err = weekdayColumn.parse(cmp.Or(given.Workweek, "mon-fri")); err != nil {
		return nil, fmt.Errorf("workweek: %w", err)
	}
	for _, name := range given.Holidays {
		h, err := k.calendar(name)
		if err != nil {
			return nil, fmt.Errorf("holidays: %w", err)
		}
		c.holidays = append(c.holidays, h)
	}
	parts := 0
	for i := range given.Rules {
		r := &given.Rules[i]
		if parts += 1 + len(r.Days) + len(r.Hours); parts > maxParts {
			return nil, futago.Errorf(futago.CodeInvalid, "rules: there are more than %d rules, days and hours", maxParts).
				WithAction("divide them among several calendars")
		}
		made, err := compileRule(i, r)
		if err != nil {
			return nil, fmt.Errorf("rules[%d]: %w", i, err)
		}
		c.rules = append(c.rules, made)
	}
	return c, nil
}

func compileRule(order int, given *futago.CalendarRule) (rule, error) {
	r := rule{order: order, closed: given.Closed, note: given.Note}
	for _, text := range given.Days {
		d, err := parseDays(text)
		if err != nil {
			return r, fmt.Errorf("days: %w", err)
		}
		r.days = append(r.days, d)
	}
	for _, text := range given.Hours {
		h, err := parseHours(text)
		if err != nil {
			return r, fmt.Errorf("hours: %w", err)
		}
		r.hours = append(r.hours, h)
	}
	if len(r.hours) == 0 {
		r.hours = slices.Clone(wholeDay)
	}
	return r, nil
}
