package calendar

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

// days is a set of days as a rule names it. The days that fit are counted in their
// month, then shifted, then moved to a business day.
type days struct {
	fits   func(*Calendar, futago.Date) bool
	months uint64
	nth    int // 0: each of them; 1: the first in the month; -1: the last
	// shift is by so many days, or business days; those before are negative.
	shift    int
	business bool
	// move is 1 for the next and -1 for the previous business day, within so many days.
	move, within int
}

// grammar is all that can be said of days, in lower case with single spaces.
var grammar = lazy.MustCompile(`^` +
	`(?:(?P<shift>\d+) (?P<business>business )?days? (?P<side>after|before) )?` +
	`(?:(?P<from>(?:\d{4}-)?\d\d-\d\d)(?:\.\.(?P<to>(?:\d{4}-)?\d\d-\d\d))?|` +
	`(?:(?P<nth>\d+)(?:st|nd|rd|th) )?(?P<last>last )?(?:(?P<kind>day|business day|holiday)s?|(?P<weekdays>[a-z,-]+))(?: of (?P<months>[a-z,-]+))?)` +
	`(?: or (?P<move>next|previous) business day(?: within (?P<within>\d+) days?)?)?$`)

// farthest bounds each number in a text, and how far a day is moved where nothing is said.
const farthest = 31

// parseDays reads a text like "2nd tue" or "25th day or previous business day".
func parseDays(text string) (*days, error) {
	m := grammar().FindStringSubmatch(strings.Join(strings.Fields(strings.ToLower(text)), " "))
	if m == nil {
		return nil, futago.Errorf(futago.CodeInvalid, "%q is not a valid day expression", text).
			WithAction(`write them like "mon-fri", "2nd tue", "last business day of mar", "2027-05-03" or "25th day or previous business day"`)
	}
	part := func(name string) string { return m[grammar().SubexpIndex(name)] }
	s := &days{months: ^uint64(0), business: part("business") != ""}
	for _, n := range []struct {
		into *int
		name string
	}{{&s.nth, "nth"}, {&s.shift, "shift"}, {&s.within, "within"}} {
		if part(n.name) == "" {
			continue
		}
		var err error
		if *n.into, err = strconv.Atoi(part(n.name)); err != nil || *n.into < 1 || *n.into > farthest {
			return nil, futago.Errorf(futago.CodeInvalid, "%q has a number out of range", text).WithAction("use 1 to %d", farthest)
		}
	}
	if part("last") != "" {
		s.nth = -max(s.nth, 1)
	}
	if part("side") == "before" {
		s.shift = -s.shift
	}
	s.move = map[string]int{"next": 1, "previous": -1}[part("move")]
	s.within = cmp.Or(s.within, farthest)
	err := s.parseKind(part)
	return s, err
}

func (s *days) parseKind(part func(string) string) (err error) {
	if part("months") != "" {
		if s.months, err = monthColumn.parse(part("months")); err != nil {
			return err
		}
	}
	switch part("kind") {
	case "day":
		s.fits = func(*Calendar, futago.Date) bool { return true }
	case "business day":
		s.fits = (*Calendar).business
	case "holiday":
		s.fits = (*Calendar).holiday
	default:
		if part("from") != "" {
			s.fits, err = parseDates(part("from"), cmp.Or(part("to"), part("from")))
			return err
		}
		week, err := weekdayColumn.parse(part("weekdays"))
		s.fits = func(_ *Calendar, d futago.Date) bool { return bit(week, int(d.UTC().Weekday())) }
		return err
	}
	return nil
}

// parseDates reads a range of dates. Those without a year are of each year, and may go
// over its end.
func parseDates(from, to string) (func(*Calendar, futago.Date) bool, error) {
	const leapYear = "2000-"
	if len(from) < len(time.DateOnly) && len(from) == len(to) {
		_, err := time.Parse(time.DateOnly, leapYear+from)
		if _, err2 := time.Parse(time.DateOnly, leapYear+to); err == nil && err2 == nil {
			return func(_ *Calendar, d futago.Date) bool {
				now := d.UTC().Format("01-02")
				if from <= to {
					return from <= now && now <= to
				}
				return from <= now || now <= to
			}, nil
		}
	}
	var first, last futago.Date
	if first.UnmarshalText([]byte(from)) != nil || last.UnmarshalText([]byte(to)) != nil || last < first {
		return nil, futago.Errorf(futago.CodeInvalid, "%s..%s is not a valid date range", from, to).
			WithAction(`write them like "2027-05-03", "2027-12-29..2028-01-03", or "12-29..01-03" for each year`)
	}
	return func(_ *Calendar, d futago.Date) bool { return first <= d && d <= last }, nil
}

// has reports whether a day is in the set. It goes back from there: which days would
// have been moved and shifted to this one?
func (s *days) has(c *Calendar, d futago.Date) bool {
	if s.move == 0 {
		return s.shifted(c, d)
	}
	if !c.business(d) {
		return false
	}
	for n := 0; n <= s.within; n++ {
		from := d - futago.Date(n*s.move)
		if n > 0 && c.business(from) {
			return false // it would have stayed there
		}
		if s.shifted(c, from) {
			return true
		}
	}
	return false
}

func (s *days) shifted(c *Calendar, d futago.Date) bool {
	if !s.business {
		return s.counted(c, d-futago.Date(s.shift))
	}
	if !c.business(d) {
		return false
	}
	step, left := futago.Date(1), s.shift
	if left < 0 {
		step, left = -1, -left
	}
	// A calendar may have no business days at all, so the way is not endless.
	for from, n := d-step, 0; left > 0 && n < 366; from, n = from-step, n+1 {
		if left == 1 && s.counted(c, from) {
			return true
		}
		if c.business(from) {
			left--
		}
	}
	return false
}

func (s *days) counted(c *Calendar, d futago.Date) bool {
	month := d.UTC().Month()
	if !bit(s.months, int(month)) || !s.fits(c, d) {
		return false
	}
	step, left := futago.Date(-1), s.nth
	if left < 0 {
		step, left = 1, -left
	}
	for ; s.nth != 0 && d.UTC().Month() == month; d += step {
		if s.fits(c, d) {
			left--
		}
	}
	return left == 0
}
