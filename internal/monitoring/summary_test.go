package monitoring_test

import (
	"fmt"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
)

func TestSummary(t *testing.T) {
	used := func(key string, p alert.Priority, percent float64) monitoring.Verdict {
		return monitoring.Verdict{Key: key, Priority: p, Values: []monitoring.Value{{Metric: "used_percent", Value: percent}}}
	}
	var s monitoring.Summary
	add := func(table string, items ...monitoring.Verdict) {
		s.Add(&monitoring.Check{SNMP: &monitoring.SNMP{Table: table}}, &monitoring.Status{Monitor: table, Node: "n", Items: items})
	}
	add("cpu")
	add("interfaces", used("Gi0/1", alert.OK, 100))
	add("storage", used("/", alert.OK, 20), used("/var", alert.Warning, 85), used("Physical memory", alert.OK, 99))
	if n := s.Nodes[0]; n.CPU != nil || *n.Disk != (monitoring.Usage{Percent: 85, Key: "/var", Problem: alert.Warning}) {
		t.Errorf("got CPU %v and disk %v", n.CPU, n.Disk)
	}
	if got := fmt.Sprint(s.Counts()); got != "map[cpu:map[unknown:1] interfaces:map[ok:1] storage:map[warning:1]]" {
		t.Error(got)
	}
}
