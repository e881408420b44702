package monitoring

import (
	"cmp"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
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
	quotes := p.Command != nil || p.Log != nil || p.EventLog != nil || p.PromQL != nil
	switch {
	case item.said != nil:
		return item.said
	case item.Author == ByTarget, quotes && item.Author != ByFutago:
		return fact.Output(item.Message)
	}
	return nil
}

// resource returns what the check's used_percent is a share of: "cpu", "memory", "disk" or "link".
func (p *Policy) resource() string {
	switch {
	case p.WindowsResource != nil:
		return p.WindowsResource.Type
	case p.SNMP != nil && p.SNMP.Table == "storage":
		return "disk"
	case p.SNMP != nil && p.SNMP.Table == "interfaces":
		return "link"
	case p.SNMP != nil:
		return p.SNMP.Table
	}
	return p.Kind.Name
}

// describe says that an item's value is beyond a limit. The metrics of plugins and queries keep their names.
func (p *Policy) describe(item string, b breach) *futago.Fact {
	metric, name := b.Metric, fact.Output(b.Metric)
	builtIn := slices.Contains(p.Kind.Metrics, metric) && !slices.Contains(p.Kind.reported, metric)
	value, limit := b.quantity(b.Value.Value), b.side().New(b.quantity(b.limit))
	switch disk := p.resource() == "disk"; {
	case !builtIn:
	case disk && metric == "used_percent":
		return alertfact.DiskFull.New(metric, item, value, limit)
	case disk && metric == "free_bytes":
		return alertfact.DiskFree.New(metric, item, value, limit)
	case metric == "certificate_days" && b.Value.Value >= 0:
		return alertfact.CertificateLeft.New(metric, item, number(b.Value.Value), b.side().New(number(b.limit)))
	case metric == "used_percent":
		name = cmp.Or(alertfact.Measure(p.resource()), name)
	default:
		name = cmp.Or(alertfact.Measure(metric), name)
		value, limit = b.withUnit(b.Value.Value), b.side().New(b.withUnit(b.limit))
	}
	return alertfact.Beyond.New(metric, item, name, value, limit)
}

// namedUnits are those that only the name of a built-in metric gives.
var namedUnits = map[string]string{
	"celsius": " °C", "rpm": " rpm", "volts": " V", "amperes": " A", "watts": " W", "hertz": " Hz", "dbm": " dBm",
	"runtime_minutes": " min", "uptime_seconds": " s",
}

// withUnit is quantity for a message that does not name the metric.
func (v Value) withUnit(n float64) string {
	if bytes, rate := strings.CutSuffix(v.Metric, "_bytes_per_second"); rate {
		return Value{Metric: bytes + "_bytes"}.quantity(n) + "/s"
	}
	if v.Unit != "" {
		return v.quantity(n)
	}
	return v.quantity(n) + namedUnits[v.Metric]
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

// Saying returns the item with the message of a problem that the leader has found itself.
func (i Item) Saying(said *futago.Fact) Item {
	i.Message = fact.Text(said)
	i.said = said
	return i
}
