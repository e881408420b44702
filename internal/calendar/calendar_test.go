package calendar

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/tzdata/zone"
)

func TestClock(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		z, d := changing(t)
		minutes := rapid.IntRange(0, 2*minutesOfDay).Draw(t, "minutes")
		if got, want := clock(d, minutes, z), shown(d, 3, z)(d, minutes); !got.Equal(want) {
			t.Fatalf("%s +%d min: %s, want %s", d, minutes, got, want.In(z))
		}
	})
}

// TestDays compares the days of random texts over some months.
func TestDays(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		first, last := day(t, "2026-09-01"), day(t, "2027-08-31")
		off := map[futago.Date]bool{}
		closed := futago.Calendar{Name: "holidays", TimeZone: "UTC"}
		for range rapid.IntRange(0, 20).Draw(t, "holidays") {
			d := first + futago.Date(rapid.IntRange(0, int(last-first)).Draw(t, "holiday"))
			off[d] = true
			closed.Rules = append(closed.Rules, futago.CalendarRule{Days: []string{d.String()}})
		}
		s := saying(t, first+122)
		all, err := Compile([]futago.Calendar{
			{Name: "c", TimeZone: "Asia/Tokyo", Workweek: "tue-sat", Holidays: []string{"holidays"}, Rules: []futago.CalendarRule{{Days: []string{s.String()}}}},
			closed,
		})
		if err != nil {
			t.Fatal(err)
		}
		holiday := func(d futago.Date) bool { return off[d] }
		business := func(d futago.Date) bool {
			return !off[d] && d.UTC().Weekday() != time.Sunday && d.UTC().Weekday() != time.Monday
		}
		want := s.days(first, last, business, holiday)
		for d := first + 122; d < last-122; d++ {
			if got := all["c"].operatesOn(d); got != want[d] {
				t.Fatalf("%q on %s: %v, want %v; holidays %v", s, d, got, want[d], slices.Sorted(maps.Keys(off)))
			}
		}
	})
}

// TestOpen compares minute after minute where clocks are changed.
func TestOpen(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		z, middle := changing(t)
		given := futago.Calendar{Name: "c", TimeZone: z.String()}
		if rapid.Bool().Draw(t, "begins") {
			given.From = middle + futago.Date(rapid.IntRange(-2, 1).Draw(t, "from"))
		}
		if rapid.Bool().Draw(t, "ends") {
			given.Until = max(given.From, middle+futago.Date(rapid.IntRange(-1, 2).Draw(t, "until")))
		}
		type span struct {
			begin, end time.Time
			open       bool
		}
		var spans []span // the first that holds a time decides
		when := shown(middle-2, 12, z)
		for range rapid.IntRange(0, 4).Draw(t, "rules") {
			r := futago.CalendarRule{Closed: rapid.Bool().Draw(t, "closed")}
			first := middle + futago.Date(rapid.IntRange(-2, 2).Draw(t, "first"))
			last := first + futago.Date(rapid.IntRange(0, 3).Draw(t, "more"))
			r.Days = []string{first.String() + ".." + last.String()}
			from := rapid.IntRange(0, 2*minutesOfDay-1).Draw(t, "from")
			h := hours{from, rapid.IntRange(from+1, 2*minutesOfDay).Draw(t, "to")}
			if rapid.Bool().Draw(t, "whole") {
				h = hours{0, minutesOfDay}
			} else {
				r.Hours = []string{h.String()}
			}
			given.Rules = append(given.Rules, r)
			for d := max(first, given.From); d <= last && (given.Until == 0 || d <= given.Until); d++ {
				spans = append(spans, span{when(d, h.from), when(d, h.to), !r.Closed})
			}
		}
		all, err := Compile([]futago.Calendar{given})
		if err != nil {
			t.Fatal(err)
		}
		c := all["c"]
		want := func(at time.Time) bool {
			i := slices.IndexFunc(spans, func(s span) bool { return !at.Before(s.begin) && at.Before(s.end) })
			return i >= 0 && spans[i].open
		}
		begin := middle.UTC().AddDate(0, 0, -4)
		changed := begin // since when it is as it is
		for at := begin; at.Before(begin.AddDate(0, 0, 13)); at = at.Add(time.Minute) {
			if want(at) == want(changed) {
				continue
			}
			if got := c.Changes(changed); !got.Equal(at) {
				t.Fatalf("after %s it changes at %s, want %s; %+v", changed.In(z), got, at.In(z), given)
			}
			for _, at := range []time.Time{changed, at.Add(-1), at} {
				if got := c.Operates(at); got != want(at) {
					t.Fatalf("operates at %s: %v; %+v", at.In(z), got, given)
				}
			}
			changed = at
		}
		if got := c.Changes(changed); !got.IsZero() {
			t.Fatalf("after %s it changes at %s; %+v", changed.In(z), got, given)
		}
	})
}

