package monitoring

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/repository"
)

// Policy turns a monitor's results into verdicts. It is immutable.
type Policy struct {
	*Monitor
	Kind             Type
	include, exclude *regexp.Regexp
	overrides        []Override // those of one node
}

// NewPolicy compiles a valid monitor.
func NewPolicy(m *Monitor) *Policy {
	return &Policy{Monitor: m, Kind: m.Type(), include: m.Include.Regexp(), exclude: m.Exclude.Regexp()}
}

// ForNode applies a node's overrides, and reports whether they leave the monitor enabled.
func (p *Policy) ForNode(nodes *repository.Index, id futago.FacilityID) (_ *Policy, enabled bool) {
	if len(p.Overrides) == 0 {
		return p, true
	}
	own, scopes := *p, nodes.ScopesOf(id)
	enabled = true
	for _, o := range p.Overrides {
		if o.On == "" || o.On == id || slices.Contains(scopes, o.On) {
			own.overrides = append(own.overrides, o)
			if o.Key == "" {
				enabled = !o.Disabled
			}
		}
	}
	return &own, enabled
}

// Select removes the excluded items from a result, in place.
func (p *Policy) Select(r Result) Result {
	return slices.DeleteFunc(r, func(i Item) bool { return !p.selects(i.Key) })
}

func (p *Policy) selects(key string) bool {
	if key == "" {
		return true
	}
	for _, o := range slices.Backward(p.overrides) {
		if o.Key == key {
			return !o.Disabled
		}
	}
	return (p.include == nil || p.include.MatchString(key)) && (p.exclude == nil || !p.exclude.MatchString(key))
}

// ThresholdsOf returns an item's thresholds after overrides.
func (p *Policy) ThresholdsOf(key string) Thresholds {
	if len(p.overrides) == 0 {
		return p.Thresholds
	}
	all := Thresholds{}
	maps.Copy(all, p.Thresholds)
	for _, o := range p.overrides {
		if o.Key == "" || o.Key == key {
			maps.Copy(all, o.Thresholds)
		}
	}
	return all
}

// Verdict is an item after thresholds.
type Verdict struct {
	Key      string         `json:"key"`
	Priority alert.Priority `json:"priority" enum:"critical,warning,unknown,ok"`
	NoData   bool           `json:"no_data,omitempty"`
	Message  string         `json:"message,omitempty"`
	Values   []Value        `json:"values,omitempty"`
	// Exceeded is for the alert. It is set in the changes that [State.Observe] returns.
	Exceeded []string `json:"-"`
}

// Measurements formats the values.
func (v *Verdict) Measurements() string {
	parts := make([]string, len(v.Values))
	for i, value := range v.Values {
		parts[i] = value.String()
	}
	return strings.Join(parts, " ")
}

// judge also returns the metrics that exceed their thresholds.
func (p *Policy) judge(item Item, before *itemState) (v Verdict, exceeded []string) {
	v = Verdict{Key: item.Key, Priority: alert.OK, Message: item.Message, Values: item.Values}
	thresholds := p.ThresholdsOf(item.Key)
	switch o := item.Outcome; {
	case o == NoData || o == Pending:
		v.Priority, v.NoData, v.Message = alert.Unknown, true, cmp.Or(v.Message, "waiting for the next sample")
		return v, before.exceeded
	case o == Failed, o == Absent && len(thresholds) == 0, o == Down && before.used:
		v.Priority = cmp.Or(p.Failure, alert.Critical)
	case o == Degraded:
		v.Priority = alert.Warning
	}
	if len(thresholds) == 0 {
		return v, nil
	}
	var reasons []string
	for _, metric := range slices.Sorted(maps.Keys(thresholds)) {
		t, priority, reason := thresholds[metric], alert.OK, ""
		if i := slices.IndexFunc(item.Values, func(v Value) bool { return v.Metric == metric }); i >= 0 {
			if priority, reason = t.judge(item.Values[i], slices.Contains(before.exceeded, metric)); priority != alert.OK {
				exceeded = append(exceeded, metric)
			}
		} else if item.Outcome == "" && len(p.Kind.Metrics) <= 1 && t != (Threshold{}) { // checks with several metrics have optional ones
			priority, reason = alert.Unknown, "there is no numeric value for "+metric
		}
		if priority.Rank() > v.Priority.Rank() {
			v.Priority, v.NoData = priority, priority == alert.Unknown
		}
		reasons = append(reasons, reason)
	}
	v.Message = strings.Join(slices.DeleteFunc(append(reasons, v.Message), func(s string) bool { return s == "" }), "; ")
	return v, exceeded
}

// Judge returns the verdicts of one result without history.
func (p *Policy) Judge(r Result) []Verdict {
	var s State
	s.Observe(p, p.Select(r))
	return s.Verdicts()
}
