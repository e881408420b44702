package console

import (
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring/report"
)

func TestPercentHasDecimalsOnlyWhereTheyMatter(t *testing.T) {
	for share, want := range map[float64]string{200.0 / 3: "66.7%", 98.99: "98.9%", 99.9: "99.900%", 100: "100%"} {
		if got := (reportForm{}).Percent(&share); got != want {
			t.Errorf("%v is shown as %s, want %s", share, got, want)
		}
	}
}

func TestLastWeekIsFromMondayToSunday(t *testing.T) {
	for _, today := range []int{4, 6, 10} { // Monday, Wednesday and Sunday
		periods := reportForm{Path: "/reports", Values: url.Values{}, now: time.Date(2027, 1, today, 12, 0, 0, 0, time.UTC)}.Periods()
		if want := (reportOption{"Last week", "/reports?from=2026-12-28&to=2027-01-03", false}); !slices.Contains(periods, want) {
			t.Errorf("on day %d, the periods are %v", today, periods)
		}
	}
}

func TestFileOfAReportHasThePagesPeriod(t *testing.T) {
	now := time.Date(2027, 1, 8, 12, 34, 56, 0, time.UTC)
	shown, err := report.ParsePeriod("7d", "", "", now)
	if err != nil {
		t.Fatal(err)
	}
	file, err := url.Parse(reportForm{Path: "/reports", Values: url.Values{"period": {"7d"}}, Period: shown}.CSV())
	if err != nil {
		t.Fatal(err)
	}
	q := file.Query()
	later, err := report.ParsePeriod(q.Get("period"), q.Get("from"), q.Get("to"), now.Add(time.Hour))
	if err != nil || !later.From.Equal(shown.From) || !later.To.Equal(shown.To) {
		t.Errorf("the page has %v, and an hour later its file %v: %v", shown, later, err)
	}
}
