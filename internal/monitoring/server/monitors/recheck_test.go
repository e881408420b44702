package monitors_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimWithheldCheckIsRepeated(t *testing.T) {
	for name, c := range map[string]struct {
		dependency string
		failover   bool
	}{"service": {`"parents":["n1"],"only":["db-*"]`, false}, "host": {`"parents":["n1"]`, true}, "router": {`"parents":["gw"]`, false}} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				var up atomic.Bool
				s.OnCheck(func(_ context.Context, c *monitoring.Check, _ *futago.Node) monitoring.Result {
					if c.HTTP.URL != "http://db.test/login" {
						time.Sleep(8 * time.Second) // longer than the dependency waits
					}
					if up.Load() && c.HTTP.URL != "http://db.test/broken" {
						return monitoring.Result{{}}
					}
					return monitoring.Result{{Outcome: monitoring.Failed, Message: "cannot connect"}}
				})
				ops := s.RouteAll()
				s.AddNodes("n1", "gw")
				s.Set(alert.Dependencies, `{"name":"d","on":["n1"],"alerts":["login"],"wait":"2s",%s}`, c.dependency)
				s.Set(monitoring.Monitors, `{"name":"login","on":"linux","every":"1s","http":{"url":"http://db.test/login"}}`)
				for _, name := range []string{"size", "broken"} {
					s.Set(monitoring.Monitors, `{"name":"db-%s","on":"n1","every":"24h","timeout":"20s","http":{"url":"http://db.test/%[1]s"}}`, name)
				}
				time.Sleep(12 * time.Second)
				up.Store(true)
				ops.Await("login", alert.OK)
				if c.failover {
					s.Kill(tasktest.A)
				}
				ops.Await("db-broken", alert.Critical)
				awaitAlerts(s, false, "db-broken")
				if len(ops.Notices("db-size")) > 0 {
					s.Errorf("notified: %+v", ops.Notices("db-size"))
				}
			})
		})
	}
}

func TestSimRelayedCheckIsRepeated(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		b, ops := newBranch(s, "r1"), s.RouteAll()
		s.Set(alert.Dependencies, `{"name":"d","on":["h03"],"parents":["h03"],"alerts":["ping"],"wait":"1s"}`)
		b.run(1) // a leader repeats the checks that it starts with
		b.down["h03"] = true
		for _, description := range []string{"new", "edited"} {
			s.Set(monitoring.Monitors, `{"name":"rare","description":%q,"on":"h03","every":"24h","timeout":"1s","tcp":{"port":1}}`, description)
			b.run(10)
		}
		b.expect("ping/h03 rare/h03", "", "r1")
		b.down["h03"] = false
		b.run(15)
		b.expect("", "ping/h03 rare/h03", "r1")
		if len(ops.Notices("rare")) > 0 {
			s.Errorf("notified: %+v", ops.Notices("rare"))
		}
	})
}

func TestSimOutageThatTheParentMisses(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		var checks atomic.Int64
		s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result {
			if checks.Add(1) > 1 {
				return monitoring.Result{{}}
			}
			return monitoring.Result{{Outcome: monitoring.Failed, Message: "cannot connect"}}
		})
		ops := s.RouteAll()
		s.AddNodes("n1", "gw")
		s.Set(alert.Dependencies, `{"name":"d","on":["n1"],"parents":["gw"],"wait":"25s"}`)
		s.Set(monitoring.Monitors, `{"name":"size","on":"n1","every":"24h","http":{"url":"http://db.test/"}}`)
		if n := ops.Await("size", alert.Critical); n.EndedAt.IsZero() {
			s.Errorf("it is notified as a lasting problem: %+v", n)
		}
	})
}

func TestSimNewLeaderRepeatsSlowChecksOfAgents(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		b := newBranch(s, "r1")
		s.Set(monitoring.Monitors, `{"name":"ping","on":"OSAKA","every":"24h","ping":{}}`)
		b.run(10)
		s.Transfer()
		b.run(10)
		b.expect("", "", "r1 ok")
	})
}
