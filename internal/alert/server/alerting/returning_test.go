package alerting_test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimChildWithTwoDownMonitorsGetsTheWait(t *testing.T) {
	for lag, want := range map[time.Duration]int{25 * time.Second: 0, time.Hour: 1} {
		t.Run(lag.String(), func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				var dark sync.Map
				s.OnCheck(func(_ context.Context, _ *monitoring.Check, n *futago.Node) monitoring.Result {
					if _, isDark := dark.Load(n.ID); isDark {
						return monitoring.Result{{Outcome: monitoring.Failed, Message: "no reply"}}
					}
					return monitoring.Result{{}}
				})
				ops := s.RouteAll()
				s.AddNodes("router", "switch")
				s.Set(monitoring.Monitors, `{"name":"gateway","on":"router","every":"10s","ping":{}}`)
				s.Set(alert.Dependencies, `{"name":"branch","on":["switch"],"parents":["router"]}`)
				for _, name := range []string{"ping", "system"} {
					s.Set(monitoring.Monitors, `{"name":%q,"on":"switch","every":"10s","confirm":2,"ping":{}}`, name)
					s.Set(alert.Dependencies, `{"name":%q,"on":["switch"],"parents":["switch"],"alerts":[%[1]q]}`, name)
				}
				dark.Store(futago.FacilityID("router"), true)
				dark.Store(futago.FacilityID("switch"), true)
				time.Sleep(5 * time.Minute)
				dark.Delete(futago.FacilityID("router"))
				time.Sleep(min(lag, 90*time.Second))
				if lag < time.Hour {
					dark.Clear()
				}
				time.Sleep(time.Minute)
				if got := append(ops.Notices("ping"), ops.Notices("system")...); len(got) != want {
					s.Errorf("the switch returns %s after the router: got %+v", lag, got)
				}
			})
		})
	}
}

func TestSimParentWithASlowDownMonitor(t *testing.T) {
	for name, c := range map[string]struct {
		answersSystem bool
		want          int
	}{"dead": {false, 0}, "only its ping is filtered": {true, 1}} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				var dark atomic.Bool
				s.OnCheck(func(_ context.Context, check *monitoring.Check, _ *futago.Node) monitoring.Result {
					if dark.Load() && (check.Ping != nil || !c.answersSystem) {
						return monitoring.Result{{Outcome: monitoring.Failed, Message: "no reply"}}
					}
					return monitoring.Result{{}}
				})
				ops := s.RouteAll()
				s.AddNodes("router", "switch")
				s.Set(monitoring.Monitors, `{"name":"gateway","on":"router","every":"10s","ping":{}}`)
				s.Set(monitoring.Monitors, `{"name":"system","on":"router","every":"1m","confirm":3,"tcp":{"port":22}}`)
				for _, name := range []string{"gateway", "system"} {
					s.Set(alert.Dependencies, `{"name":%q,"on":["router"],"parents":["router"],"alerts":[%[1]q]}`, name)
				}
				s.Set(monitoring.Monitors, `{"name":"ping","on":"switch","every":"10s","ping":{}}`)
				s.Set(alert.Dependencies, `{"name":"branch","on":["switch"],"parents":["router"]}`)
				time.Sleep(2 * time.Minute)
				dark.Store(true)
				time.Sleep(4 * time.Minute)
				got := ops.Notices("ping")
				if len(got) != c.want {
					s.Errorf("got %+v, want %d", got, c.want)
				}
			})
		})
	}
}
