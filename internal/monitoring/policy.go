package monitoring

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// Policy turns a monitor's results into verdicts. It is immutable.
type Policy struct {
	*Monitor
	selector
	Kind      *Type
	overrides []Override // those of one node
}

// NewPolicy compiles a valid monitor.
func NewPolicy(m *Monitor) *Policy {
	p := &Policy{Monitor: m, Kind: m.Type(), selector: Selection{Include: m.Include, Exclude: m.Exclude}.compile()}
	p.summary = p.Kind.summaryKey
	return p
}

// ForNode applies a node's overrides, and reports whether they and its use leave the monitor enabled.
func (p *Policy) ForNode(nodes *node.Index, id futago.FacilityID) (_ *Policy, enabled bool) {
	paused := p.UseOf(id).Paused
	if len(p.Overrides) == 0 {
		return p, !paused
	}
	own, scopes := *p, nodes.ScopesOf(id)
	enabled = true
	for _, o := range p.Overrides {
		if o.On == "" || o.On == id || slices.Contains(scopes, o.On) {
			own.overrides = append(own.overrides, o)
			if o.Key == "" {
				enabled = !o.Disabled
				continue
			}
			if own.keys == nil {
				own.keys = map[string]bool{}
			}
			own.keys[o.Key] = !o.Disabled
		}
	}
	return &own, enabled && !paused
}

// ThresholdsOf returns an item's thresholds after overrides. Those for a name cover its
// repetitions, except in the metrics that a repetition overrides itself.
func (p *Policy) ThresholdsOf(key string) Thresholds {
	if len(p.overrides) == 0 {
		return p.Thresholds
	}
	all := Thresholds{}
	maps.Copy(all, p.Thresholds)
	name, own := unnumbered(key), map[string]bool{}
	for _, o := range p.overrides {
		if o.Key != "" && o.Key != key && o.Key != name {
			continue
		}
		for metric, t := range o.Thresholds {
			if o.Key == "" || o.Key == key || !own[metric] {
				all[metric], own[metric] = t, o.Key == key
			}
		}
	}
	return all
}

// thresholdsFor returns those that apply to an item now.
func (p *Policy) thresholdsFor(item *Item) Thresholds {
	all := p.ThresholdsOf(item.Key)
	switch {
	case item.CertificateLife > 0:
		return all.withinLifetime(item.CertificateLife)
	case p.Kind.ListsPorts:
		return p.portThresholds(item, all)
	}
	return all
}

// Verdict is an item after thresholds.
type Verdict struct {
	Key       string         `json:"key"`
	Priority  alert.Priority `json:"priority" enum:"critical,warning,unknown,ok,not monitored"`
	NoData    bool           `json:"no_data,omitempty"`
	Message   string         `json:"message,omitempty"`
	Fact      *futago.Fact   `json:"fact,omitzero" doc:"What the message says, if it reports a threshold or quotes a plugin."`
	Values    []Value        `json:"values,omitempty"`
	SizeBytes uint64         `json:"size_bytes,omitzero" doc:"The size of a file system."`
	Link      LinkAlerts     `json:"link,omitzero" enum:"alert,quiet" doc:"Whether a port's lost link raises an alert."`
	// Condition is the item's, for the alert of its failure.
	Condition alert.PartCondition `json:"-"`
	// Concern, Exceeded, Exact, Degraded and Detail are for the alert. They are set in the changes that [State.Observe] returns.
	Concern  alert.Concern `json:"-"`
	Exceeded []string      `json:"-"`
	Exact    bool          `json:"-"`
	Degraded bool          `json:"-"`
	Detail   string        `json:"-"`
	// Began is the time of the first result that showed a new problem, if it is known.
	Began time.Time `json:"-"`
	// Claims says that the verdict only gives the item's alert its concern; see [alert.Claim].
	Claims bool `json:"-"`
	// Returned says that the problem was gone while its alert was held, and is back; or that a warning has become a failure.
	Returned bool `json:"-"`
	// Labels and Annotations are the item's, for the alert.
	Labels      map[string]string `json:"-"`
	Annotations map[string]string `json:"-"`
}

