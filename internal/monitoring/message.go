package monitoring

import (
	"cmp"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
)

// Said returns what a verdict's message says.
func (v Verdict) Said() *futago.Fact { return cmp.Or(v.Fact, fact.Sentence(v.Message)) }

// say replaces the message with statements, and skips nil ones.
func (v *Verdict) say(statements ...*futago.Fact) {
	v.Fact = fact.All(statements...)
	v.Message = fact.Text(v.Fact)
}

// replace gives the verdict another priority, and one of Futago's own texts as its message.
func (v *Verdict) replace(p alert.Priority, text string) {
	v.Priority, v.Message, v.Fact = p, text, nil
}

// itemFact returns the fact of an item's message. It returns nil for Futago's own text, so that
// the many healthy items need no memory for one.
func (p *Policy) itemFact(item Item) *futago.Fact {
	switch {
	case item.Fact != nil:
		return item.Fact
	case item.Author == ByTarget, p.Kind.quotes && item.Author != ByFutago:
		return fact.Output(item.Message)
	}
	return nil
}

// defines reports whether Futago gives a metric its meaning, rather than a plugin, a query or the target.
func (t *Type) defines(metric string) bool {
	return slices.Contains(t.Metrics, metric) && !slices.Contains(t.reported, metric)
}

// measureOf returns the name of a metric for people, or nil if it has no other.
func (m *Monitor) measureOf(metric string) *futago.Fact {
	switch {
	case metric == m.shippedQuery().metric:
		return alertfact.Measure(m.shippedQuery().measure)
	case metric == dumpMetric && m.shippedQuery().dump != "":
		return alertfact.Measure("dump")
	case metric == waitMetric && m.shippedQuery().wait != "":
		return alertfact.Measure("wait")
	case !m.Type().defines(metric):
		return nil
	case metric == "used_percent":
		return alertfact.Measure(m.Type().resource)
	}
	return alertfact.Measure(metric)
}

// Measure names a metric for people. Those of plugins and queries keep their names.
func (m *Monitor) Measure(metric string) *futago.Fact {
	return cmp.Or(m.measureOf(metric), fact.Output(metric))
}

// describe says that an item's value is beyond a limit.
func (p *Policy) describe(item Item, b breach) *futago.Fact {
	metric, measure := b.Metric, p.measureOf(b.Metric)
	if measure == nil {
		return alertfact.Beyond.New(metric, item.Key, fact.Output(metric), b.quantity(b.Value.Value), b.side().New(b.quantity(b.limit)), nil)
	}
	value, limit := b.shownValue(), b.side().New(b.shownLimit())
	switch {
	case p.Kind.resource == "disk" && metric == "used_percent":
		return alertfact.DiskFull.New(metric, item.Key, value, limit, item.space())
	case p.Kind.resource == "disk" && metric == "free_bytes":
		return alertfact.DiskFree.New(metric, item.Key, value, limit, item.size())
	case metric == "certificate_days" && b.Value.Value < 0:
		return alertfact.CertificateExpired.New(metric, item.Key, item.certificateEnd(), item.CertificateOf)
	case metric == "certificate_days" && b.Value.Value < 1:
		return alertfact.CertificateHoursLeft.New(metric, item.Key, daysLeft(24*b.Value.Value), item.certificateEnd(), item.CertificateOf)
	case metric == "certificate_days":
		return alertfact.CertificateLeft.New(metric, item.Key, daysLeft(b.Value.Value), b.side().New(number(b.limit)), item.certificateEnd(), item.CertificateOf)
	}
	return alertfact.Beyond.New(metric, item.Key, measure, value, limit, nil)
}

// describeMissing says that a metric with a threshold has no value, or lacks one of several.
func (p *Policy) describeMissing(metric string, hasOthers bool) *futago.Fact {
	measure := p.measureOf(metric)
	switch {
	case hasOthers:
		return alertfact.BadValue.New(metric)
	case measure != nil:
		return alertfact.NotMeasured.New(metric, measure)
	}
	return alertfact.NoValue.New(metric)
}

