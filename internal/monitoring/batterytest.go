package monitoring

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
)

const (
	// longestBatteryTest is above a calibration that runs a lightly loaded battery down.
	longestBatteryTest = 3 * time.Hour
	// rechargeTime is how long after a test a battery may be low.
	rechargeTime = time.Hour
)

// batteryTest is the latest test of a UPS: the times of the first and the last result that showed it.
type batteryTest struct{ first, last time.Time }

// TestsBattery reports whether the item shows a UPS that runs on battery to test it.
func (i Item) TestsBattery() bool { return i.Condition == alert.BatteryTest }

// RunsOnBattery reports whether the item shows a UPS that has lost its input power.
func (i Item) RunsOnBattery() bool { return i.Condition == alert.OnBattery && i.Outcome == Failed }

// IsBattery reports whether the item has what a test drains.
func (i Item) IsBattery() bool { return i.has("charge_percent") || i.has("runtime_minutes") }

// Drained reports whether a test, or the recharge after it, explains a low battery as of the last result.
func (s *State) Drained() bool {
	t := s.batteryTest
	return !t.last.IsZero() && s.At.Sub(t.last) < rechargeTime && t.last.Sub(t.first) < longestBatteryTest
}

// withBatteryTest leaves a battery unjudged while a test drains it. That ends with the input power, or when the test lasts too long.
func (s *State) withBatteryTest(r Result) Result {
	if s.At.IsZero() || !r.complete() {
		return r
	}
	t, testing := &s.batteryTest, slices.IndexFunc(r, Item.TestsBattery)
	switch {
	case slices.ContainsFunc(r, Item.RunsOnBattery):
		*t = batteryTest{}
	case testing >= 0 && s.At.Sub(t.last) >= rechargeTime:
		*t = batteryTest{first: s.At, last: s.At}
	case testing >= 0:
		t.last = s.At
	}
	if t.last.IsZero() {
		return r
	}
	r = slices.Clone(r)
	if testing >= 0 && !s.Drained() {
		r[testing] = r[testing].Saying(alertfact.BatteryTestLasts.New(longestBatteryTest))
		r[testing].Outcome = Degraded
	}
	for n := range r {
		if s.Drained() && r[n].IsBattery() {
			r[n] = r[n].Saying(alertfact.DrainedByTest.New())
			r[n].Outcome = Pending
		}
	}
	return r
}

// Reserve returns the charge and the remaining time of a UPS, as far as a result has them.
func (r Result) Reserve() (charge, remaining string) {
	for _, item := range r {
		for _, v := range item.Values {
			switch v.Metric {
			case "charge_percent":
				charge = WithUnit(v.Metric, v.Value)
			case "runtime_minutes":
				remaining = WithUnit(v.Metric, v.Value)
			}
		}
	}
	return charge, remaining
}

// loadMetric is the share of its capacity that a UPS supplies. Its thresholds report the condition [alert.Overload].
const loadMetric = "load_percent"

// Load returns that share.
func (i Item) Load() (percent float64, known bool) {
	worst, known := Threshold{}.worst(i.Values, loadMetric)
	return worst.Value, known
}

// AlertCondition returns the condition of a verdict's alert. Of the thresholds, only that of a load has one.
func (v *Verdict) AlertCondition() alert.PartCondition {
	switch {
	case v.Concern != alert.Threshold:
		return v.Condition
	case slices.Contains(v.Exceeded, loadMetric):
		return alert.Overload
	}
	return ""
}
