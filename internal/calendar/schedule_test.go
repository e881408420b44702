package calendar

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

func schedule(t testing.TB, s futago.Schedule, calendars ...futago.Calendar) *Schedule {
	t.Helper()
	all, err := Compile(calendars)
	if err != nil {
		t.Fatal(err)
	}
	made, err := NewSchedule(s, all)
	if err != nil {
		t.Fatal(err)
	}
	return made
}

// list writes times as the clocks show them.
func list(s *Schedule, from, until time.Time) (out []string) {
	for t := range s.Due(from, until) {
		out = append(out, t.Format("2 15:04 -07"))
	}
	return out
}

func TestDue(t *testing.T) {
	payday := futago.Calendar{Name: "payday", TimeZone: "Asia/Tokyo", Holidays: []string{"japan"}, Rules: []futago.CalendarRule{
		{Days: []string{"25th day or previous business day"}, Hours: []string{"20:00-26:00"}},
	}}
	for _, tt := range []struct {
		name        string
		s           futago.Schedule
		from, until string
		want        string
	}{
		{"every day", futago.Schedule{Cron: "30 22 * * *"}, "2027-01-01T00:00:00Z", "2027-01-03T00:00:00Z", "1 22:30 +00, 2 22:30 +00"},
		{"ends", futago.Schedule{Cron: "0 0 * * *"}, "2027-01-01T00:00:00Z", "2027-01-03T00:00:00Z", "1 00:00 +00, 2 00:00 +00"},
		{"Sunday is 7", futago.Schedule{Cron: "0 1 * * 7"}, "2027-01-01T00:00:00Z", "2027-01-11T00:00:00Z", "3 01:00 +00, 10 01:00 +00"},
		{"either day", futago.Schedule{Cron: "0 1 5 * mon"}, "2027-01-01T00:00:00Z", "2027-01-11T02:00:00Z", "4 01:00 +00, 5 01:00 +00, 11 01:00 +00"},
		{"from a minute on", futago.Schedule{Cron: "5/20 3 * * *"}, "2027-01-01T00:00:00Z", "2027-01-02T00:00:00Z", "1 03:05 +00, 1 03:25 +00, 1 03:45 +00"},
		{"interval", futago.Schedule{Every: futago.Duration(7 * time.Hour), From: "02:10"}, "2027-01-01T03:00:00Z", "2027-01-02T03:00:00Z", "1 09:10 +00, 1 16:10 +00, 1 23:10 +00, 2 02:10 +00"},
		{"yearly", futago.Schedule{Cron: "@yearly", TimeZone: "Asia/Tokyo"}, "2026-12-31T14:59:00Z", "2027-12-31T14:59:00Z", "1 00:00 +09"},

		{"payday is on a Sunday", futago.Schedule{Cron: "0 1,21 * * *", Calendar: "payday"}, "2026-10-20T00:00:00Z", "2026-10-31T00:00:00Z", "23 21:00 +09, 24 01:00 +09"},
		{"a zone of its own", futago.Schedule{Cron: "0 12 * * *", Calendar: "payday", TimeZone: "UTC"}, "2026-10-20T00:00:00Z", "2026-10-31T00:00:00Z", "23 12:00 +00"},

		// In spring New York's clocks go from 2 to 3, in autumn from 2 back to 1.
		{"skipped", futago.Schedule{Cron: "30 2 * * *", TimeZone: "America/New_York"}, "2027-03-13T05:00:00Z", "2027-03-16T04:00:00Z", "13 02:30 -05, 14 03:00 -04, 15 02:30 -04"},
		{"skipped together", futago.Schedule{Cron: "0,30 2,3 * * *", TimeZone: "America/New_York"}, "2027-03-14T05:00:00Z", "2027-03-15T04:00:00Z", "14 03:00 -04, 14 03:30 -04"},
		{"twice", futago.Schedule{Cron: "30 1 * * *", TimeZone: "America/New_York"}, "2027-11-06T04:00:00Z", "2027-11-09T05:00:00Z", "6 01:30 -04, 7 01:30 -04, 8 01:30 -05"},
		{"hourly in spring", futago.Schedule{Cron: "@hourly", TimeZone: "America/New_York"}, "2027-03-14T06:00:00Z", "2027-03-14T09:00:00Z", "14 01:00 -05, 14 03:00 -04, 14 04:00 -04"},
		{"hourly in autumn", futago.Schedule{Cron: "0 * * * *", TimeZone: "America/New_York"}, "2027-11-07T05:00:00Z", "2027-11-07T08:00:00Z", "7 01:00 -04, 7 01:00 -05, 7 02:00 -05"},
		{"interval in autumn", futago.Schedule{Every: futago.Duration(40 * time.Minute), TimeZone: "America/New_York"}, "2027-11-07T05:00:00Z", "2027-11-07T07:30:00Z", "7 01:20 -04, 7 01:00 -05, 7 01:40 -05, 7 02:20 -05"},
		{"skipped before midnight", futago.Schedule{Cron: "30 23 * * *", TimeZone: "America/Nuuk"}, "2027-03-28T01:00:00Z", "2027-03-29T02:00:00Z", "28 00:00 -01, 28 23:30 -01"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			from, err := time.Parse(time.RFC3339, tt.from)
			if err != nil {
				t.Fatal(err)
			}
			until, err := time.Parse(time.RFC3339, tt.until)
			if err != nil {
				t.Fatal(err)
			}
			if d := cmp.Diff(tt.want, strings.Join(list(schedule(t, tt.s, japan, payday), from, until), ", ")); d != "" {
				t.Error(d)
			}
		})
	}
}

