package report

import (
	"context"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/replica/record"
)

var now = time.Date(2027, 3, 31, 8, 0, 0, 0, time.FixedZone("JST", 9*3600))

func TestParsePeriod(t *testing.T) {
	for in, want := range map[[3]string]string{
		{}:                               "03-01 08:00 to 03-31 08:00",
		{"last-month"}:                   "02-01 00:00 to 03-01 00:00",
		{"２０２７/2"}:                       "02-01 00:00 to 03-01 00:00",
		{"2027-03"}:                      "03-01 00:00 to 03-31 08:00",
		{"yesterday"}:                    "03-30 00:00 to 03-31 00:00",
		{"", "2027/1/1", "2027-01-31"}:   "01-01 00:00 to 02-01 00:00",
		{"", "2h"}:                       "03-31 06:00 to 03-31 08:00",
		{"2027-04"}:                      "the period is in the future",
		{"401d"}:                         "the period is longer",
		{"soon"}:                         `"soon" is not a valid period`,
		{"7d", "2h"}:                     "give either",
		{"", "", "2h"}:                   "from: is required",
		{"", "2027-02-02", "2027-01-01"}: "the period ends before",
	} {
		p, err := ParsePeriod(in[0], in[1], in[2], now)
		got := p.From.Format("01-02 15:04 to ") + p.To.Format("01-02 15:04")
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%q: got %s, want %s", in, got, want)
		}
	}
}

func FuzzParsePeriod(f *testing.F) {
	f.Add("2027-02", "", "")
	f.Add("", "2027/1/1", "3h")
	f.Fuzz(func(t *testing.T, name, from, to string) {
		if p, err := ParsePeriod(name, from, to, now); err == nil && (p.To.After(now) || p.To.Before(p.From) || p.To.Sub(p.From) > MaxDays*day) {
			t.Errorf("accepted %v", p)
		}
	})
}

func TestAnyFailureIsBelow100Percent(t *testing.T) {
	if got := Decimal(share(1<<55-1, 1<<55)); got != "99.999" {
		t.Error(got)
	}
}

func TestAHangingCheckStaysDown(t *testing.T) {
	e := evidence{period: span{0, 60_000}, paces: paces{{Every: futago.Duration(time.Second), Timeout: futago.Duration(10 * time.Second), until: math.MaxInt64}}}
	e.addPoints([]timeseries.Point{{T: 0}, {T: 11_000}, {T: 22_000, V: 1}, {T: 30_000, V: 1}, {T: 60_000}})
	if up, down := e.up.length(e.period), e.down.length(e.period); up != 2000 || down != 22_000 {
		t.Errorf("up for %d ms, down for %d ms", up, down)
	}
}

// sessions returns one on each page.
type sessions []futago.SessionJob

func (sessions) JobUnits(context.Context, record.Range) ([]futago.JobUnitHead, error) {
	return []futago.JobUnitHead{{ID: "idle"}}, nil
}

func (s sessions) Sessions(_ context.Context, q futago.SessionQuery) (futago.SessionPage, error) {
	head := futago.SessionHead{Unit: "night", StartedAt: s[q.Before].StartedAt, Whole: s[q.Before]}
	return futago.SessionPage{Sessions: []futago.SessionHead{head}, Next: (q.Before + 1) % uint64(len(s))}, nil
}

type owing struct{}

func (owing) SessionOutcomes(context.Context, futago.Period, futago.JobID, func(futago.JobID, uint64, *futago.SessionJob)) error {
	return nil
}

func (owing) PastDays(context.Context, futago.Period, func(*work.Day)) ([]futago.Period, error) {
	return nil, nil
}

func (owing) UnfinishedWork(context.Context, futago.JobID) ([]work.UnfinishedWork, error) {
	return []work.UnfinishedWork{
		{Unit: "night", State: "missed", Due: now.Add(-time.Hour)},
		{Unit: "night", State: "missed", Due: now.Add(-2 * day)},
		{Unit: "night", State: "failed", Due: now.Add(-time.Hour)},
	}, nil
}

func TestMissedStartDidNotRun(t *testing.T) {
	got, err := JobResults(t.Context(), sessions{{State: futago.JobRunning, StartedAt: now}}, owing{}, Period{now.Add(-day), now}, "night")
	if err != nil || len(got.Rows) != 1 || got.Rows[0].NotRun != 1 {
		t.Errorf("got %+v, %v; want one start that did not run", got.Rows, err)
	}
}

func TestOnlySessionsThatRanSucceed(t *testing.T) {
	ended := func(reason futago.JobReason, status futago.JobStatus, took time.Duration) futago.SessionJob {
		return futago.SessionJob{State: futago.JobEnded, Reason: reason, Status: status, StartedAt: now.Add(-took), EndedAt: now}
	}
	got, err := JobResults(t.Context(), sessions{
		ended(futago.JobRan, futago.JobNormal, time.Second), ended(futago.JobRan, futago.JobNormal, 4*time.Second), ended(futago.JobRan, futago.JobNormal, 2*day),
		ended(futago.JobRan, futago.JobWarning, time.Hour), ended(futago.JobRan, futago.JobAbnormal, time.Hour),
		ended(futago.JobStopped, futago.JobNormal, time.Hour), ended(futago.JobSkipped, futago.JobNormal, time.Hour),
		{State: futago.JobRunning, StartedAt: now},
	}, nil, Period{now.Add(-day), now}, "")
	for _, want := range []string{"\r\nnight,7,2,1,2,1,1,40.000,2.500,4.000,0,1,0,2027-03-30T08:00:00+09:00,", "\r\nidle,0,0,0,0,0,0,,,,"} {
		if err != nil || !strings.Contains(string(got.CSV()), want) {
			t.Errorf("no %q in %s (%v)", want, got.CSV(), err)
		}
	}
}

func TestRepairedWorkIsCounted(t *testing.T) {
	p := pieces{}
	for work, attempts := range [][]futago.JobStatus{{futago.JobNormal}, {futago.JobWarning}, {futago.JobAbnormal, futago.JobNormal}, {futago.JobAbnormal, futago.JobAbnormal}} {
		for _, status := range attempts {
			p.add("u", uint64(work), &futago.SessionJob{State: futago.JobEnded, Reason: futago.JobRan, Status: status, StartedAt: now})
		}
	}
	row := UnitRow{Unit: "u"}
	p.count(&row)
	if row.AtOnce != 2 || row.Repaired != 1 || row.NotRepaired != 1 {
		t.Errorf("got %+v", row)
	}
}