// japan has the holidays as the Cabinet Office gives them, with substitute days (振替休日)
// and the citizens' holiday (国民の休日) between two others.
var japan = futago.Calendar{Name: "japan", TimeZone: "Asia/Tokyo", Until: 21_549 /* 2028-12-31 */, Rules: []futago.CalendarRule{
	{Days: []string{"2026-05-03", "2026-05-04", "2026-05-05"}},
	{Days: []string{"2026-05-06"}, Note: "振替休日"},
	{Days: []string{"2026-09-21"}, Note: "敬老の日"},
	{Days: []string{"2026-09-22"}, Note: "国民の休日"},
	{Days: []string{"2026-09-23"}, Note: "秋分の日"},
	{Days: []string{"2027-01-01"}, Note: "元日"},
	{Days: []string{"2nd mon of jan"}, Note: "成人の日"},
	{Days: []string{"2027-03-21"}, Note: "春分の日"},
	{Days: []string{"2027-03-22"}, Note: "振替休日"},
}}

// TestCases: which days of a month, and which hours, as people expect them.
func TestCases(t *testing.T) {
	for _, tt := range []struct {
		days, hours, month, want string
	}{
		{"last business day", "", "2026-12", "28"}, // the office is closed from the 29th on
		{"1st business day", "", "2027-01", "4"},
		{"last business day", "22:00-26:00", "2026-10", "1 00:00-02:00, 30 22:00-24:00, 31 00:00-02:00"},
		{"last business day", "22:00-26:00", "2027-01", "29 22:00-24:00, 30 00:00-02:00"},
		{"last business day", "25:00-29:00", "2026-09", "1 01:00-05:00"}, // of August 31
		{"business day", "", "2026-05", "1, 7, 8, 11, 12, 13, 14, 15, 18, 19, 20, 21, 22, 25, 26, 27, 28, 29"},
		{"25th day or previous business day", "", "2026-10", "23"},
		{"25th day or next business day", "", "2026-10", "26"},
		{"3rd day or next business day", "", "2026-05", "7"},
		{"3rd day or next business day within 3 days", "", "2026-05", ""},
		{"20th day or previous business day", "", "2026-09", "18"},
		{"1 day after 2nd tue", "", "2026-12", "9"},
		{"2 business days before last day", "", "2026-10", "29"},
		{"1 business day after holiday", "", "2026-09", "24"},
		{"last fri of mar,sep", "", "2026-09", "25"},
		{"last fri of mar,sep", "", "2026-10", ""},
		{"2nd last business day", "", "2026-10", "29"},
		{"12-29..01-03", "", "2026-12", "29, 30, 31"},
		{"12-29..01-03", "", "2027-01", "1, 2, 3"},
		{"02-29", "", "2027-02", ""},
		{"02-29", "", "2028-02", "29"},
		{"31st day", "", "2026-11", ""},
		{"last day or previous business day", "", "2026-05", "29"},
		{"fri-mon", "", "2026-11", "1, 2, 6, 7, 8, 9, 13, 14, 15, 16, 20, 21, 22, 23, 27, 28, 29, 30"},
	} {
		t.Run(tt.days+" "+tt.month, func(t *testing.T) {
			r := futago.CalendarRule{Days: []string{tt.days}}
			if tt.hours != "" {
				r.Hours = []string{tt.hours}
			}
			all, err := Compile([]futago.Calendar{
				{Name: "c", TimeZone: "Asia/Tokyo", Holidays: []string{"japan", "office"}, Rules: []futago.CalendarRule{r}},
				{Name: "office", TimeZone: "Asia/Tokyo", Rules: []futago.CalendarRule{{Days: []string{"12-29..01-03"}}}},
				japan,
			})
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, d := range all["c"].Month(day(t, tt.month+"-01")) {
				for _, h := range d.Hours {
					got = append(got, strings.TrimSuffix(fmt.Sprint(d.Date.UTC().Day(), " ", h), " 00:00-24:00"))
				}
			}
			if d := cmp.Diff(tt.want, strings.Join(got, ", ")); d != "" {
				t.Error(d)
			}
		})
	}
}