// describeUnjudged says why a metric that was beyond its threshold is no longer compared with one.
func (p *Policy) describeUnjudged(key, metric string) *futago.Fact {
	if p.ThresholdsOf(key)[metric].empty() {
		return alertfact.ThresholdOff.New(metric, p.Measure(metric))
	}
	return alertfact.Unjudged.New(metric, p.Measure(metric))
}

// describeRecovery says that a problem is over, with the values that had been wrong.
func (p *Policy) describeRecovery(item Item, before problem) (statements []*futago.Fact) {
	for _, metric := range before.exceeded {
		v, _ := p.ThresholdsOf(item.Key)[metric].worst(item.Values, metric)
		statements = append(statements, p.describeWithin(item, v, slices.Contains(before.changed, metric)))
	}
	var own *futago.Fact
	if item.Outcome == "" || item.Outcome == Absent || item.Outcome == Down { // otherwise it is about the other alert
		own = p.judgeOutcome(item, false).Said()
	}
	switch {
	case statements != nil:
	case before.noData && before.priority == alert.Unknown && own == nil:
		statements = append(statements, fact.Sentence("the check has data again"))
	case p.Agent != nil:
		return []*futago.Fact{alertfact.AgentBack.New()}
	case p.asksTarget() && item.Key == "" && !before.noData:
		statements = append(statements, alertfact.AnswersAgain.New())
	case own == nil:
		statements = append(statements, alertfact.HealthyAgain.New())
	}
	return append(statements, own)
}

// asksTarget reports whether the check sends a request to its node, and waits for the answer.
func (p *Policy) asksTarget() bool {
	return !p.Kind.OnAgent && !p.Kind.passive
}

// describeWithin says that a value is no longer beyond its threshold, which may have changed.
func (p *Policy) describeWithin(item Item, v Value, changed bool) *futago.Fact {
	measure, value := p.measureOf(v.Metric), rounded(v.Metric, v.Value)
	known := measure != nil
	if !known {
		measure, value = fact.Output(v.Metric), v.quantity(v.Value)
	}
	switch {
	case changed:
		return alertfact.WithinChanged.New(v.Metric, item.Key, measure, value)
	case known && p.Kind.resource == "disk" && v.Metric == "used_percent":
		return alertfact.DiskWithin.New(v.Metric, item.Key, value, item.space())
	case known && v.Metric == "certificate_days":
		return alertfact.CertificateRenewed.New(v.Metric, item.Key, daysLeft(v.Value), item.certificateEnd(), item.CertificateOf)
	}
	return alertfact.Within.New(v.Metric, item.Key, measure, value)
}

// space says how much of a disk is free, or returns nil.
func (i *Item) space() *futago.Fact {
	for _, v := range i.Values {
		if v.Metric == "free_bytes" {
			return alertfact.DiskSpace.New(rounded(v.Metric, v.Value), i.size())
		}
	}
	return nil
}

// size is empty if the check has not reported it.
func (i *Item) size() string {
	if i.SizeBytes == 0 {
		return ""
	}
	return rounded("size_bytes", float64(i.SizeBytes))
}

// certificateEnd is zero if the check has not reported it.
func (i *Item) certificateEnd() time.Time {
	if i.CertificateEnd == 0 {
		return time.Time{}
	}
	return time.Unix(i.CertificateEnd, 0).UTC()
}

func (b breach) side() *fact.Kind {
	switch reached := b.Value.Value == b.limit; {
	case b.below && reached:
		return alertfact.AtOrBelow
	case b.below:
		return alertfact.Below
	case reached:
		return alertfact.AtOrAbove
	}
	return alertfact.Above
}

// Saying returns the item with a fact, and its sentence as the message.
func (i Item) Saying(said *futago.Fact) Item {
	i.Message = fact.Text(said)
	i.Fact = said
	return i
}
