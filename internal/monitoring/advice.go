package monitoring

import (
	"cmp"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
)

// shippedQuery is what a shipped SQL monitor measures. Only its query knows that.
type shippedQuery struct {
	metric, measure string
	// noData names the advice for a result without that metric.
	noData string
	// exceeded and failed name the advice for the threshold, if that has another name, and for a row that fails.
	exceeded, failed string
}

// shippedQueries are by the name of the monitor, which also names the advice for its threshold.
var shippedQueries = map[string]shippedQuery{
	"postgresql-connections":  {metric: "used_percent", measure: "connections"},
	"postgresql-transactions": {metric: "oldest_seconds", measure: "oldest-transaction", noData: "postgresql-hidden"},
	"postgresql-replication":  {metric: "lag_seconds", measure: "replication-lag", noData: "postgresql-not-streaming", failed: "postgresql-replication"},
	"postgresql-databases":    {metric: "wraparound_percent", measure: "transaction-ids"},
	"mariadb-connections":     {metric: "used_percent", measure: "connections"},
	"mariadb-transactions":    {metric: "oldest_seconds", measure: "oldest-transaction"},
	"mariadb-databases":       {noData: "mariadb-hidden"},
	"mariadb-replication":     {metric: "lag_seconds", measure: "replication-lag", exceeded: "replica-lag", failed: "replica-stopped"},
	"mysql-connections":       {metric: "used_percent", measure: "connections", exceeded: "mariadb-connections"},
	"mysql-transactions":      {metric: "oldest_seconds", measure: "oldest-transaction", exceeded: "mariadb-transactions"},
	"mysql-databases":         {noData: "mariadb-hidden"},
	"mysql-replication":       {metric: "lag_seconds", measure: "replication-lag", exceeded: "replica-lag", failed: "replica-stopped"},
}

// shippedQuery is empty for any other monitor.
func (m *Monitor) shippedQuery() shippedQuery {
	if m.SQL == nil {
		return shippedQuery{}
	}
	return shippedQueries[m.shippedName()]
}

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
	case fact.Find(p.Fact, alertfact.SignInRejected, alertfact.PasswordNeeded, alertfact.OnlyOnLocalhost, alertfact.NoContainerRuntime) != nil: // it has its own
		return nil
	case p.NoData:
		return alertfact.Advice(m.shippedQuery().noData)
	case breach != nil:
		return alertfact.Advice(m.thresholdAdvice(fact.Arg(breach, "metric")))
	case fact.Find(p.Fact, alertfact.OtherDevice, alertfact.UnverifiedDevice, alertfact.UnitFailed, alertfact.UnitCrashing, alertfact.UnitMissing) != nil: // it has its own
		return nil
	}
	return alertfact.Advice(m.failureAdvice(p))
}

func (m *Monitor) thresholdAdvice(metric string) string {
	resource := m.resource()
	switch {
	case m.SQL != nil && metric == m.shippedQuery().metric:
		return cmp.Or(m.shippedQuery().exceeded, m.shippedName())
	case !m.Type().defines(metric):
		return ""
	case metric == "certificate_days":
		return "certificate"
	case metric == "inodes_percent":
		return "linux-inodes"
	case metric == "errors_per_second":
		return "link-errors"
	case m.Ping != nil:
		return "packet-loss"
	case m.Redis != nil && metric == "used_percent":
		return "redis-memory"
	case m.HTTP != nil && metric == "latency_ms":
		return "slow-server"
	case m.CPU != nil, m.Memory != nil, m.Disk != nil:
		return "linux-" + resource
	case resource == "disk":
		return "disk"
	case resource == "link", m.Network != nil:
		return "link-usage"
	case resource == "sensors":
		return "sensor"
	case m.WindowsResource != nil:
		return "windows-" + resource
	case m.SNMP != nil:
		return "device-" + resource
	}
	return ""
}

func (m *Monitor) failureAdvice(p Problem) string {
	ofItem := p.Key != ""
	switch {
	case m.Agent != nil:
		return agentAdvice(p.Fact)
	case m.Ping != nil:
		return "host-down"
	case m.TCP != nil, m.Samba != nil, m.NFS != nil:
		return "port-down"
	case m.HTTP != nil:
		return "web-down"
	case (m.SQL != nil || m.Redis != nil) && !ofItem:
		return "database-down"
	case m.SQL != nil:
		return m.shippedQuery().failed
	case m.Redis != nil:
		return "redis-" + p.Key
	case m.Containers != nil && ofItem:
		return "container"
	case m.Containers != nil:
		return "container-runtime"
	case m.SNMP != nil && !ofItem:
		return "snmp-down"
	case m.WindowsResource != nil:
		return "winrm-down"
	case p.Key == AlreadyFailedKey && m.SystemdUnits != nil:
		return "already-failed"
	case m.Systemd != nil:
		return "unit-down"
	case fact.Find(p.Fact, alertfact.ArrayRebuilding) != nil:
		return "raid-rebuilding"
	case m.RAID != nil:
		return "raid"
	case m.NetworkMounts != nil:
		return "network-mount"
	case m.Bonds != nil, m.Network != nil, m.resource() == "link":
		return "link-down"
	case m.resource() == "sensors":
		return "sensor"
	}
	return ""
}

// agentAdvice sends the reader to the host if that has gone, and otherwise to the agent.
func agentAdvice(f *futago.Fact) string {
	hostIsUp := fact.Find(f, alertfact.HostAnswers) != nil
	hostIsGone := cmp.Or(fact.Find(f, alertfact.HostFailsToo), fact.Find(f, alertfact.AgentSilent)) != nil
	if hostIsGone && !hostIsUp {
		return "host-down"
	}
	return "agent-down"
}