func TestMonth_Notes(t *testing.T) {
	all, err := Compile([]futago.Calendar{japan, {
		Name: "office", TimeZone: "Asia/Tokyo", Holidays: []string{"japan"},
		Rules: []futago.CalendarRule{{Days: []string{"2027-01-02"}, Closed: true, Note: "stocktaking"}, {Days: []string{"business day", "sat"}, Hours: []string{"09:00-12:00", "13:00-17:00"}}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	january := all["office"].Month(day(t, "2027-01-31"))
	if len(january) != 31 {
		t.Fatalf("January has %d days", len(january))
	}
	office := []string{"09:00-12:00", "13:00-17:00"}
	for _, want := range []futago.CalendarDay{
		{Date: day(t, "2027-01-01"), Notes: []string{"元日"}},
		{Date: day(t, "2027-01-02"), Notes: []string{"stocktaking"}},
		{Date: day(t, "2027-01-03")},
		{Date: day(t, "2027-01-04"), Business: true, Hours: office},
		{Date: day(t, "2027-01-09"), Hours: office},
		{Date: day(t, "2027-01-11"), Notes: []string{"成人の日"}},
	} {
		if d := cmp.Diff(want, january[want.Date.UTC().Day()-1]); d != "" {
			t.Error(d)
		}
	}
	// Nobody has entered the holidays of 2029.
	if got := all["office"].Month(day(t, "2029-01-01"))[0]; !slices.Equal(got.Notes, []string{"japan ended on 2028-12-31"}) {
		t.Errorf("got %+v", got)
	}
}

func TestCompile_Refuses(t *testing.T) {
	rules := func(r futago.CalendarRule) futago.Calendar {
		return futago.Calendar{TimeZone: "UTC", Rules: []futago.CalendarRule{{}, r}}
	}
	days := func(text string) futago.Calendar { return rules(futago.CalendarRule{Days: []string{"mon", text}}) }
	hours := func(text string) futago.Calendar { return rules(futago.CalendarRule{Hours: []string{text}}) }
	for want, c := range map[string]futago.Calendar{
		`time zone "Mars" is unknown`:                                                                {TimeZone: "Mars"},
		`until: 2027-01-01 is before 2027-01-02`:                                                     {TimeZone: "UTC", From: 20_820, Until: 20_819},
		`workweek: "weekdays" is not a valid day of the week`:                                        {TimeZone: "UTC", Workweek: "weekdays"},
		`holidays: calendar "japan" does not exist`:                                                  {TimeZone: "UTC", Holidays: []string{"japan"}},
		`"c": holidays: calendar "other": holidays: calendar "c" has a circular reference to itself`: {TimeZone: "UTC", Holidays: []string{"other"}},
		`more than 2000 rules`:                                                                       {TimeZone: "UTC", Rules: make([]futago.CalendarRule, 2001)},
		`rules[1]: days: "" is not a valid day expression`:                                           days(""),
		`rules[1]: days: "2rd of tue" is not a valid day expression`:                                 days("2rd of tue"),
		`"weekday" is not a valid day of the week`:                                                   days("weekday"),
		`"fab" is not a valid month`:                                                                 days("last fri of fab"),
		`"32nd day" has a number out of range`:                                                       days("32nd day"),
		`"0 days after mon" has a number out of range`:                                               days("0 days after mon"),
		`use 1 to 31`: days("99999999999999999999 days after mon"),
		`2027-02-29..2027-02-29 is not a valid date range`: days("2027-02-29"),
		`13-01..13-01 is not a valid date range`:           days("13-01"),
		`2027-01-02..2027-01-01 is not a valid date range`: days("2027-01-02..2027-01-01"),
		`2027-01-02..01-05 is not a valid date range`:      days("2027-01-02..01-05"),
		`hours: "9-17" is not a valid range of hours`:      hours("9-17"),
		`"17:00-09:00" is not a valid range of hours`:      hours("17:00-09:00"),
		`"09:00" is not a valid range of hours`:            hours("09:00"),
		`"09:60-10:00" is not a valid range of hours`:      hours("09:60-10:00"),
		`"47:00-48:01" is not a valid range of hours`:      hours("47:00-48:01"),
	} {
		c.Name = "c"
		_, err := Compile([]futago.Calendar{{Name: "other", TimeZone: "UTC", Holidays: []string{"c"}}, c})
		if futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), want) {
			// Whoever comes first tells of a circle.
			if c.Holidays == nil || !strings.Contains(fmt.Sprint(err), "circular reference to itself") {
				t.Errorf("got %v, want %q", err, want)
			}
		}
	}
}

// TestDays_AnyText: no text does harm.
func TestDays_AnyText(t *testing.T) {
	words := strings.Fields("1 0 31 2nd last day business days holiday holidays after before or next previous within of mon fri-mon jan 02-30 2027-01-01 .. , - 1st")
	rapid.Check(t, func(t *rapid.T) {
		text := strings.Join(rapid.SliceOf(rapid.SampledFrom(words)).Draw(t, "words"), " ")
		all, err := Compile([]futago.Calendar{{Name: "c", TimeZone: "UTC", Workweek: "sun", Holidays: []string{"h"}, Rules: []futago.CalendarRule{{Days: []string{text}}}}, {Name: "h", TimeZone: "UTC", Rules: []futago.CalendarRule{{}}}})
		if err == nil {
			all["c"].Operates(time.Unix(rapid.Int64Range(-1<<33, 1<<36).Draw(t, "at"), 0))
		} else if futago.CodeOf(err) != futago.CodeInvalid {
			t.Fatalf("%q: %v", text, err)
		}
	})
}

func BenchmarkChanges_Never(b *testing.B) {
	all, err := Compile([]futago.Calendar{japan, {Name: "c", TimeZone: "Europe/London", Holidays: []string{"japan"}, Rules: []futago.CalendarRule{{Days: []string{"business day", "last holiday", "day"}}}}})
	if err != nil {
		b.Fatal(err)
	}
	z, _ := zone.Load("Europe/London")
	for b.Loop() {
		if at := all["c"].Changes(time.Date(2027, 1, 1, 0, 0, 0, 0, z)); !at.IsZero() {
			b.Fatal(at)
		}
	}
}
