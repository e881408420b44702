package cli

import (
	"cmp"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/textfile"
)

// ParsePeriod reads --from and --to. A date means its 00:00, but the same date twice means that day.
func ParsePeriod(first, last string, now time.Time) (from, to time.Time, err error) {
	from, errFrom := ParseTime(first, now)
	to, errTo := ParseTime(last, now)
	if _, err := ParseDay(last); err == nil && last != "" && from.Equal(to) {
		to = to.AddDate(0, 0, 1)
	}
	return from, to, cmp.Or(errFrom, errTo)
}

// ParseDay returns the local midnight of a date.
func ParseDay(text string) (time.Time, error) {
	day, err := time.ParseInLocation(time.DateOnly, textfile.Dates(text), time.Local)
	if err != nil || day.AddDate(0, 0, 1).Year() > 9999 { // the API needs the end of the day too
		return day, futago.Errorf(futago.CodeInvalid, "%q is not a valid day", text).WithAction("write it like 2027-01-31")
	}
	return day, nil
}

// ParseTime reads a time, or a duration that reaches back from now.
func ParseTime(s string, now time.Time) (time.Time, error) {
	if s == "" {
		return time.Time{}, nil
	}
	if t, ok := textfile.TimeOrAgo(s, now, time.Local); ok {
		return t, nil
	}
	return time.Time{}, futago.Errorf(futago.CodeInvalid, "%q is not a valid time", s).WithAction("write it like 2026-11-22T03:00:00Z, or 15m for fifteen minutes ago")
}
