package monitoring

import (
	"cmp"
	"maps"
	"slices"
)

// sharedRunsOut is [Type.runsOut] for the metrics that mean the same in each type of check.
var sharedRunsOut = []string{"certificate_days", "free_bytes", "available_bytes", "connected", "running", "active", "up"}

// LowIsBad reports whether low values of a metric are the problem, unless its threshold says otherwise.
func (t *Type) LowIsBad(metric string) bool {
	return t.defines(metric) && (slices.Contains(t.runsOut, metric) || slices.Contains(sharedRunsOut, metric))
}

// statesDirection reports whether a threshold has below, or limits in an order that only fits upper ones.
func (t Threshold) statesDirection() bool {
	rises := func(from, to *float64) bool { return from != nil && to != nil && *from < *to }
	return t.Below != nil || t.Low != (LowLimits{}) || rises(t.Warning, t.Critical) || rises(t.Recover, cmp.Or(t.Warning, t.Critical))
}

func (m *Monitor) allThresholds() []Thresholds {
	list := []Thresholds{m.Thresholds}
	for _, o := range m.Overrides {
		list = append(list, o.Thresholds)
	}
	return list
}

// InferDirections gives each threshold without a direction that of its metric. It returns the
// metrics whose limits have thereby become lower ones.
func (m *Monitor) InferDirections() (metrics []string) {
	kind := m.Type()
	for _, all := range m.allThresholds() {
		for metric, t := range all {
			if kind.LowIsBad(metric) && !t.empty() && !t.statesDirection() {
				t.Below = new(true)
				all[metric] = t
				metrics = append(metrics, metric)
			}
		}
	}
	slices.Sort(metrics)
	return slices.Compact(metrics)
}

// Directed returns a copy on which [Monitor.InferDirections] has been called.
func (m *Monitor) Directed() Monitor {
	c := *m
	c.Thresholds = maps.Clone(m.Thresholds)
	c.Overrides = slices.Clone(m.Overrides)
	for i := range c.Overrides {
		c.Overrides[i].Thresholds = maps.Clone(c.Overrides[i].Thresholds)
	}
	c.InferDirections()
	return c
}

// invertedMetrics returns the metrics whose low values are the problem, and whose limits are upper ones without saying so.
func (m *Monitor) invertedMetrics() (metrics []string) {
	kind := m.Type()
	for _, all := range m.allThresholds() {
		for metric, t := range all {
			saysSo := t.Below != nil || t.Low != (LowLimits{})
			if kind.LowIsBad(metric) && !t.empty() && !saysSo {
				metrics = append(metrics, metric)
			}
		}
	}
	slices.Sort(metrics)
	return slices.Compact(metrics)
}
