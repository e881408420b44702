package monitoring_test

import (
	"math"
	"slices"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

func TestThresholdJudgesEveryValue(t *testing.T) {
	for _, c := range []struct {
		threshold string
		values    []float64
		want      alert.Priority
	}{
		{"critical: 50", []float64{20, 30}, alert.OK},
		{"critical: 50", []float64{20, 99}, alert.Critical},
		{"warning: 30, critical: 50", []float64{40, 99, 20}, alert.Critical},
		{"below: true, critical: 5", []float64{20, 1}, alert.Critical},
		{"critical: 50", []float64{20, math.NaN()}, alert.Unknown},
		{"critical: 50", []float64{math.NaN(), 99}, alert.Critical},
		{"critical: 50", append(make([]float64, monitoring.MaxValues), 99), alert.Unknown},
	} {
		p := monitoring.NewPolicy(monitoringtest.Parse(t, "command: {run: [/x]}, thresholds: {temp: {"+c.threshold+"}}"))
		var item monitoring.Item
		for _, v := range c.values {
			item = item.With("temp", v)
		}
		if got := p.Judge(monitoring.Result{item}.Bounded().Bounded())[0]; got.Priority != c.want {
			t.Errorf("%+v: got %s: %s", c, got.Priority, got.Message)
		}
	}
}

func TestRepeatedMetricsAreStoredApart(t *testing.T) {
	got := slices.Collect(monitoring.Item{}.With("t", 1).With("u", 2).With("t", 3).Distinct)
	if want := []monitoring.Value{{Metric: "t", Value: 1}, {Metric: "u", Value: 2}, {Metric: "t #2", Value: 3}}; !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
}
