package monitoring_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

// alertsAfter returns the open alerts after each result. Where handOver says so, a new leader
// continues from only the memory and the alerts.
func alertsAfter(p *monitoring.Policy, results []monitoring.Result, handOver func() bool) (history []string) {
	var s monitoring.State
	open := map[string]*alert.Alert{}
	for _, r := range results {
		if handOver() {
			memory := s.Memory(p)
			s = monitoring.State{}
			s.Remember(memory)
			for _, a := range open {
				s.Adopt(p, a)
			}
		}
		for _, v := range s.Observe(p, slices.Clone(r)) {
			a := &alert.Alert{Subject: alert.Subject{Key: v.Key}, Priority: v.Priority, NoData: v.NoData, Exceeded: v.Exceeded, Exact: v.Exact}
			if v.NoData && open[v.Key] != nil {
				a.Priority = open[v.Key].Priority
			}
			open[v.Key] = a
			if v.Priority.Closes() {
				delete(open, v.Key)
			}
		}
		states := map[string]string{}
		for key, a := range open {
			states[key] = fmt.Sprint(a.Priority, " ", a.NoData)
		}
		history = append(history, fmt.Sprint(states))
	}
	return history
}

func TestAlertsDoNotDependOnTheLeader(t *testing.T) {
	for check, keys := range map[string][]string{
		"disk: {}":                  {"/", "/data", "/run"},
		"disk: {path: /data}":       {"/data"},
		"snmp: {table: storage}":    {"/", "/data"},
		"snmp: {table: sensors}":    {"Fan 1", "Fan 2"},
		"snmp: {table: memory}":     {"Processor", "I/O"},
		"snmp: {table: interfaces}": {"eth0", "eth1"},
	} {
		p := monitoring.NewPolicy(monitoringtest.Parse(t, "confirm: 1, "+check))
		for seed := range uint64(200) {
			dice := rand.New(rand.NewPCG(seed, 0))
			results := make([]monitoring.Result, 10)
			for i := range results {
				for _, key := range keys {
					item := monitoring.Item{Key: key, MountPoint: new(dice.IntN(4) > 0)}
					item.Outcome = []monitoring.Outcome{"", "", monitoring.Failed, monitoring.NoData}[dice.IntN(4)]
					if dice.IntN(3) == 0 && p.DiskSource() != "" {
						item.ReadOnly = true
					} else if dice.IntN(3) == 0 && p.DiskSource() == "" {
						item.Outcome = monitoring.Down
					}
					if dice.IntN(5) > 0 {
						results[i] = append(results[i], item)
					}
				}
			}
			want := alertsAfter(p, results, func() bool { return false })
			got := alertsAfter(p, results, func() bool { return dice.IntN(2) == 0 })
			if !slices.Equal(got, want) {
				t.Errorf("%s, seed %d:\n got %v\nwant %v", check, seed, got, want)
				break
			}
		}
	}
}

func TestResolvedReadOnlyAlertAcceptsNoUnmountOnTheNextLeader(t *testing.T) {
	p := monitoring.NewPolicy(monitoringtest.Parse(t, "confirm: 1, disk: {}"))
	var first, next monitoring.State
	first.Observe(p, monitoring.Result{{Key: "/"}, {Key: "/data"}})
	first.Observe(p, monitoring.Result{{Key: "/"}, {Key: "/data", ReadOnly: true}})
	next.Remember(first.Memory(p))
	got := next.Observe(p, monitoring.Result{{Key: "/"}})
	if len(got) != 1 || !got[0].NoData {
		t.Errorf("got %+v, want an alert for /data", got)
	}
}
