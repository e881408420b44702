package main

import (
	"cmp"
	"time"
)

// parsePeriod reads --from and --to. A date means its 00:00, but the same date twice means that day.
func parsePeriod(first, last string, now time.Time) (from, to time.Time, err error) {
	from, errFrom := parseTime(first, now)
	to, errTo := parseTime(last, now)
	if _, err := parseDay(last); err == nil && last != "" && from.Equal(to) {
		to = to.AddDate(0, 0, 1)
	}
	return from, to, cmp.Or(errFrom, errTo)
}
