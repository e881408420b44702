package monitoring

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
)

// Thresholds are by metric name.
type Thresholds map[string]Threshold

// Threshold makes values above its limits a problem. A value equal to a limit is within it,
// unless it is inclusive.
type Threshold struct {
	Below     *bool     `json:"below,omitempty" doc:"Values below the limits are the problem."`
	Warning   *float64  `json:"warning,omitempty"`
	Critical  *float64  `json:"critical,omitempty"`
	Recover   *float64  `json:"recover,omitempty" doc:"An alert stays open until the value is back within this limit."`
	Inclusive bool      `json:"inclusive,omitzero" doc:"A value equal to warning or critical is a problem too. It does not apply to low."`
	Low       LowLimits `json:"low,omitzero" doc:"Values below these limits are a problem as well."`
}

// LowLimits are the lower side of a threshold on both sides.
type LowLimits struct {
	Warning  *float64 `json:"warning,omitempty"`
	Critical *float64 `json:"critical,omitempty"`
}

// Lower reports whether its limits are lower ones.
func (t Threshold) Lower() bool { return t.Below != nil && *t.Below }

func (t Threshold) lowSide() Threshold {
	return Threshold{Below: new(true), Warning: t.Low.Warning, Critical: t.Low.Critical}
}

func (t Threshold) violates(v float64, limit *float64) bool {
	return t.exceeds(v, limit) || t.Inclusive && limit != nil && v == *limit
}

func (t Threshold) exceeds(v float64, limit *float64) bool {
	return limit != nil && (t.Lower() && v < *limit || !t.Lower() && v > *limit)
}

// judgesZero reports whether the threshold says what a count of zero means: it is a lower
// limit, or it allows nothing but zero.
func (t Threshold) judgesZero() bool {
	limit := cmp.Or(t.Warning, t.Critical)
	return t.Low != (LowLimits{}) || limit != nil && (t.Lower() || t.violates(1, limit))
}

func (all Thresholds) validate(metrics []string) error {
	for _, name := range slices.Sorted(maps.Keys(all)) {
		t := all[name]
		low := cmp.Or(t.Low.Warning, t.Low.Critical)
		switch first := cmp.Or(t.Warning, t.Critical); {
		case len(metrics) > 0 && !slices.Contains(metrics, name):
			return invalidf("thresholds: this check has no metric %q, only %s", name, strings.Join(metrics, ", "))
		case t.Warning != nil && t.exceeds(*t.Warning, t.Critical):
			return t.warningBeyondCritical(name)
		case low != nil && (t.Lower() || t.violates(*low, cmp.Or(t.Recover, first))):
			return invalidf("thresholds.%s: low must be under the upper limits, and cannot be combined with below", name)
		case low != nil && t.lowSide().exceeds(*low, t.Low.Critical):
			return invalidf("thresholds.%s: low.warning is under low.critical", name)
		case t.Recover != nil && (first == nil || t.exceeds(*t.Recover, first)):
			return invalidf("thresholds.%s: recover must be on the healthy side of warning and critical", name)
		}
	}
	return require(len(all) <= MaxValues, fmt.Sprintf("thresholds: has more than %d entries", MaxValues))
}

func (t Threshold) warningBeyondCritical(metric string) error {
	kind := inputfact.WarningAboveCritical
	if t.Lower() {
		kind = inputfact.WarningBelowCritical
	}
	return fmt.Errorf("thresholds.%s: %w", metric, kind.Error(futago.CodeInvalid, number(*t.Critical)))
}

// worst returns the value of a metric that is furthest in the direction of the limits.
func (t Threshold) worst(values []Value, metric string) (worst Value, found bool) {
	for _, v := range values {
		if v.Metric == metric && (!found || t.exceeds(v.Value, &worst.Value)) {
			worst, found = v, true
		}
	}
	return worst, found
}

// breach is a value beyond a limit.
type breach struct {
	Value
	limit float64
	below bool
}

// judge applies the recovery limit only if the threshold was exceeded before.
func (t Threshold) judge(v Value, exceeded bool) (p alert.Priority, _ breach) {
	limit := t.Critical
	switch {
	case t.violates(v.Value, t.Critical):
		p = alert.Critical
	case t.violates(v.Value, t.Warning):
		p, limit = alert.Warning, t.Warning
	case !exceeded || !t.exceeds(v.Value, t.Recover):
		return alert.OK, breach{}
	case t.Warning != nil:
		p, limit = alert.Warning, t.Recover
	default:
		p, limit = alert.Critical, t.Recover
	}
	return p, breach{v, *limit, t.Lower()}
}

// empty reports whether it has no limit, which turns an inherited threshold off.
func (t Threshold) empty() bool {
	return cmp.Or(t.Warning, t.Critical, t.Low.Warning, t.Low.Critical) == nil
}

// judgeAll judges the values of a metric by the limits on both sides.
func (t Threshold) judgeAll(values []Value, metric string, exceeded bool) (alert.Priority, breach) {
	worst, found := t.worst(values, metric)
	if !found {
		return alert.OK, breach{}
	}
	priority, b := t.judge(worst, exceeded)
	lowest, _ := t.lowSide().worst(values, metric)
	low, why := t.lowSide().judge(lowest, false)
	if low.Rank() > priority.Rank() {
		return low, why
	}
	return priority, b
}

func (t Threshold) equal(other Threshold) bool { return reflect.DeepEqual(t, other) }
