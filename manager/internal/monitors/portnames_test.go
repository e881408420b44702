package monitors_test

import (
	"context"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/manager/internal/task/tasktest"
)

func TestSimPortNameIsThatOfTheMonitor(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("sw1", "sw2")
		s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result {
			return monitoring.Result{{Key: "Gi0/3", Index: "10103"}}
		})
		s.Set(monitoring.Monitors, `{"name":"ports","on":"sw1","every":"5s","ping":{}}`)
		time.Sleep(15 * time.Second)
		engine := s.Leader().Monitors
		if own, other := engine.PortName("sw1", "10103"), engine.PortName("sw2", "10103"); own != "Gi0/3" || other != "" {
			s.Errorf("the port is %q on its switch, and %q on another", own, other)
		}
	})
}
