package calendar

import (
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/text/lazy"
)

// dayTest is a day that depends on its month, such as the last Friday.
type dayTest func(day time.Time) bool

var (
	specialMonthDay = lazy.MustCompile(`^(?:l(?:-([12]?\d|30))?(w)?|(0?[1-9]|[12]\d|3[01])w)$`)
	specialWeekday  = lazy.MustCompile(`^(\d|[a-z]+)(?:l|#([1-5]))$`)
)

// cutSpecial splits a column of days into the parts with L, W or #, and the rest.
func cutSpecial(text string, parse func(string) dayTest) (tests []dayTest, rest []string) {
	for part := range strings.SplitSeq(strings.ToLower(text), ",") {
		if test := parse(part); test != nil {
			tests = append(tests, test)
		} else {
			rest = append(rest, part)
		}
	}
	return tests, rest
}

func lastDayOf(t time.Time) int {
	return time.Date(t.Year(), t.Month()+1, 0, 0, 0, 0, 0, time.UTC).Day()
}

// parseMonthDay reads L, L-3, LW and 15W. W is the nearest weekday in the same month.
func parseMonthDay(text string) dayTest {
	m := specialMonthDay().FindStringSubmatch(text)
	if m == nil {
		return nil
	}
	n, _ := strconv.Atoi(m[1] + m[3])
	return func(t time.Time) bool {
		day, last := n, lastDayOf(t)
		if m[3] == "" {
			day = last - n
		}
		switch weekday := t.AddDate(0, 0, day-t.Day()).Weekday(); {
		case m[2]+m[3] == "" || day < 1 || day > last:
		case weekday == time.Saturday && day == 1:
			day += 2
		case weekday == time.Saturday:
			day--
		case weekday == time.Sunday && day == last:
			day -= 2
		case weekday == time.Sunday:
			day++
		}
		return t.Day() == day
	}
}

// parseWeekday reads friL and tue#2.
func parseWeekday(text string) dayTest {
	m := specialWeekday().FindStringSubmatch(text)
	if m == nil {
		return nil
	}
	weekday, ok := weekdayColumn.value(m[1])
	if !ok {
		return nil
	}
	nth, _ := strconv.Atoi(m[2])
	return func(t time.Time) bool {
		return int(t.Weekday()) == weekday%7 && (nth == (t.Day()+6)/7 || nth == 0 && t.Day()+7 > lastDayOf(t))
	}
}
