package monitoring_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

func TestJudgeAfterLoss(t *testing.T) {
	at := func(hour int) time.Time { return time.Date(2027, 1, 4, hour, 0, 0, 0, time.UTC) }
	expected, err := (&monitoring.Call{Period: futago.Duration(24 * time.Hour), Grace: futago.Duration(time.Hour)}).Expectation()
	if err != nil {
		t.Fatal(err)
	}
	lost := []futago.Period{{From: at(0), Until: at(6)}}
	for name, c := range map[string]struct {
		ended, now time.Time
		want       monitoring.Outcome
	}{
		"due in the lost time":          {at(-22), at(10), monitoring.NoData},
		"the next is missing too":       {at(-22), at(32), monitoring.Failed},
		"overdue before the lost time":  {at(-30), at(10), monitoring.Failed},
		"due after the lost time":       {at(-16), at(10), monitoring.NoData},
		"not due yet":                   {at(-2), at(10), ""},
		"late even after an early call": {at(-16), at(32), monitoring.Failed},
		"called after the lost time":    {at(7), at(10), ""},
		"missing after a call since it": {at(7), at(33), monitoring.Failed},
	} {
		got := expected.JudgeAfterLoss(&monitoring.CallLog{Ended: c.ended}, lost, lost, c.now)
		if namesRestore := fact.Find(got.Fact, jobfact.CallMayBeEarly) != nil; namesRestore != (name == "due after the lost time") {
			t.Errorf("%s: %s", name, got.Message)
		}
		if namesLoss := fact.Find(got.Fact, jobfact.CallsNotKnown) != nil; namesLoss != (name == "not due yet") {
			t.Errorf("%s: %s", name, got.Message)
		}
		if got.Outcome != c.want {
			t.Errorf("%s: %q (%s), want %q", name, got.Outcome, got.Message, c.want)
		}
	}
}

func TestLossHidesADeadJobForAtMostOnePeriod(t *testing.T) {
	const period, grace = 24 * time.Hour, time.Hour
	expected, err := (&monitoring.Call{Period: futago.Duration(period), Grace: futago.Duration(grace)}).Expectation()
	if err != nil {
		t.Fatal(err)
	}
	last := &monitoring.CallLog{Ended: time.Date(2027, 1, 4, 0, 0, 0, 0, time.UTC)}
	for until := time.Hour; until < period; until += time.Hour {
		lost := []futago.Period{{From: last.Ended, Until: last.Ended.Add(until)}}
		if got := expected.JudgeAfterLoss(last, lost, lost, last.Ended.Add(2*period+grace)); got.Outcome != monitoring.Failed {
			t.Errorf("after a loss of %s: %s", until, got.Message)
		}
	}
}