// TestDue_Random compares with all minutes of some days on which clocks are changed.
func TestDue_Random(t *testing.T) {
	tier.Long(t)
	rapid.Check(t, func(t *rapid.T) {
		z, middle := changing(t)
		pick := func(name string, from ...string) string { return rapid.SampledFrom(from).Draw(t, name) }
		columns := []string{
			pick("minute", "0", "*/15", "5/20", "59", "*"), pick("hour", "*", "1-3", "*/2", "0,23", "22-2", "0-23"),
			pick("day", "*", "*/2", "1-15", "30"), pick("month", "*", "mar-dec"), pick("weekday", "*", "sat-mon", "0", "2,7"),
		}
		given := futago.Schedule{Cron: strings.Join(columns, " "), TimeZone: z.String(), Calendar: "c"}
		all, err := Compile([]futago.Calendar{{Name: "c", TimeZone: "UTC", Rules: []futago.CalendarRule{
			{Days: []string{"sun"}, Closed: rapid.Bool().Draw(t, "closed"), Hours: []string{"01:00-13:00"}}, {},
		}}})
		if err != nil {
			t.Fatal(err)
		}
		s, err := NewSchedule(given, all)
		if err != nil {
			t.Fatal(err)
		}
		fits := func(d futago.Date) bool {
			day, month, weekday := d.UTC().Day(), d.UTC().Month(), d.UTC().Weekday()
			a := map[string]bool{"*": true, "*/2": day%2 == 1, "1-15": day <= 15, "30": day == 30}[columns[2]]
			b := map[string]bool{"*": true, "sat-mon": weekday == 6 || weekday < 2, "0": weekday == 0, "2,7": weekday == 0 || weekday == 2}[columns[4]]
			ok := a && b
			if columns[2][0] != '*' && columns[4][0] != '*' {
				ok = a || b
			}
			return ok && (columns[3] == "*" || month >= time.March)
		}
		minute := func(m int) bool {
			return map[string]bool{"0": m == 0, "*/15": m%15 == 0, "5/20": m%20 == 5, "59": m == 59, "*": true}[columns[0]]
		}
		hour := func(h int) bool {
			return map[string]bool{"1-3": h >= 1 && h <= 3, "*/2": h%2 == 0, "0,23": h == 0 || h == 23, "22-2": h >= 22 || h <= 2}[columns[1]]
		}
		from, until := middle.UTC().AddDate(0, 0, -1), middle.UTC().AddDate(0, 0, 2)
		due := map[time.Time]bool{}
		if columns[1] == "*" || columns[1] == "0-23" {
			for at := from; at.Before(until); at = at.Add(time.Minute) {
				due[at] = fits(date(at, z)) && minute(at.In(z).Minute())
			}
		} else {
			when := shown(middle-3, 8, z)
			for d := middle - 3; d < middle+4; d++ {
				for m := range 24 * 60 {
					if fits(d) && hour(m/60) && minute(m%60) {
						due[when(d, m).UTC()] = true
					}
				}
			}
		}
		var want, got []string
		for at := from; at.Before(until); at = at.Add(time.Minute) {
			if due[at] && all["c"].Operates(at) {
				want = append(want, at.Format(time.DateTime))
			}
		}
		for at := range s.Due(from, until) {
			got = append(got, at.UTC().Format(time.DateTime))
		}
		if d := cmp.Diff(want, got); d != "" {
			t.Fatalf("%+v: %s", given, d)
		}
		after := from.Add(time.Duration(rapid.IntRange(0, 60*48).Draw(t, "after")) * time.Minute)
		i := slices.IndexFunc(want, func(s string) bool { return s > after.Format(time.DateTime) })
		if next := s.Next(after).UTC().Format(time.DateTime); i >= 0 && next != want[i] {
			t.Fatalf("%+v: after %s comes %s, want %s", given, after, next, want[i])
		}
	})
}

