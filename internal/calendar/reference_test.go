package calendar

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/tzdata/zone"
)

// What follows is slow and obvious: it goes from the texts' meaning to the days, one day
// after another, and from one minute to the next.

// shown returns a function that tells when the clocks of a zone first show a time or a
// later one, in minutes from the midnight of one of so many days.
func shown(first futago.Date, days int, z *time.Location) func(futago.Date, int) time.Time {
	list := make([]time.Time, 0, days*minutesOfDay)
	for t := first.UTC().AddDate(0, 0, -2); len(list) < cap(list); t = t.Add(time.Minute) {
		y, m, d := t.In(z).Date()
		now := time.Date(y, m, d, t.In(z).Hour(), t.In(z).Minute(), 0, 0, time.UTC)
		for len(list) < cap(list) && !now.Before(first.UTC().Add(time.Duration(len(list))*time.Minute)) {
			list = append(list, t)
		}
	}
	return func(d futago.Date, minutes int) time.Time { return list[int(d-first)*minutesOfDay+minutes] }
}

// changes are days around which clocks are changed, by zone.
var changes = map[string][]string{
	"Asia/Tokyo":          {"2027-03-14"},
	"America/New_York":    {"2027-03-14", "2027-11-07"},
	"Europe/London":       {"2027-03-28", "2027-10-31"},
	"Australia/Lord_Howe": {"2027-04-04", "2027-10-03"}, // half an hour
	"America/Nuuk":        {"2027-03-27", "2027-10-30"}, // from 23:00 to midnight, and back
	"America/St_Johns":    {"2010-03-14", "2010-11-07"}, // a minute after midnight
	"America/Havana":      {"2027-03-14", "2027-11-07"}, // at midnight
	"Pacific/Apia":        {"2011-12-30"},               // a day that never was
	"Asia/Kathmandu":      {"1986-01-01"},               // by a quarter
}

// changing draws a zone, and a day close to a change of its clocks.
func changing(t *rapid.T) (*time.Location, futago.Date) {
	name := rapid.SampledFrom(slices.Sorted(maps.Keys(changes))).Draw(t, "zone")
	z, err := zone.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	return z, day(t, rapid.SampledFrom(changes[name]).Draw(t, "change")) + futago.Date(rapid.IntRange(-1, 1).Draw(t, "off"))
}

type fataler interface{ Fatal(...any) }

func day(t fataler, text string) (d futago.Date) {
	if err := d.UnmarshalText([]byte(text)); err != nil {
		t.Fatal(err)
	}
	return d
}

// said is what a text for days says.
type said struct {
	shift    int // 0 for none
	business bool
	nth      int
	kind     string // "day", "business day", "holiday", "date", or a weekday's name
	date     futago.Date
	month    time.Month // 0 for all
	move     int
	within   int // 0 for no word of it
}

func (s said) String() string {
	var w []string
	if s.shift != 0 {
		unit := map[bool]string{true: "business days", false: "days"}[s.business]
		w = append(w, fmt.Sprint(max(s.shift, -s.shift)), unit, map[bool]string{true: "after", false: "before"}[s.shift > 0])
	}
	switch {
	case s.kind == "date":
		w = append(w, s.date.String())
	case s.nth > 0:
		w = append(w, fmt.Sprintf("%dth", s.nth))
	case s.nth < -1:
		w = append(w, fmt.Sprintf("%dth last", -s.nth))
	case s.nth == -1:
		w = append(w, "last")
	}
	if s.kind != "date" {
		w = append(w, s.kind)
	}
	if s.month != 0 {
		w = append(w, "of", s.month.String())
	}
	if s.move != 0 {
		w = append(w, "or", map[int]string{1: "next", -1: "previous"}[s.move], "business day")
	}
	if s.within != 0 {
		w = append(w, "within", fmt.Sprint(s.within), "days")
	}
	return strings.Join(w, " ")
}

// saying draws something to say.
func saying(t *rapid.T, from futago.Date) (s said) {
	s.kind = rapid.SampledFrom([]string{"day", "business day", "holiday", "date", "mon", "friday"}).Draw(t, "kind")
	if rapid.Bool().Draw(t, "shifted") {
		s.shift = rapid.SampledFrom([]int{-7, -2, -1, 1, 2, 5}).Draw(t, "shift")
		s.business = rapid.Bool().Draw(t, "by business days")
	}
	if s.kind == "date" {
		s.date = from + futago.Date(rapid.IntRange(0, 90).Draw(t, "date"))
	} else {
		s.nth = rapid.SampledFrom([]int{0, 1, 2, 4, 25, 31, -1, -2}).Draw(t, "nth")
		if rapid.Bool().Draw(t, "one month") {
			s.month = time.Month(rapid.IntRange(1, 3).Draw(t, "month"))
		}
	}
	if s.move = rapid.IntRange(-1, 1).Draw(t, "move"); s.move != 0 {
		s.within = rapid.SampledFrom([]int{0, 1, 2, 5}).Draw(t, "within")
	}
	return s
}

// days goes over all days of the months from first to last, forward.
func (s said) days(first, last futago.Date, business, holiday func(futago.Date) bool) map[futago.Date]bool {
	fits := func(d futago.Date) bool {
		switch s.kind {
		case "day":
			return true
		case "business day":
			return business(d)
		case "holiday":
			return holiday(d)
		case "date":
			return d == s.date
		case "mon":
			return d.UTC().Weekday() == time.Monday
		default:
			return d.UTC().Weekday() == time.Friday
		}
	}
	months := map[string][]futago.Date{}
	for d := first; d <= last; d++ {
		if fits(d) && (s.month == 0 || d.UTC().Month() == s.month) {
			month := d.UTC().Format("2006-01")
			months[month] = append(months[month], d)
		}
	}
	chosen := map[futago.Date]bool{}
	for _, list := range months {
		switch {
		case s.nth > len(list) || -s.nth > len(list):
			continue
		case s.nth > 0:
			list = list[s.nth-1 : s.nth]
		case s.nth < 0:
			list = list[len(list)+s.nth : len(list)+s.nth+1]
		}
		for _, d := range list {
			if d, ok := s.moved(s.shifted(d, business), business); ok {
				chosen[d] = true
			}
		}
	}
	return chosen
}

func (s said) shifted(d futago.Date, business func(futago.Date) bool) futago.Date {
	for n := s.shift; n != 0; {
		step := 1
		if n < 0 {
			step = -1
		}
		d += futago.Date(step)
		if !s.business || business(d) {
			n -= step
		}
	}
	return d
}

func (s said) moved(d futago.Date, business func(futago.Date) bool) (futago.Date, bool) {
	limit := s.within
	if limit == 0 {
		limit = 31
	}
	for n := 0; n <= limit; n++ {
		if s.move == 0 || business(d) {
			return d, true
		}
		d += futago.Date(s.move)
	}
	return 0, false
}
