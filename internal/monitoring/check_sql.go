package monitoring

import (
	"cmp"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
)

var _ = declare(Type{
	Name:     "sql",
	validate: func(c *Check) error { return c.SQL.validate() },
	signIn:   func(c *Check) signIn { return c.SQL.signIn() },
	setLogin: func(c *Check, l Login) {
		c.SQL = new(*c.SQL)
		c.SQL.Login = l
	},
	secretsGoTo: func(c *Check) []string { return []string{c.SQL.Host} },
	rewrite:     (*State).withPauses,
	chooseAdvice: func(m *Monitor, p Problem) string {
		switch {
		case fact.Find(p.Fact, alertfact.ReplicaPaused) != nil:
			return "replica-paused"
		case fact.Find(p.Fact, alertfact.ClientRefused) != nil:
			return "database-refuses"
		case p.Key == "" && (m.shippedQuery().failed == "" || fact.Find(p.Fact, alertfact.ColumnDiffers) == nil):
			return "database-down"
		}
		return m.shippedQuery().failed
	},
})

// SQL runs a query. Its numeric columns are the metrics.
type SQL struct {
	Driver string `json:"driver" doc:"postgres, mysql or sqlserver."`
	Endpoint
	Socket   string `json:"socket,omitzero" vars:"text" doc:"With via: _agent, the path of a Unix socket to use instead of the port."`
	Database string `json:"database,omitempty" vars:"text"`
	Login
	TLS bool `json:"tls,omitempty" doc:"Require TLS, and verify the server. Without it, PostgreSQL and MySQL get unverified TLS if they offer it."`
	Trust
	Query      string   `json:"query,omitempty" doc:"Default: SELECT 1 AS value."`
	Args       []string `json:"args,omitempty" vars:"text" doc:"Values of the query's placeholders."`
	Key        string   `json:"key,omitempty" doc:"The column that names each row. Without it, the query must return one row."`
	FirstValue bool     `json:"first_value,omitzero" doc:"Use only the first column of the first row, as the metric value."`
	Expect     Pattern  `json:"expect,omitempty" doc:"Must match the last column."`

	Metrics map[string]string  `json:"metrics,omitzero" doc:"Only these columns are metrics, by metric name."`
	Require map[string]Pattern `json:"require,omitzero" doc:"Patterns that columns must match, by column."`
}

// MySQLPort is the usual port of MariaDB and MySQL.
const MySQLPort = 3306

var sqlPorts = map[string]uint16{"postgres": 5432, "mysql": MySQLPort, "sqlserver": 1433}

func (s *SQL) validate() error {
	variables := slices.ContainsFunc(futago.ParseJobText(s.Query), func(p futago.JobText) bool { return isNodeVariable(p.Variable) })
	for column, p := range s.Require {
		if err := p.validate("require." + column); err != nil {
			return err
		}
	}
	return cmp.Or(validateSocket(s.Socket, s.Host, s.TLS), require(s.Socket == "" || s.Driver != "sqlserver", "socket: needs the driver postgres or mysql"),
		require(!s.FirstValue || len(s.Metrics)+len(s.Require) == 0, "first_value: cannot be combined with metrics or require"),
		require(s.Driver != "", "driver: is required"), oneOf("driver", s.Driver, "postgres", "mysql", "sqlserver"),
		require(!s.FirstValue || s.Key == "", "first_value: cannot be combined with key"),
		require(s.User != "" || s.Password == "", "user: is required"), require(s.User != "" || s.Host == "", "user: is required with host, because a credential only goes to its node's address"),
		require(!variables, "query: must not contain variables; pass them in args"),
		require(s.TLS || s.Trust == Trust{}, "tls: must be true for ca and insecure"), s.Expect.validate("expect"), s.Trust.validate())
}

func (s *SQL) signIn() signIn {
	return signIn{
		driver: s.Driver, server: s.withDefault(sqlPorts[s.Driver]), socket: s.Socket, database: s.Database, tls: s.TLS,
		login: s.Login, lacksLogin: s.User == "", needsLogin: true,
	}
}

// shippedQuery is what a shipped SQL monitor measures. Only its query knows that.
type shippedQuery struct {
	metric, measure string
	// noData names the advice for a result without that metric.
	noData string
	// exceeded and failed name the advice for the threshold, if that has another name, and for a row that fails.
	exceeded, failed string
	// dump names the advice for the threshold of dumpMetric, if the query has that.
	dump string
	// wait does so for waitMetric.
	wait string
}

// waitMetric is for how long a client has waited for a lock or a synchronous standby.
const waitMetric = "wait_seconds"

// dumpMetric is the age of the oldest transaction that the server shows as a dump's.
const dumpMetric = "dump_seconds"

// shippedQueries are by the name of the monitor, which also names the advice for its threshold.
var shippedQueries = map[string]shippedQuery{
	"postgresql-connections":  {metric: "used_percent", measure: "connections"},
	"postgresql-transactions": {metric: "oldest_seconds", measure: "oldest-transaction", noData: "postgresql-hidden", dump: "postgresql-dump", wait: "postgresql-wait"},
	"postgresql-replication":  {metric: "lag_seconds", measure: "replication-lag", noData: "postgresql-not-streaming", failed: "postgresql-replication"},
	"postgresql-databases":    {metric: "wraparound_percent", measure: "transaction-ids"},
	"postgresql-archiving":    {failed: "postgresql-archiving"},
	"postgresql-slots":        {metric: "retained_bytes", measure: "slot", failed: "postgresql-slot-lost"},
	"postgresql-limits":       {metric: "used_percent", measure: "connections", exceeded: "postgresql-connections"},
	"mariadb-connections":     {metric: "used_percent", measure: "connections"},
	"mariadb-transactions":    {metric: "oldest_seconds", measure: "oldest-transaction", dump: "mariadb-dump", wait: "mariadb-wait"},
	"mariadb-databases":       {noData: "mariadb-hidden"},
	"mariadb-replication":     {metric: "lag_seconds", measure: "replication-lag", exceeded: "replica-lag", failed: "replica-stopped"},
	"mysql-connections":       {metric: "used_percent", measure: "connections", exceeded: "mariadb-connections"},
	"mysql-transactions":      {metric: "oldest_seconds", measure: "oldest-transaction", exceeded: "mariadb-transactions", dump: "mariadb-dump", wait: "mariadb-wait"},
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
