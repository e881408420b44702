package monitoring

import (
	"cmp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/text/lazy"
)

var _ = declare(Type{
	Name:     "snmp",
	validate: func(c *Check) error { return c.SNMP.validate() },
	chooseAdvice: func(m *Monitor, p Problem) string {
		if fact.Find(p.Fact, alertfact.DeviceRestarted) != nil {
			return "device-restart"
		}
		if p.Key == "" {
			return "snmp-down"
		}
		return m.Type().failureAdvice
	},
	refine: declareTable,
})

// declareTable completes the declaration of an SNMP check by the table that it reads.
func declareTable(t *Type, c *Check) {
	t.resource = c.SNMP.Table
	switch c.SNMP.Table {
	case "":
		t.Metrics = []string{"value"}
	case "system":
		t.Metrics = []string{"uptime_seconds"}
		t.identity = FromSNMP
		t.ShowsRestarts = true
		t.rewrite = (*State).withRestartAfterOutage
	case "processes":
		t.Metrics = []string{"count"}
	case "cpu":
		t.Metrics = []string{"used_percent"}
		t.shows = cpuUsage
		t.remembers, t.expectsUsage = true, true
		t.thresholdAdvice = "device-cpu"
	case "memory":
		t.Metrics = []string{"used_percent"}
		t.shows = memoryUsage
		t.expectsUsage = true
		t.missing = noDataUntilAccepted(alertfact.PoolVanished)
		t.missing.needsSurvivor = true
		t.rewrite = (*State).withUnreadParts
		t.thresholdAdvice = "device-memory"
	case "sensors":
		t.Metrics = strings.Fields(SensorMetrics)
		t.optional = everyMetric
		t.missing = noDataUntilAccepted(alertfact.SensorVanished) // many devices omit a part that is dead or pulled
		t.rewrite = func(s *State, p *Policy, r Result) Result { return s.withUnreadParts(p, s.withBatteryTest(r)) }
		t.runsOut = []string{"charge_percent", "level_percent", "runtime_minutes"}
		t.ListsSensors = true
		t.failureAdvice, t.thresholdAdvice = "sensor", "sensor"
	case "storage":
		t.Metrics = []string{"used_percent", "free_bytes"}
		t.findsFileSystems("storage")
		t.shows = storageUsage
	case "interfaces":
		t.Metrics = slices.Concat([]string{"up", "used_percent"}, trafficMetrics)
		t.resource = "link"
		t.optional = everyMetric
		t.remembers = true
		t.ListsPorts, t.summaryKey = true, VanishedPorts
		t.rewrite = (*State).withPortHistory
		t.failureAdvice, t.thresholdAdvice = "link-down", "link-usage"
	}
}

// SNMP reads the node with its own SNMP settings. Exactly one of Get, Walk and Table is set.
type SNMP struct {
	Get     string  `json:"get,omitempty" vars:"text" doc:"An OID, numeric or with a name from a MIB."`
	Walk    string  `json:"walk,omitempty" vars:"text" doc:"The OID of a table column."`
	Labels  string  `json:"labels,omitempty" doc:"The column that names the rows of a walk."`
	Expect  Pattern `json:"expect,omitempty" doc:"Must match each value of a get or walk."`
	Table   string  `json:"table,omitempty" doc:"system, cpu, memory, sensors, storage, interfaces or processes."`
	Process Pattern `json:"process,omitempty" doc:"Counts the processes whose name and arguments match."`

	ReservePercent *float64 `json:"reserve_percent,omitzero" doc:"For table storage: the share of each disk that is reserved for root, where Net-SNMP does not report it."`

	Links     string  `json:"links,omitzero" enum:"all,important" doc:"For table interfaces: the ports whose lost link raises an alert. Default: all that have been up."`
	Important Pattern `json:"important,omitzero" doc:"Makes the ports important whose name or description matches."`
	AllStates *bool   `json:"all_states,omitzero" nullable:"false" unset:"true" doc:"For table sensors: read summary states, self-tests, and the states of parts that a MIB enumerates. Default true."`
}

// SensorMetrics are the values that a device's sensor may have.
const SensorMetrics = "celsius rpm volts amperes watts hertz dbm humidity_percent load_percent charge_percent level_percent runtime_minutes"

var (
	numericOID = lazy.MustCompile(`^(\.?[0-2](\.([0-9]{1,10}|\{\{[^{}]+\}\}))+)?$`)
	namedOID   = lazy.MustCompile(`^([A-Za-z][\w-]*::)?[A-Za-z][\w-]*(\.([0-9]{1,10}|\{\{[^{}]+\}\}))*$`)
)

