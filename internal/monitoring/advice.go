package monitoring

import (
	"cmp"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
)

// shippedName is the monitor's name in its template. The copy for one node has another of its own.
func (m *Monitor) shippedName() string {
	if m.From == nil {
		return m.Name
	}
	return cmp.Or(m.From.Member, m.Name)
}

// Problem is what an alert of a monitor reports.
type Problem struct {
	Key    string
	Fact   *futago.Fact
	NoData bool
}

// OwnRunbook returns the runbook, unless a shipped monitor came with it.
func (m *Monitor) OwnRunbook() string {
	if isReleasedRunbook(m.Runbook) {
		return ""
	}
	return m.Runbook
}

// Advise gives the notice of a monitor's alert its advice, if somebody has yet to act on it.
func (m *Monitor) Advise(n *alert.Notice) {
	n.ShippedRunbook = m.Runbook != m.OwnRunbook()
	if n.NeedsAction() {
		n.Advice = m.Advice(Problem{Key: n.Key, Fact: n.Fact, NoData: n.NoData})
	}
}

// Advice returns one line that says what to check first. It follows from the type of check and the problem, so
// no stored monitor has it. It is nil if there is none, or if the site has written a runbook.
func (m *Monitor) Advice(p Problem) *futago.Fact {
	if m.OwnRunbook() != "" {
		return nil
	}
	breach := fact.Find(p.Fact, alertfact.Breaches...)
	switch {
	case fact.Find(p.Fact, alertfact.SignInRejected, alertfact.AccountRefused, alertfact.PasswordNeeded, alertfact.NeedsHBALine, alertfact.OnlyOnLocalhost, alertfact.NoContainerRuntime) != nil: // it has its own
		return nil
	case p.NoData:
		return alertfact.Advice(m.shippedQuery().noData)
	case breach != nil:
		return alertfact.Advice(m.thresholdAdvice(fact.Arg(breach, "metric")))
	case fact.Find(p.Fact, selfAdvising...) != nil:
		return nil
	}
	return alertfact.Advice(m.failureAdvice(p))
}

// selfAdvising are the failures that have their own advice.
var selfAdvising = append([]*fact.Kind{
	alertfact.OtherDevice, alertfact.UnverifiedDevice, alertfact.UnitMissing, alertfact.PoolDamaged, alertfact.BondLinkUnused,
	alertfact.FileSystemErrors, alertfact.RedisLacksReplicas, alertfact.PortsVanished, alertfact.PortVanished, alertfact.SNMPUserRejected,
	alertfact.SpeedFell,
}, alertfact.UnitFaults...)

// sharedAdvice is for the metrics that mean the same in each type of check.
var sharedAdvice = map[string]string{"certificate_days": "certificate", "errors_per_second": "link-errors"}

func (m *Monitor) thresholdAdvice(metric string) string {
	t, query := m.Type(), m.shippedQuery()
	switch {
	case query.metric != "" && metric == query.metric:
		return cmp.Or(query.exceeded, m.shippedName())
	case metric == dumpMetric && query.dump != "":
		return query.dump
	case metric == waitMetric && query.wait != "":
		return query.wait
	case !t.defines(metric):
		return ""
	}
	return cmp.Or(t.metricAdvice[metric], sharedAdvice[metric], t.thresholdAdvice)
}

func (m *Monitor) failureAdvice(p Problem) string {
	t := m.Type()
	if t.chooseAdvice != nil {
		return t.chooseAdvice(m, p)
	}
	return t.failureAdvice
}

// isReleasedRunbook reports whether a stored runbook is one that a shipped monitor came with. [Monitor.Advice] says the same, in both languages.
func isReleasedRunbook(text string) bool {
	return slices.Contains([]string{
		"No data for oldest_seconds means that the user cannot see other sessions: GRANT pg_monitor TO the user.",
		"No data on a standby means that it does not stream from its primary, or that the user lacks pg_monitor.",
		"No data means that the user sees no database: GRANT REFERENCES ON *.* TO the user, which gives no access to rows.",
	}, text)
}
