package monitors_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/manager/internal/task/tasktest"
)

func TestSimAnotherDeviceAtTheAddress(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		var device atomic.Pointer[monitoring.Item]
		answer := func(name, engine string, restarted bool) {
			device.Store(&monitoring.Item{Inventory: &futago.Inventory{SystemName: name, Engine: engine}, Restarted: restarted})
			time.Sleep(20 * time.Second)
		}
		s.OnCheck(func(_ context.Context, c *monitoring.Check, _ *futago.Node) monitoring.Result {
			if item := device.Load(); item != nil && c.SNMP != nil {
				return monitoring.Result{*item}
			}
			return monitoring.Result{{}}
		})
		s.AddNodes("gw1")
		s.Set(monitoring.Monitors, `{"name":"system","on":"gw1","every":"1s","snmp":{"table":"system"}}`)
		s.Set(monitoring.Monitors, `{"name":"ping","on":"gw1","every":"1s","ping":{}}`)
		answer("gw1", "1", false)
		answer("GW1.example.com", "2", true)
		answer("gw1", "2", false)
		awaitAlerts(s, true)

		answer("gw2", "2", false)
		s.Transfer()
		time.Sleep(20 * time.Second)
		if a := awaitAlerts(s, false, "system")[0]; a.Priority != alert.Critical || !fact.Is(a.Fact, alertfact.OtherDevice) || !strings.Contains(a.Message, "is gw2, not gw1") {
			s.Errorf("got %+v", a)
		}
		page, err := s.Leader().Monitors.Status(s.Context(), monitoring.Query{Monitor: "ping", Limit: 1})
		if err != nil || page.Statuses[0].Worst() != alert.Unknown {
			s.Errorf("the twin's answer to ping counts: %+v, %v", page, err)
		}
		answer("gw1", "3", false)
		awaitAlerts(s, false, "system")
		answer("gw1", "2", false)
		awaitAlerts(s, false)
	})
}