func TestNext_Never(t *testing.T) {
	closed := futago.Calendar{Name: "closed", TimeZone: "UTC"}
	for _, s := range []futago.Schedule{{Cron: "0 0 31 feb *"}, {Cron: "* * * * *", Calendar: "closed"}} {
		if at := schedule(t, s, closed).Next(time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)); !at.IsZero() {
			t.Errorf("%+v is due at %s", s, at)
		}
	}
	leap := schedule(t, futago.Schedule{Cron: "0 0 29 feb *"}).Next(time.Date(2096, 3, 1, 0, 0, 0, 0, time.UTC))
	if leap.Format(time.DateOnly) != "2104-02-29" {
		t.Errorf("got %s", leap)
	}
}

func TestMissed(t *testing.T) {
	s := schedule(t, futago.Schedule{Cron: "0 * * * *"})
	at := func(h, m int) time.Time { return time.Date(2027, 1, 1, h, m, 0, 0, time.UTC) }
	for _, tt := range []struct {
		after, now time.Time
		late, lost []time.Time
	}{
		{at(1, 0), at(1, 59), nil, nil},
		{at(1, 0), at(2, 0), []time.Time{at(2, 0)}, nil},
		{at(1, 0), at(5, 30), []time.Time{at(5, 0)}, []time.Time{at(2, 0), at(3, 0), at(4, 0)}},
		{at(1, 0), at(5, 0), []time.Time{at(4, 0), at(5, 0)}, []time.Time{at(2, 0), at(3, 0)}},
		{at(5, 0), at(1, 0), nil, nil}, // the clock was set back
	} {
		late, lost := s.Missed(tt.after, tt.now, time.Hour)
		if d := cmp.Diff([][]time.Time{tt.late, tt.lost}, [][]time.Time{late, lost}); d != "" {
			t.Errorf("%s to %s: %s", tt.after, tt.now, d)
		}
	}
}

func TestNewSchedule_Refuses(t *testing.T) {
	for want, s := range map[string]futago.Schedule{
		"either cron, or every":                           {},
		"a schedule needs either cron":                    {Cron: "@daily", Every: futago.Duration(time.Hour)},
		"optional from":                                   {Cron: "@daily", From: "01:00"},
		`"* * * *" has 4 fields`:                          {Cron: "* * * *"},
		`@reboot is not supported`:                        {Cron: "@reboot"},
		`cron: "60" is not a valid minute`:                {Cron: "60 * * * *"},
		`"*/0" is not a valid minute`:                     {Cron: "*/0 * * * *"},
		`"24" is not a valid hour`:                        {Cron: "0 24 * * *"},
		`bind the schedule to a calendar`:                 {Cron: "0 0 LB * *"},
		`"8" is not a valid day of the week`:              {Cron: "0 0 * * 8"},
		`"1-" is not a valid month`:                       {Cron: "0 0 * 1- *"},
		"every: 1m30s is not a valid schedule interval":   {Every: futago.Duration(90 * time.Second)},
		"every: -1h0m0s is not a valid schedule interval": {Every: futago.Duration(-time.Hour)},
		"use whole minutes, 1m to 24h":                    {Every: futago.Duration(25 * time.Hour)},
		`from: "24:00" is not a valid time of day`:        {Every: futago.Duration(time.Hour), From: "24:00"},
		`calendar: "nowhere" does not exist`:              {Cron: "@daily", Calendar: "nowhere"},
		`time zone "Mars" is unknown`:                     {Cron: "@daily", TimeZone: "Mars"},
	} {
		if _, err := NewSchedule(s, nil); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want %q", s, err, want)
		}
	}
}

// BenchmarkDue_Year is the plan of a year.
func BenchmarkDue_Year(b *testing.B) {
	office := futago.Calendar{Name: "office", TimeZone: "Europe/London", Holidays: []string{"japan"}, Rules: []futago.CalendarRule{
		{Days: []string{"last business day"}, Closed: true}, {Days: []string{"business day"}, Hours: []string{"09:00-17:00"}},
	}}
	from := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, cron := range []string{"0 12 * * *", "* * * * *"} {
		for _, bound := range []string{"", "office"} {
			b.Run(fmt.Sprintf("%s %s", cron, bound), func(b *testing.B) {
				s, n := schedule(b, futago.Schedule{Cron: cron, Calendar: bound}, japan, office), 0
				for b.Loop() {
					n = 0
					for range s.Due(from, from.AddDate(1, 0, 0)) {
						n++
					}
				}
				b.ReportMetric(float64(n), "times")
			})
		}
	}
}