// Measurements formats the values.
func (v *Verdict) Measurements() string {
	parts := make([]string, len(v.Values))
	for i, value := range v.Values {
		parts[i] = value.String()
	}
	return strings.Join(parts, " ")
}

// finding is the verdict on one item of a result.
type finding struct {
	// outcome is what the check itself says, limits what the thresholds say, and whole the worse of the two.
	outcome, limits, whole Verdict
	// exceeded has the metrics that are beyond their thresholds, or have yet to recover.
	exceeded []string
}

// judge compares an item with its thresholds.
func (p *Policy) judge(item Item, before *itemState) finding {
	if p.Command.printsNumber() && item.Outcome == "" && len(item.Values) == 0 { // it was run as a Nagios plugin
		item.Outcome, item.Message, item.Author = NoData, "the agent does not know this check; upgrade it", ByFutago
	}
	v, open := p.judgeOutcome(item, before.used), before.thresholdProblem()
	if v.NoData {
		return finding{v, v, v, open.exceeded}
	}
	f := finding{outcome: v, limits: v, whole: v}
	priority, reasons := p.judgeThresholds(item, &open, &f.exceeded)
	unproven := item.Estimated && open.exact && !open.resend && p.unjudged(item, open.exceeded) == ""
	if unproven && priority.Rank() < open.priority.Rank() {
		priority, f.exceeded = alert.Unknown, open.exceeded
		reasons = slices.Insert(reasons, 0, fact.Sentence("the exact value is no longer reported, so check df and resolve the alert if it is over"))
	}
	if reasons != nil {
		f.whole.say(append(p.withBusiest(reasons, item), v.Said())...)
		f.limits = f.whole
	}
	f.limits.Priority, f.limits.NoData = priority, priority == alert.Unknown
	if priority.Rank() > v.Priority.Rank() {
		f.whole = f.limits
	}
	return f
}

// judgeOutcome returns the verdict that an item has without thresholds.
func (p *Policy) judgeOutcome(item Item, used bool) Verdict {
	v := Verdict{
		Key: item.Key, Priority: alert.OK, Message: item.Message, Fact: p.itemFact(item), Detail: item.Detail,
		Values: item.Values, SizeBytes: item.SizeBytes, Labels: item.Labels, Annotations: item.Annotations,
		Link: item.Port.link, Condition: item.Condition,
	}
	switch o := item.Outcome; {
	case o == NoData || o == Pending:
		v.Priority, v.NoData, v.Message = alert.Unknown, true, cmp.Or(v.Message, "waiting for the next sample")
	case o == Failed, o == Absent && !p.allowsZero(item), o == Down && used:
		v.Priority = p.FailurePriority()
	case o == Down:
		v.Message, v.Fact = "not in use, and not monitored until it is: "+v.Message, nil
	case o == Degraded:
		v.Priority = alert.Warning
	}
	return v
}

