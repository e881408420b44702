package monitoring

import "maps"

const certificateMetric = "certificate_days"

// The shares of its lifetime that a certificate has left when it is a warning and critical, at most.
// Clients renew one when a third is left.
const (
	warningShare  = 1.0 / 4
	criticalShare = 1.0 / 10
)

// withinLifetime returns thresholds whose days do not exceed those shares of a lifetime.
func (all Thresholds) withinLifetime(days float64) Thresholds {
	t := all[certificateMetric]
	if !t.Lower() {
		return all
	}
	atMost := func(limit *float64, share float64) *float64 {
		if limit == nil {
			return nil
		}
		return new(min(*limit, share*days))
	}
	t.Warning, t.Recover = atMost(t.Warning, warningShare), atMost(t.Recover, warningShare)
	t.Critical = atMost(t.Critical, criticalShare)
	all = maps.Clone(all)
	all[certificateMetric] = t
	return all
}
