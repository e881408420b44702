package hinemos

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
)

const dayMinutes = 24 * 60

// weekdays are numbered from 1 in Hinemos.
var weekdays = [...]string{"sun", "mon", "tue", "wed", "thu", "fri", "sat"}

// detail is a calendar's rule with its hours in minutes.
type detail struct {
	futago.CalendarRule
	from, to int
}

func (c *converter) calendar(id string) string {
	if id != "" && c.calendars[id] == "" {
		c.fail("its calendar %q is not imported", id)
	}
	return c.calendars[id]
}

func (c *converter) convertCalendars() {
	patterns := map[string][]time.Time{}
	all := c.items("calendar", "calendarInfo")
	c.each(c.byID("calendar pattern", "calendarPatternId", c.items("calendarPattern", "calendarPatternInfo")), func(id string, e *element) {
		dates := []time.Time{}
		for _, d := range e.all("calendarPatternDetailInfo") {
			t, err := time.Parse("2006-1-2", d.word("yearNo")+"-"+d.word("monthNo")+"-"+d.word("dayNo"))
			dates = append(dates, t)
			if !c.ok(err) {
				return
			}
		}
		e.ignore("calendarPatternName")
		patterns[id] = dates
		if !slices.ContainsFunc(all, func(e *element) bool { return groupBy(e.all("calendarDetailInfo"), "calendarPatternId")[id] != nil }) {
			c.fail("no calendar uses it")
		}
	})
	c.each(c.byID("calendar", "calendarId", all), func(id string, e *element) {
		list := c.calendarsOf(id, e, patterns)
		if c.ok(calendar.DropDeadRules(list)) {
			c.Calendars, c.calendars[id] = append(c.Calendars, list...), objectName(id)
		}
	})
}

// calendarsOf returns a calendar, preceded by the list of its closed days if it moves days.
func (c *converter) calendarsOf(id string, e *element, patterns map[string][]time.Time) []futago.Calendar {
	out := futago.Calendar{
		Name: c.named(id, objectName(id)), Description: join(": ", e.word("calendarName"), e.word("description")), TimeZone: c.TimeZone,
		From: c.validity(e, "validTimeFrom", 0), Until: c.validity(e, "validTimeTo", -time.Second),
	}
	var earlier []detail
	var closed []string
	for _, source := range e.ordered("calendarDetailInfo", "orderNo") {
		d := c.detail(source, patterns)
		moves, hours, limit := source.flag("substituteFlg"), source.number("substituteTime", 24), source.number("substituteLimit", 10)
		if moves && !d.Closed {
			if days := c.closedDays(earlier, d); days != nil {
				if closed != nil && !slices.Equal(closed, days) || hours != 24 && hours != -24 || d.to > dayMinutes {
					c.fail("days can be substituted only by 24 hours, within one day, and around one set of closed days")
				}
				closed = days
				for i := range d.Days {
					d.Days[i] += fmt.Sprintf(" or %s business day within %d days", map[int]string{24: "next", -24: "previous"}[hours], min(limit, 31))
				}
				if limit > 31 {
					c.approximate("a day moves by at most 31 days, not %d", limit)
				}
			}
		}
		if len(d.Days) > 0 && d.from != d.to {
			earlier, out.Rules = append(earlier, d), append(out.Rules, d.CalendarRule)
		}
	}
	if out.Rules == nil {
		out.Rules = []futago.CalendarRule{{Days: []string{"day"}, Closed: true}}
	}
	if closed == nil {
		return []futago.Calendar{out}
	}
	out.Workweek, out.Holidays = "sun-sat", []string{stem(id) + "closed"}
	return []futago.Calendar{{Name: out.Holidays[0], Description: "The closed days of " + id, TimeZone: c.TimeZone, Rules: []futago.CalendarRule{{Days: closed}}}, out}
}

func (c *converter) closedDays(earlier []detail, d detail) (days []string) {
	for _, x := range earlier {
		switch {
		case !x.Closed, x.to <= d.from, x.from >= d.to && x.to <= dayMinutes:
		case x.from > d.from || x.to < d.to || x.to > dayMinutes:
			c.fail("it substitutes days that are closed for only a part of their hours")
		default:
			days = append(days, x.Days...)
		}
	}
	return days
}