// Named reports whether an OID starts with a name from a MIB.
func (s SNMP) Named() bool {
	return slices.ContainsFunc([]string{s.Get, s.Walk, s.Labels}, namedOID.MatchString)
}

const importantLinks = "important"

// ChoosesLinks reports whether only some ports raise an alert for a lost link.
func (s SNMP) ChoosesLinks() bool { return s.Links == importantLinks }

// Profiled reports whether device profiles serve the check.
func (s SNMP) Profiled() bool {
	return slices.Contains([]string{"system", "cpu", "memory", "sensors"}, s.Table)
}

func (s SNMP) validate() error {
	oid := func(field, v string) error {
		return require(len(v) < 1000 && (numericOID.MatchString(v) || namedOID.MatchString(v)), field+": is not a valid OID, such as 1.3.6.1.2.1.1.3.0 or sysUpTime.0")
	}
	first := cmp.Or(s.Get, s.Walk, s.Table)
	return cmp.Or(require(first != "" && first == s.Get+s.Walk+s.Table, "get, walk or table: exactly one is required"),
		oid("get", s.Get), oid("walk", s.Walk), oid("labels", s.Labels), oneOf("table", s.Table, "system", "cpu", "memory", "sensors", "storage", "interfaces", "processes"),
		require(s.Labels == "" || s.Walk != "", "labels: needs walk"), require(s.Expect == "" || s.Table == "", "expect: needs get or walk"),
		require(s.ReservePercent == nil || s.Table == "storage", "reserve_percent: needs table: storage"),
		require(s.ReservePercent == nil || *s.ReservePercent >= 0 && *s.ReservePercent < 100, "reserve_percent: must be at least 0 and below 100"),
		oneOf("links", s.Links, "all", importantLinks), require(s.Links == "" || s.Table == "interfaces", "links: needs table: interfaces"),
		require(s.Important == "" || s.ChoosesLinks(), "important: needs links: important"), s.Important.validate("important"),
		require(!IsOn(s.AllStates) || s.Table == "sensors", "all_states: needs table: sensors"),
		require(s.Process == "" || s.Table == "processes", "process: needs table: processes"), s.Expect.validate("expect"), s.Process.validate("process"))
}

// withUnreadParts keeps the alert of a sensor or memory pool from ending only because the device has no reading for it.
func (s *State) withUnreadParts(_ *Policy, r Result) Result {
	if !r.complete() {
		return r
	}
	r = slices.Clone(r)
	at := positions(r)
	for k := range s.items {
		i := &s.items[k]
		n, listed := at[i.last.Key]
		if !listed || i.last.Key == "" || !i.alerts() || i.lossAccepted() {
			continue
		}
		hasNoValue := r[n].Outcome == "" && len(r[n].Values) == 0
		needsValue := r[n].Unread || len(i.thresholdProblem().exceeded) > 0
		if hasNoValue && needsValue {
			r[n].Outcome, r[n].Message = NoData, "the sensor has no reading"
		}
		wasRead := !i.last.NoData || len(i.last.Values) > 0
		hadFaultyState := wasRead && len(i.thresholdProblem().exceeded) == 0
		if r[n].Outcome == "" && r[n].Unread && hadFaultyState {
			r[n].Outcome, r[n].Message = NoData, "the sensor has no state"
		}
	}
	return r
}

// withVanishedUsage keeps allow_empty from hiding that a device has stopped reporting its CPU or
// memory usage. Resolving that alert retires the values.
func (s *State) withVanishedUsage(p *Policy, r Result) Result {
	switch {
	case !p.Kind.expectsUsage:
		s.hadUsage = false
	case r.complete():
		s.hadUsage = len(r) > 0
	case r[0].Empty && s.hadUsage:
		if i := s.item(""); !i.lossAccepted() {
			return Unknown("the device no longer reports usable " + p.Kind.resource + " values; resolve the alert if that is intended")
		}
		s.hadUsage = false
	}
	return r
}

// HasVanished reports whether a device omits a sensor or memory pool that has not been retired.
func (s *State) HasVanished() bool {
	return slices.ContainsFunc(s.items, func(i itemState) bool {
		return fact.Is(i.last.Fact, alertfact.SensorVanished, alertfact.PoolVanished)
	})
}
