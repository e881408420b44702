package monitors_test

import (
	"encoding/json"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimRuleKeepsItsWait(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		const rule = `{"name":"High-2","on":"n1","every":"5s","allow_empty":true,"promql":{"all_nodes":true,"query":"load > 5","for":"3m",` +
			`"labels":{"team":"ops"},"default_labels":{"alertname":"High","team":"none","site":"tokyo"},"annotations":{"summary":%q}}}`
		ops := s.Channel("ops")
		s.Set(alert.Routes, `{"name":"ops","channels":["ops"],"group_wait":"0s","labels":{"team":"ops"}}`)
		exporters(s)("n1", "load 9\n")
		s.AddNodes("n1")
		s.Set(monitoring.Monitors, scrapeLinux)
		s.Set(monitoring.Monitors, rule, "first")
		start := time.Now()
		time.Sleep(time.Minute)
		s.Set(monitoring.Monitors, rule, "second")
		time.Sleep(time.Minute)
		s.Restart(tasktest.A)
		time.Sleep(time.Until(start.Add(175 * time.Second)))
		if early := ops.Notices("High-2"); len(early) > 0 {
			s.Errorf("it fired early: %+v", early)
		}
		time.Sleep(25 * time.Second)
		want := map[string]string{"alertname": "High", "team": "ops", "site": "tokyo", "instance": "n1:9100", "job": "m"}
		if got := ops.Notices("High-2"); len(got) != 1 || got[0].Message != "second" || got[0].Node != "n1" || !maps.Equal(got[0].Labels, want) {
			s.Errorf("got %+v", got)
		}
	})
}

func TestSimLostRelayResolvesNoRule(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops, b := s.RouteAll(), newBranch(s, "r1")
		s.Remove(monitoring.Monitors, "ping")
		serve := func(value float64) {
			var p exposition.Packer
			s.Must(p.Add(&exposition.Sample{Name: "disk_full", Value: value}))
			var err error
			b.healthy, err = json.Marshal(monitoring.Result{{Samples: &monitoring.Samples{Series: p.Packed, Scraped: 1, Kept: 1}}})
			s.Must(err)
		}
		serve(1)
		s.Set(monitoring.Monitors, `{"name":"m","on":"h00","every":"15s","scrape":{"url":"http://{{node.id}}:9100/metrics"}}`)
		rules := map[string]string{
			"Each":  `"on":"r2","promql":{"all_nodes":true,"query":"disk_full > 0","for":"30s"}`,
			"Sum":   `"on":"r2","promql":{"all_nodes":true,"query":"sum(disk_full) > 0","labels":{"k":"v"}}`,
			"Plain": `"on":"h00","promql":{"query":"disk_full > 0"}`,
		}
		for name, fields := range rules {
			s.Set(monitoring.Monitors, `{"name":%q,"every":"15s","allow_empty":true,%s}`, name, fields)
		}
		expect := func(want ...string) {
			s.Helper()
			for name := range rules {
				var got []string
				for _, n := range ops.Notices(name) {
					if n.NoData {
						n.Priority = "no data"
					}
					got = append(got, string(n.Priority))
				}
				if !slices.Equal(got, want) {
					s.Errorf("%s: got %q, want %q", name, got, want)
				}
			}
		}
		b.run(90)
		expect("critical")
		b.change("r1", func(a *simAgent) { a.cut, a.mute = true, true })
		b.run(400)
		expect("critical", "no data")
		b.change("r1", func(a *simAgent) { a.cut, a.mute = false, false })
		b.run(120)
		expect("critical", "no data", "critical")
		serve(0)
		b.run(45)
		expect("critical", "no data", "critical", "ok")
	})
}

// A relay is lost whose samples one rule reads, and the other does not.
func TestSimLostRelayHoldsOnlyItsSeries(t *testing.T) {
	for name, disturbed := range map[string]bool{"calm": false, "failover": true} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops, b, serve := s.RouteAll(), newBranch(s, "r1"), exporters(s)
				s.Remove(monitoring.Monitors, "ping")
				var p exposition.Packer
				s.Must(p.Add(&exposition.Sample{Name: "disk_full", Value: 1}))
				var err error
				b.healthy, err = json.Marshal(monitoring.Result{{Samples: &monitoring.Samples{Series: p.Packed, Scraped: 1, Kept: 1}}})
				s.Must(err)
				serve("hq", "queue_depth 9\ndisk_full 0\n")
				s.AddNodes("hq")
				for _, node := range []string{"h00", "hq"} {
					s.Set(monitoring.Monitors, `{"name":"m-%s","on":%[1]q,"every":"5s","scrape":{"url":"http://{{node.id}}:9100/metrics"}}`, node)
				}
				for name, query := range map[string]string{"Total": "sum(queue_depth) > 5", "Disk": "min_over_time(disk_full[20s]) > 0"} {
					s.Set(monitoring.Monitors, `{"name":%q,"on":"hq","every":"5s","allow_empty":true,"promql":{"all_nodes":true,"query":%q,"labels":{"k":"v"}}}`, name, query)
				}
				b.run(30)
				b.change("r1", func(a *simAgent) { a.cut, a.mute = true, true })
				b.run(35)
				serve("hq", "queue_depth 0\ndisk_full 0\n")
				b.run(15)
				wantRule(s, ops, "Total", "critical ok")
				wantRule(s, ops, "Disk", "critical no-data")
				if disturbed {
					s.Transfer()
				}
				serve("hq", "queue_depth 9\ndisk_full 1\n")
				b.run(45)
				wantRule(s, ops, "Total", "critical ok critical")
				wantRule(s, ops, "Disk", "critical no-data critical")
			})
		})
	}
}
