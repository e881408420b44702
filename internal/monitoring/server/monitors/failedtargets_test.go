package monitors_test

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
)

// wantRule compares what a channel was told of a rule.
func wantRule(s *tasktest.Sim, ops *tasktest.Receiver, name, want string) {
	s.Helper()
	var got []string
	for _, n := range ops.Notices(name) {
		if n.NoData {
			n.Priority = "no-data"
		}
		got = append(got, string(n.Priority))
	}
	if strings.Join(got, " ") != want {
		s.Errorf("%s: got %q, want %q", name, got, want)
	}
}

func TestSimFailedScrapeResolvesNoRule(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops, serve := s.RouteAll(), exporters(s)
		serve("n1", "raid_failed 1\nload 0\n")
		serve("n2", "raid_failed 0\nload 9\n")
		s.AddNodes("n1", "n2")
		s.Set(monitoring.Monitors, scrapeLinux)
		for name, query := range map[string]string{
			"Each": "raid_failed > 0", "Sum": "sum(raid_failed{instance='n1:9100'}) > 0", "OfBoth": "sum(raid_failed) > 0", "Recorded": "all:raid > 0",
			"Down": "up == 0", "Load": "load > 5", "Later": "sum(load) > 50",
		} {
			s.Set(monitoring.Monitors, `{"name":%q,"on":"n2","every":"15s","allow_empty":true,"promql":{"all_nodes":true,"query":%q,"labels":{"k":"v"}}}`, name, query)
		}
		s.Set(monitoring.Monitors, `{"name":"all","on":"n2","every":"15s","promql":{"all_nodes":true,"query":"sum by (instance) (raid_failed)","record":"all:raid"}}`)
		s.Set(monitoring.Monitors, `{"name":"Plain","on":"n1","every":"15s","allow_empty":true,"promql":{"query":"raid_failed > 0"}}`)
		after := func(wait time.Duration, want string) {
			s.Helper()
			time.Sleep(wait)
			for _, name := range []string{"Each", "Sum", "Recorded", "Plain"} {
				wantRule(s, ops, name, want)
			}
		}
		after(time.Minute, "critical")
		serve("n1", "")
		serve("n2", "raid_failed 0\nload 0\n")
		after(90*time.Second, "critical no-data")
		wantRule(s, ops, "Load", "critical ok")   // of the other target
		wantRule(s, ops, "OfBoth", "critical ok") // one of its inputs still delivers

		s.Outage(time.Hour)
		serve("n2", "raid_failed 0\nload 99\n")
		time.Sleep(time.Minute)
		serve("n2", "raid_failed 0\nload 0\n")
		after(time.Minute, "critical no-data")
		wantRule(s, ops, "Later", "critical ok") // the failed target was no part of it

		serve("n1", "raid_failed 1\n")
		after(time.Minute, "critical no-data critical")
		wantRule(s, ops, "Down", "critical ok")
		serve("n1", "raid_failed 0\n")
		after(time.Minute, "critical no-data critical ok")
	})
}