// judgeThresholds returns the worst priority of an item's values, and the reasons, with the worst first.
// It adds the metrics that keep an alert open to exceeded.
func (p *Policy) judgeThresholds(item Item, open *problem, exceeded *[]string) (worst alert.Priority, reasons []*futago.Fact) {
	worst = alert.OK
	thresholds := p.thresholdsFor(&item)
	if len(thresholds) == 0 || item.Empty || item.Inapplicable {
		return worst, nil
	}
	unreadable := false             // a metric that was beyond its threshold
	metrics := make([]string, 0, 8) // on the stack, because every result passes here
	for metric := range thresholds {
		metrics = append(metrics, metric)
	}
	slices.Sort(metrics)
	for _, metric := range metrics {
		t, found, wasExceeded := thresholds[metric], item.has(metric), slices.Contains(open.exceeded, metric)
		priority, b := t.judgeAll(item.Values, metric, open.awaitsRecovery(metric))
		missing := !found && !p.optional(metric, thresholds) || slices.Contains(item.Incomplete, metric)
		var reason *futago.Fact
		switch {
		case priority != alert.OK:
			*exceeded, reason = append(*exceeded, metric), p.describe(item, b)
		case item.Outcome != "" && !found && t.Recover != nil && wasExceeded: // a failed check has not measured a recovery
			*exceeded = append(*exceeded, metric)
		case item.Outcome == "" && !t.empty() && missing:
			priority, reason = alert.Unknown, p.describeMissing(metric, found)
			if wasExceeded {
				*exceeded, unreadable = append(*exceeded, metric), true
			}
		}
		if priority.Rank() > worst.Rank() {
			worst, reasons = priority, slices.Insert(reasons, 0, reason)
		} else if reason != nil {
			reasons = append(reasons, reason)
		}
	}
	if unreadable && worst.Rank() < open.priority.Rank() { // a lesser problem of another metric is no improvement
		worst = alert.Unknown
	}
	return worst, reasons
}

// allowsZero reports whether the monitor says what an [Absent] item means.
func (p *Policy) allowsZero(item Item) bool {
	thresholds := p.ThresholdsOf(item.Key)
	return p.AllowEmpty || slices.ContainsFunc(item.Values, func(v Value) bool { return thresholds[v.Metric].judgesZero() })
}

// optional reports whether a healthy target may lack a metric, as a host without swap does.
func (p *Policy) optional(metric string, all Thresholds) bool {
	return p.Kind.optional != nil && p.Kind.optional(metric, all)
}

// profiled reports whether the check reads device profiles. Without items, it has verified
// nothing, because the device may have parts that no profile finds.
func (p *Policy) profiled() bool { return p.SNMP != nil && p.SNMP.Profiled() }

// orEmpty gives a result without items its one verdict.
func (p *Policy) orEmpty(r Result) Result {
	hint := "; allow_empty makes that healthy"
	if len(r) == 0 && p.Kind.PartOfHost {
		return Result{Item{Inapplicable: true}.Saying(alertfact.AllIgnored.New())}
	}
	if len(r) == 0 {
		if p.Include != "" {
			hint = "; test the monitor without include to see its items"
		}
		r = r.OrUnknown("the check found no items, or all are excluded" + hint)
	}
	if p.AllowEmpty && len(r) == 1 && r[0].Empty {
		if p.profiled() {
			return Result{{Empty: true, Message: strings.TrimSuffix(r[0].Message, hint)}}
		}
		return Result{{Empty: true, Message: "no items, as allow_empty permits"}}
	}
	return r
}

// Up returns 0 if the check or one of its items failed, and otherwise 1. It is not known if
// nothing was checked. Thresholds, warnings, links that are down and the parts of a host do not count.
func (p *Policy) Up(r Result) (up float64, known bool) {
	overAllNodes := p.PromQL.Alerting() && p.PromQL.AllNodes // what fires is no failure of the node that runs the rule
	for _, item := range p.orEmpty(r) {
		if item.Empty && p.profiled() || item.Inapplicable {
			continue
		}
		if item.Outcome == Failed && !overAllNodes && !p.Kind.PartOfHost {
			return 0, true
		}
		if item.Outcome == Absent {
			f := p.judge(item, &itemState{})
			if f.whole.Priority != alert.OK {
				return 0, true
			}
		}
		awaitsData := item.Outcome == Pending && (item.Key == "" || item.Unmeasured)
		if item.Outcome != NoData && !awaitsData {
			up, known = 1, true
		}
	}
	return up, known
}

// Judge returns the verdicts of one result without history.
func (p *Policy) Judge(r Result) []Verdict {
	s := State{baseline: Baseline{Taken: true}} // no unit has failed before
	s.Observe(p, p.Select(r))
	return s.Verdicts()
}
