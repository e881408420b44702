package alertmanager

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/importer"
)

type namedTimes struct {
	Name      string         `yaml:"name"`
	Intervals []timeInterval `yaml:"time_intervals"`
}

// timeInterval holds when all of its fields that are set do.
type timeInterval struct {
	Times []struct {
		Start string `yaml:"start_time"`
		End   string `yaml:"end_time"`
	} `yaml:"times"`
	Weekdays []string `yaml:"weekdays"`
	Days     []string `yaml:"days_of_month"`
	Months   []string `yaml:"months"`
	Years    []string `yaml:"years"`
	Location string   `yaml:"location"`
}

// calendar returns the name of one that operates in the active intervals, except in the muted ones.
// It returns "" for a route that always sends.
func (c *converter) calendar(where string, active, muted []string) (string, error) {
	if len(active)+len(muted) == 0 {
		return "", nil
	}
	out := futago.Calendar{Description: fmt.Sprintf("Imported from Alertmanager: active %s, muted %s", active, muted)}
	if i := slices.IndexFunc(c.Calendars, func(x futago.Calendar) bool { return x.Description == out.Description }); i >= 0 {
		return c.Calendars[i].Name, nil
	}
	for i, name := range slices.Concat(muted, active) {
		intervals, known := c.times[name]
		if !known {
			return "", invalidf("%s: the time interval %q does not exist", where, name)
		}
		for _, t := range intervals {
			zone := cmp.Or(t.Location, "UTC")
			out.TimeZone = cmp.Or(out.TimeZone, zone)
			if zone != out.TimeZone {
				c.note(importer.Approximated, where, "the time interval %s is read in %s, because a calendar has one time zone", name, out.TimeZone)
			}
			rules, err := c.rules(name, &t, i < len(muted))
			if err != nil {
				return "", invalidf("time interval %s: %v", name, err)
			}
			out.Rules = append(out.Rules, rules...)
		}
	}
	if len(active) == 0 {
		out.Rules = append(out.Rules, futago.CalendarRule{})
	}
	wanted := slices.Clone(active)
	for _, name := range muted {
		wanted = append(wanted, "not-"+name)
	}
	out.Name, out.TimeZone = c.name("calendar", Prefix+strings.Join(wanted, "-")), cmp.Or(out.TimeZone, "UTC")
	list := []futago.Calendar{out}
	if err := calendar.DropDeadRules(list); err != nil {
		c.note(importer.LeftOut, where, "its time intervals, so it sends at all times: %v", err)
		return "", nil
	}
	c.Calendars = append(c.Calendars, list...)
	return out.Name, nil
}

// span is an inclusive range.
type span struct{ first, last int }

var (
	weekdayNames = strings.Fields("sunday monday tuesday wednesday thursday friday saturday")
	monthNames   = strings.Fields("- january february march april may june july august september october november december")
)

// parseSpans reads a list such as [monday:friday, sunday]. A name stands for its position.
func parseSpans(texts, names []string) (list []span, _ error) {
	for _, text := range texts {
		var ends []int
		for word := range strings.SplitSeq(strings.ToLower(text), ":") {
			n, err := strconv.Atoi(word)
			if slices.Contains(names, word) {
				n, err = slices.Index(names, word), nil
			}
			if err != nil || len(ends) == 2 {
				return nil, fmt.Errorf("%.40q is not a valid range", text)
			}
			ends = append(ends, n)
		}
		list = append(list, span{ends[0], ends[len(ends)-1]})
	}
	return list, nil
}

// within reports whether a list is empty or has n. Negative numbers count back from last.
func within(list []span, n, last int) bool {
	place := func(end int) int {
		if end < 0 {
			return last + 1 + end
		}
		return end
	}
	return list == nil || slices.ContainsFunc(list, func(s span) bool { return place(s.first) <= n && n <= place(s.last) })
}

const (
	// listedYears is for how long a calendar lists the dates that it cannot describe otherwise.
	listedYears = 10
	daysOfRule  = 50
)

// rules converts one interval.
func (c *converter) rules(name string, t *timeInterval, closed bool) (rules []futago.CalendarRule, _ error) {
	weekdays, errWeekdays := parseSpans(t.Weekdays, weekdayNames)
	days, errDays := parseSpans(t.Days, nil)
	months, errMonths := parseSpans(t.Months, monthNames)
	years, errYears := parseSpans(t.Years, nil)
	if err := cmp.Or(errWeekdays, errDays, errMonths, errYears); err != nil {
		return nil, err
	}
	holds := func(d time.Time) bool {
		lastDay := time.Date(d.Year(), d.Month()+1, 0, 0, 0, 0, 0, time.UTC).Day()
		return within(weekdays, int(d.Weekday()), 0) && within(days, d.Day(), lastDay) && within(months, int(d.Month()), 0) && within(years, d.Year(), 0)
	}
	rule := futago.CalendarRule{Closed: closed, Note: name}
	for _, h := range t.Times {
		rule.Hours = append(rule.Hours, h.Start+"-"+h.End)
	}
	fromTheEnd := slices.ContainsFunc(days, func(s span) bool { return min(s.first, s.last) < 0 })
	var listed []string
	switch first := c.Now.Year(); {
	case len(days)+len(months)+len(years) == 0:
		for day, name := range weekdayNames {
			if weekdays != nil && within(weekdays, day, 0) {
				rule.Days = append(rule.Days, name[:3])
			}
		}
		return []futago.CalendarRule{rule}, nil
	case len(weekdays)+len(years) == 0 && !fromTheEnd:
		const leapYear = 2028
		listed = dateRanges(leapYear, 1, "01-02", holds)
	default:
		listed = dateRanges(first, listedYears, time.DateOnly, holds)
		if years == nil || slices.ContainsFunc(years, func(s span) bool { return s.last >= first+listedYears }) {
			c.note(importer.Approximated, "time interval "+name, "its dates are listed until the end of %d", first+listedYears-1)
		}
	}
	for rule.Days = range slices.Chunk(listed, daysOfRule) {
		rules = append(rules, rule)
	}
	return rules, nil
}

// dateRanges lists the runs of days that hold in some years.
func dateRanges(year, years int, layout string, holds func(time.Time) bool) (list []string) {
	end := time.Date(year+years, 1, 1, 0, 0, 0, 0, time.UTC)
	for day := end.AddDate(-years, 0, 0); day.Before(end); day = day.AddDate(0, 0, 1) {
		if !holds(day) {
			continue
		}
		first := day
		for next := day.AddDate(0, 0, 1); next.Before(end) && holds(next); next = next.AddDate(0, 0, 1) {
			day = next
		}
		text := first.Format(layout)
		if day.After(first) {
			text += ".." + day.Format(layout)
		}
		list = append(list, text)
	}
	return list
}
