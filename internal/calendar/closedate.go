package calendar

import (
	"slices"

	"github.com/futago/futago/internal/futago"
)

// minutes marks some minutes of a day and of the night that follows it.
type minutes [2 * minutesOfDay]bool

// CloseDates returns the rules of a calendar after some dates were closed. others has the calendars that it may name.
// A date loses its own hours and its night, but not the night of the day before. One without hours gets no rule.
func CloseDates(given futago.Calendar, others []futago.Calendar, dates []futago.Date, note string) ([]futago.CalendarRule, error) {
	given.TimeZone = "UTC" // it may have none yet, and hours are by the clock
	k := compiler{given: map[string]*futago.Calendar{}, made: map[string]*Calendar{}}
	for i := range others {
		k.given[others[i].Name] = &others[i]
	}
	k.given[given.Name] = &given
	for _, date := range dates {
		delete(k.made, given.Name)
		c, err := k.calendar(given.Name)
		if err != nil {
			return nil, err
		}
		if c.own(date) == (minutes{}) {
			continue
		}
		opensOnlyIt := func(r futago.CalendarRule) bool { return !r.Closed && slices.Equal(r.Days, []string{date.String()}) }
		given.Rules = append(c.closing(date, note), slices.DeleteFunc(slices.Clone(given.Rules), opensOnlyIt)...)
	}
	return given.Rules, nil
}

// closing returns the rules that close a date, if they come first. A closed rule cuts the hours of any day,
// so where it overlaps those of the day before or after, an open rule keeps them.
func (c *Calendar) closing(date futago.Date, note string) (rules []futago.CalendarRule) {
	closed := c.own(date)
	wholeDay := minutesIn([]hours{{0, minutesOfDay}})
	lastNight := c.kept(date-1, &wholeDay, -minutesOfDay)
	for m := range minutesOfDay { // also those that are not open now, because the hours may be edited later
		closed[m] = closed[m] || !lastNight[m+minutesOfDay]
	}
	for _, step := range []int{-1, 1} {
		neighbour := date + futago.Date(step)
		if kept := c.kept(neighbour, &closed, step*minutesOfDay); kept != (minutes{}) {
			rules = append(rules, futago.CalendarRule{Days: []string{neighbour.String()}, Hours: kept.ranges()})
		}
	}
	closing := futago.CalendarRule{Days: []string{date.String()}, Closed: true, Note: note}
	if closed != wholeDay {
		closing.Hours = closed.ranges()
	}
	return append(rules, closing)
}

// own returns the minutes in which the calendar operates because of a day's own rules.
func (c *Calendar) own(d futago.Date) (own minutes) {
	for _, r := range slices.Backward(c.on(d)) {
		r.eachMinute(func(m int) { own[m] = !r.closed })
	}
	today, tomorrow := minutesIn(c.hours(d)), minutesIn(c.hours(d+1))
	for m := range minutesOfDay {
		own[m] = own[m] && today[m]
		own[m+minutesOfDay] = own[m+minutesOfDay] && tomorrow[m]
	}
	return own
}

// kept returns those of a day's own minutes that another day's closed minutes would cut.
// The day begins offset minutes after that other day.
func (c *Calendar) kept(d futago.Date, closed *minutes, offset int) minutes {
	kept := c.own(d)
	for m := range kept {
		at := m + offset
		kept[m] = kept[m] && at >= 0 && at < len(closed) && closed[at]
	}
	return kept
}

func minutesIn(list []hours) (marked minutes) {
	(&rule{hours: list}).eachMinute(func(m int) { marked[m] = true })
	return marked
}

// ranges writes the marked minutes as the hours of a rule.
func (marked *minutes) ranges() (list []string) {
	from := 0
	for m, isMarked := range marked {
		if !isMarked {
			from = m + 1
		} else if m+1 == len(marked) || !marked[m+1] {
			list = append(list, hours{from, m + 1}.String())
		}
	}
	return list
}
