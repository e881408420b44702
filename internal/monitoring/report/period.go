// Package report computes the availability of monitored nodes and the results of job units
// over a period, from what one replica has stored.
package report

import (
	"cmp"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/textfile"
)

// REST paths. With ".csv" appended, they return CSV.
const (
	AvailabilityPath = "/api/v1/reports/availability"
	JobsPath         = "/api/v1/reports/jobs"
)

// MaxDays is the longest period of a report.
const MaxDays = 400

const day = 24 * time.Hour

// Period includes From and excludes To.
type Period struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to" doc:"Exclusive, and never in the future."`
}

// When is a period in a request.
type When struct {
	Period   string `query:"period" maxLength:"40" doc:"today, yesterday, this-month, last-month, a month like 2026-11, a date, or a duration like 7d. Default 30d."`
	From     string `query:"from" maxLength:"40" doc:"A date or time, instead of period."`
	To       string `query:"to" maxLength:"40" doc:"A time, or the last date. Default: now."`
	TimeZone string `query:"time_zone" maxLength:"64" doc:"The IANA zone of dates and months. Default: the site's."`
}

// ParsePeriod reads either a named period or its two ends, in the zone of now. The default is
// the last 30 days. A date as the end includes that day.
func ParsePeriod(name, from, to string, now time.Time) (p Period, err error) {
	now = now.Truncate(time.Millisecond)
	switch {
	case from == "" && to == "":
		p, err = namedPeriod(cmp.Or(textfile.Fold(name), "30d"), now)
	case name != "":
		err = invalidf("give either a period, or from and to")
	case from == "":
		err = invalidf("from: is required with to")
	default:
		p, err = between(from, cmp.Or(to, "0s"), now)
	}
	if p.To.After(now) {
		p.To = now
	}
	switch {
	case err != nil:
	case p.From.After(now):
		err = invalidf("the period is in the future")
	case p.To.Before(p.From):
		err = invalidf("the period ends before it begins")
	case p.To.Sub(p.From) > MaxDays*day:
		err = invalidf("the period is longer than %d days", MaxDays)
	}
	return p, err
}

func between(from, to string, now time.Time) (p Period, _ error) {
	for i, end := range []*time.Time{&p.From, &p.To} {
		text := []string{from, to}[i]
		t, ok := textfile.TimeOrAgo(text, now, now.Location())
		if !ok {
			return p, invalidf("%q is not a valid time", text).WithAction("write it like 2026-11-01 or 2026-11-01 09:00")
		}
		*end = t.In(now.Location())
	}
	if _, err := time.Parse(time.DateOnly, textfile.Dates(textfile.Fold(to))); err == nil {
		p.To = p.To.AddDate(0, 0, 1)
	}
	return p, nil
}

func namedPeriod(name string, now time.Time) (Period, error) {
	today := time.Date(now.Year(), now.Month(), now.Day(), 0, 0, 0, 0, now.Location())
	month := today.AddDate(0, 0, 1-now.Day())
	switch name {
	case "today":
		return Period{today, now}, nil
	case "yesterday":
		return Period{today.AddDate(0, 0, -1), today}, nil
	case "this-month":
		return Period{month, now}, nil
	case "last-month":
		return Period{month.AddDate(0, -1, 0), month}, nil
	}
	if t, err := time.ParseInLocation(time.DateOnly, textfile.Dates(name), now.Location()); err == nil {
		return Period{t, t.AddDate(0, 0, 1)}, nil
	}
	if t, err := time.ParseInLocation(time.DateOnly, textfile.Dates(name+"-1"), now.Location()); err == nil {
		return Period{t, t.AddDate(0, 1, 0)}, nil
	}
	var d futago.Duration
	if d.UnmarshalText([]byte(name)) != nil || d <= 0 {
		return Period{}, invalidf("%q is not a valid period", name).WithAction("use today, yesterday, this-month, last-month, a month like 2026-11, or a duration like 7d")
	}
	return Period{now.Add(-d.D()), now}, nil
}

func (p Period) span() span { return span{p.From.UnixMilli(), p.To.UnixMilli()} }

// Slices is the number of equal parts in the period's timeline.
func (p Period) Slices() int {
	if days := int(p.To.Sub(p.From).Round(day) / day); days >= 20 && days <= 92 {
		return days
	} else if days == 7 {
		return 28
	}
	return 24
}

// Slice returns one of those parts.
func (p Period) Slice(i int) Period {
	length := p.To.Sub(p.From) / time.Duration(p.Slices())
	return Period{p.From.Add(time.Duration(i) * length), p.From.Add(time.Duration(i+1) * length)}
}

func invalidf(format string, args ...any) *futago.Error {
	return futago.Errorf(futago.CodeInvalid, format, args...)
}
