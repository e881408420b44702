package monitoring_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

// alertsAfter returns the open alerts after each result. Where handOver says so, a new leader
// continues from only the memory and the alerts.
func alertsAfter(p *monitoring.Policy, results []monitoring.Result, handOver func() bool) (history []string) {
	var s monitoring.State
	open := map[alert.Subject]*alert.Alert{}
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
			applyVerdict(open, v)
		}
		states := map[string]string{}
		for subject, a := range open {
			states[subject.Key+" "+string(subject.Concern)] = fmt.Sprint(a.Priority, " ", a.NoData)
		}
		history = append(history, fmt.Sprint(states))
	}
	return history
}

// applyVerdict does to the open alerts what the alert engine does.
func applyVerdict(open map[alert.Subject]*alert.Alert, v monitoring.Verdict) {
	subject := alert.Subject{Key: v.Key, Concern: v.Concern}
	switch {
	case v.Claims:
		for old, a := range maps.Clone(open) {
			if old.Key == v.Key {
				delete(open, old)
				a.Subject, open[subject] = subject, a
			}
		}
	case v.Priority.Closes():
		delete(open, subject)
	default:
		a := &alert.Alert{Subject: subject, Priority: v.Priority, NoData: v.NoData, Exceeded: v.Exceeded, Exact: v.Exact}
		if v.NoData && open[subject] != nil {
			a.Priority = open[subject].Priority
		}
		open[subject] = a
	}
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
		metric := "used_percent"
		if strings.Contains(check, "sensors") {
			metric = "celsius"
		}
		p := monitoring.NewPolicy(monitoringtest.Parse(t, "confirm: 1, thresholds: {"+metric+": {warning: 80, critical: 90, recover: 70}}, "+check))
		for seed := range uint64(200) {
			dice := rand.New(rand.NewPCG(seed, 0))
			results := make([]monitoring.Result, 10)
			for i := range results {
				for _, key := range keys {
					item := monitoring.Item{Key: key, MountPoint: new(dice.IntN(4) > 0)}.With(metric, float64(65+10*dice.IntN(4)))
					item.Outcome = []monitoring.Outcome{"", "", monitoring.Failed, monitoring.NoData}[dice.IntN(4)]
					if dice.IntN(3) == 0 && p.Kind.DiskSource() != "" {
						item.ReadOnly = true
					} else if dice.IntN(3) == 0 && p.Kind.DiskSource() == "" {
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
	if len(got) != 1 || got[0].Priority != alert.Critical {
		t.Errorf("got %+v, want an alert for /data", got)
	}
}
