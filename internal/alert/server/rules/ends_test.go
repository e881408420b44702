package rules_test

import (
	"net/netip"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task/tasktest"
)

// Two unregistered hosts of one name share an alert. Once that is resolved, the first has no part in the next one.
func TestSimResolvedAlertLeavesNoState(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newWorld(s)
		send := func(from, text string) []alert.Alert {
			w.hosts[0].receive(futago.Trap{Kind: futago.KindSyslog, Source: netip.MustParseAddrPort(from + ":514"), Host: "nas", Message: text})
			w.deliver()
			time.Sleep(time.Minute)
			return s.Alerts(alert.Query{Name: "service"})
		}
		send("198.51.100.1", "raid failed")
		open := send("198.51.100.2", "raid failed")
		if len(open) != 1 {
			s.Fatalf("got %+v, want one alert", open)
		}
		s.Operate(alert.Operation{Action: alert.ActionResolve, IDs: []uint64{open[0].ID}})
		time.Sleep(5 * time.Second)
		if open := send("198.51.100.2", "raid failed"); len(open) != 1 {
			s.Fatalf("got %+v, want a new alert", open)
		}
		if open := send("198.51.100.2", "raid runs"); len(open) != 0 {
			s.Errorf("the recovery has left %+v", open)
		}
	})
}
