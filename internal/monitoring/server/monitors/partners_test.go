package monitors_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimStackFailsOver(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		master, member := oldDevice("core", "S1", "e1", "k"), oldDevice("core", "S2", "e2", "k")
		master.chassis = []string{"S1", "S2"}
		a := newAddress(s, master)
		s.Transfer()
		a.show(member, nil)
		a.expect("after the failover", "ok ok ok")
		if got := a.stored(); got != member.Inventory {
			s.Errorf("the node has %+v", got)
		}
		if told := ops.Accepted(); len(told) != 1 || told[0].Alerts[0].Name != alert.DeviceFailover || told[0].Alerts[0].Node != "gw" {
			s.Errorf("got %+v", told)
		}
		time.Sleep(time.Hour)
		if open := s.Alerts(alert.Query{}); len(open) > 0 {
			s.Errorf("an hour later: %+v", open)
		}
		a.show(oldDevice("core", "S3", "e3", "k"), nil)
		a.expect("with a stranger", "critical unknown unknown")
	})
}

func TestSimAcceptedPairFailsBack(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		first, second := oldDevice("fw-a", "S1", "e1", "k1"), oldDevice("fw-b", "S2", "e2", "k2")
		a := newAddress(s, first)
		a.show(second, nil)
		a.accept()
		before := len(ops.Notices("system"))
		for n, device := range []simDevice{first, second, first} {
			s.Transfer()
			a.show(device, nil)
			a.expect("after a failover", "ok ok ok")
			if got := ops.Notices(alert.DeviceFailover); len(got) != n+1 || len(ops.Notices("system")) != before {
				s.Fatalf("failover %d: got %+v", n+1, ops.Accepted())
			}
		}
	})
}