func (c *converter) validity(e *element, field string, offset time.Duration) futago.Date {
	if e.word(field) == "" {
		return 0
	}
	t, err := time.Parse("2006-1-2 15:04:05", strings.ReplaceAll(e.word(field), "/", "-"))
	if err != nil {
		c.fail("%s is not a valid time", field)
	} else if clock := t.Format(time.TimeOnly); clock != "00:00:00" && (offset == 0 || clock != "23:59:59") {
		c.approximate("%s is extended to the whole day", field)
	}
	return futago.DateOf(t.Add(offset))
}

// minutes reads [-]HH:mm[:ss], and rounds up.
func (c *converter) minutes(text string) int {
	var h, m, s uint16
	digits, negative := strings.CutPrefix(text, "-")
	if _, err := fmt.Sscanf(digits+":0", "%d:%d:%d", &h, &m, &s); err != nil || m > 59 || s > 59 {
		c.fail("%q is not a valid time", text)
	}
	if s != 0 {
		c.approximate("%s is rounded up to a whole minute", text)
	}
	if negative {
		return -int(h)*60 - int(m)
	}
	return int(h)*60 + int(m+min(s, 1))
}

func clockText(minutes int) string { return fmt.Sprintf("%02d:%02d", minutes/60, minutes%60) }

func (c *converter) detail(e *element, patterns map[string][]time.Time) detail {
	d := detail{from: c.minutes(cmp.Or(e.word("startTime"), "00:00")), to: c.minutes(cmp.Or(e.word("endTime"), "24:00"))}
	start := (d.from%dayMinutes + dayMinutes) % dayMinutes
	shift := e.number("afterDay", 0) + (d.from-start)/dayMinutes
	d.from, d.to = start, d.to-d.from+start
	if d.from != 0 || d.to != dayMinutes {
		d.Hours = []string{clockText(d.from) + "-" + clockText(d.to)}
	}
	d.Closed, d.Note, d.Days = !e.enabled("executeFlg"), e.word("description"), c.days(e, shift, patterns)
	return d
}

func ordinal(n int) string {
	return fmt.Sprint(n, cmp.Or(map[int]string{1: "st", 2: "nd", 3: "rd", 21: "st", 22: "nd", 23: "rd", 31: "st"}[n], "th"), " ")
}

// days returns one expression, or dates for a pattern and for a single year.
func (c *converter) days(e *element, shift int, patterns map[string][]time.Time) (list []string) {
	defer e.ignore("weekNo", "weekXth", "dayNo", "calendarPatternId") // those of other types are stale
	year, month := e.within("yearNo", 0, 0, 9999), time.Month(e.within("monthNo", 0, 0, 12))
	text, fits := "day", func(time.Time) bool { return true }
	var dates []time.Time
	for t := time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC); year != 0 && t.Year() == year; t = t.AddDate(0, 0, 1) {
		dates = append(dates, t)
	}
	switch e.within("dayType", 0, 0, 3) {
	case 1:
		weekday, nth := e.within("weekNo", 1, 1, 7)-1, e.within("weekXth", 0, 0, 5)
		text = weekdays[weekday]
		if nth > 0 {
			text = ordinal(nth) + text
		}
		fits = func(t time.Time) bool { return int(t.Weekday()) == weekday && (nth == 0 || (t.Day()+6)/7 == nth) }
	case 2:
		day := e.within("dayNo", 1, 1, 31)
		text, fits = ordinal(day)+"day", func(t time.Time) bool { return t.Day() == day }
	case 3:
		dates = patterns[e.word("calendarPatternId")]
		if dates == nil {
			c.fail("its pattern %q is not imported", e.word("calendarPatternId"))
		}
	}
	for _, t := range dates {
		if fits(t) && (year == 0 || t.Year() == year) && (month == 0 || t.Month() == month) {
			list = append(list, t.AddDate(0, 0, shift).Format(time.DateOnly))
		}
	}
	if month != 0 {
		text += " of " + strings.ToLower(month.String()[:3])
	}
	switch {
	case dates != nil:
		return list
	case shift > 0:
		text = fmt.Sprintf("%d days after %s", shift, text)
	case shift < 0:
		text = fmt.Sprintf("%d days before %s", -shift, text)
	}
	return []string{text}
}
