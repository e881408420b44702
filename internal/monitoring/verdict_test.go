package monitoring_test

import (
	"context"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

func TestOKNeedsEvidence(t *testing.T) {
	none, failed := monitoring.ProcessCount(0), monitoring.Result{{Outcome: monitoring.Failed}}
	for _, c := range []struct {
		fields   string
		result   monitoring.Result
		want, up string
	}{
		{"process: {}, thresholds: {count: {warning: 10}}", none, "^critical", "0 true"},
		{"process: {}, thresholds: {count: {}}", none, "^critical", "0 true"},
		{"process: {}, thresholds: {count: {below: true, warning: 2}}", none, "^warning", "0 true"},
		{"process: {}, thresholds: {count: {warning: 0}}", none, "^ok", "1 true"},
		{"process: {}, allow_empty: true, thresholds: {count: {warning: 10}}", none, "^ok", "1 true"},
		{"network: {}", nil, "^unknown .*no items", "0 false"},
		{"network: {}, include: eth", monitoring.Result{{Key: "lo"}}, "^unknown .*excluded", "0 false"},
		{"snmp: {table: cpu}, allow_empty: true, thresholds: {used_percent: {warning: 90}}", nil, "^not monitored", "0 false"},
		{"snmp: {table: memory}, allow_empty: true", monitoring.Result{}.OrUnknown("no profile"), "^not monitored +no profile$", "0 false"},
		{"snmp: {table: sensors}, allow_empty: true", nil, "^not monitored", "0 false"},
		{"network: {}, allow_empty: true", nil, "^ok", "1 true"},
		{"network: {}, allow_empty: true", monitoring.Unknown("broken"), "^unknown", "0 false"},
		{"network: {}", monitoring.Result{{Key: "lo", Outcome: monitoring.Pending}}, "^lo unknown", "1 true"},
		{"network: {}", monitoring.Result{{Key: "spare", Outcome: monitoring.Down}}, "^spare not monitored", "1 true"},
		{"ping: {}", failed, "^critical", "0 true"},
		{"tcp: {port: 1}, thresholds: {certificate_days: {below: true, warning: 9}}", monitoring.Result{{}}, "^unknown .*certificate's remaining validity cannot be measured", "1 true"},
		{
			"disk: {}, thresholds: {free_bytes: {below: true, warning: 1073741824}, used_percent: {warning: 80}, inodes_percent: {warning: 80}}",
			monitoring.Result{monitoring.Item{}.With("free_bytes", 3<<20).With("used_percent", 85)},
			`^warning .*Disk has 3 MiB free \(below 1 GiB\); Disk is 85% full \(above 80%\), with 3 MiB free$`, "1 true",
		},
	} {
		m := monitoringtest.Parse(t, c.fields)
		p := monitoring.NewPolicy(m)
		r := p.Select(c.result)
		monitoringtest.Expect(t, m, r, c.want)
		if fmt.Sprint(p.Up(r)) != c.up {
			t.Errorf("%s: up is %s, want %s", c.fields, fmt.Sprint(p.Up(r)), c.up)
		}
	}
}

func TestOnlyARecoveryIsOK(t *testing.T) {
	const limited = "command: {run: [x]}, thresholds: {value: {warning: 80}}"
	high := monitoring.Result{monitoring.Item{Key: "a"}.With("value", 85)}
	for name, c := range map[string]struct {
		before, after string
		first, second monitoring.Result
		want          alert.Priority
	}{
		"last item gone":    {limited, limited + ", allow_empty: true", high, nil, alert.Removed},
		"excluded":          {limited, limited + ", exclude: a", high, high, alert.Removed},
		"threshold deleted": {limited, "command: {run: [x]}", high, high, alert.Removed},
		"threshold raised":  {limited, strings.Replace(limited, "80", "90", 1), high, high, alert.OK},
		"query recovered":   {"promql: {query: x}", "promql: {query: x}", monitoring.Result{{Key: "a", Outcome: monitoring.Failed}}, monitoring.Result{{}}, alert.OK},
	} {
		var s monitoring.State
		s.Observe(monitoring.NewPolicy(monitoringtest.Parse(t, c.before)), c.first)
		p := monitoring.NewPolicy(monitoringtest.Parse(t, c.after))
		changes := s.Observe(p, p.Select(append(monitoring.Result{}, c.second...)))
		if n := len(changes); n == 0 || changes[n-1].Key != "a" || changes[n-1].Priority != c.want {
			t.Errorf("%s: got %+v, want %s", name, changes, c.want)
		}
	}
}

func TestIncludeKeepsARepeatedName(t *testing.T) {
	for selection, want := range map[string]int{"include: ^orders$": 2, "include: '#2'": 1, "include: ^orders$, exclude: '#2'": 1} {
		p := monitoring.NewPolicy(monitoringtest.Parse(t, "command: {run: [x]}, "+selection))
		if got := p.Select(monitoring.Result{{Key: "orders"}, {Key: "orders"}, {Key: "other"}}.Bounded()); len(got) != want {
			t.Errorf("%s: got %+v", selection, got)
		}
	}
}

func TestEmptyResultClosesNothing(t *testing.T) {
	p := monitoring.NewPolicy(monitoringtest.Parse(t, "command: {run: [x]}, include: ^orders$, thresholds: {value: {critical: 1000}}"))
	for _, unreadable := range []monitoring.Result{nil, {monitoring.Item{Key: "orders,5"}.With("value", 0)}} {
		var s monitoring.State
		s.Observe(p, monitoring.Result{monitoring.Item{Key: "orders"}.With("value", 5000)})
		if got := s.Observe(p, p.Select(unreadable)); len(got) != 1 || got[0].Key != "" || !got[0].NoData {
			t.Errorf("%v: got %+v", unreadable, got)
		}
		if got := fmt.Sprint(s.Verdicts()); !strings.Contains(got, "(above 1000); the latest check did not reach it") {
			t.Errorf("the old value looks current: %s", got)
		}
		if got := s.Observe(p, monitoring.Result{monitoring.Item{Key: "orders"}.With("value", 5)}); len(got) != 2 || got[0].Key != "orders" || got[0].Priority != alert.OK {
			t.Errorf("the recovery: got %+v", got)
		}
	}
}

func TestUnreadableMetricLowersNothing(t *testing.T) {
	var s monitoring.State
	p := monitoring.NewPolicy(monitoringtest.Parse(t, "command: {run: [x]}, thresholds: {a: {critical: 90, recover: 70}, b: {warning: 80}}"))
	for i, c := range []struct{ a, b float64 }{{95, 85}, {math.Inf(-1), 85}, {math.NaN(), 10}, {75, 10}} {
		for _, v := range s.Observe(p, monitoring.Result{monitoring.Item{}.With("a", c.a).With("b", c.b)}.Bounded()) {
			if v.Priority != alert.Critical && !v.NoData {
				t.Errorf("result %d: got %+v", i, v)
			}
		}
	}
}

func TestSelectionPrecedesTheLimit(t *testing.T) {
	m := monitoringtest.Parse(t, "network: {}, include: ^eth1$")
	check := monitoring.Checker(func(context.Context) (r monitoring.Result) {
		for i := range monitoring.MaxItems + 100 {
			r = append(r, monitoring.Item{Key: fmt.Sprint("eth", i)})
		}
		return r
	})
	monitoringtest.Expect(t, m, check.Selecting(monitoring.NewPolicy(m).Selection()).Run(t.Context(), time.Minute), "^eth1 ok$")
}
