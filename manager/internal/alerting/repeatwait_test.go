package alerting_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/manager/internal/task/tasktest"
)

func TestSimRepeatsDoNotRestartTheGroupWait(t *testing.T) {
	for _, every := range []time.Duration{time.Second, 15 * time.Second} {
		t.Run(every.String(), func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops := s.Channel("ops")
				s.Set(alert.Routes, `{"name":"all","channels":["ops"],"group_wait":"30s"}`)
				signal := problem("1", alert.Warning)
				signal.Again = true
				for period := range 3 {
					before := len(ops.Notices("port"))
					for range 45 * time.Second / every {
						raise(s, signal)
						time.Sleep(every)
					}
					if n := len(ops.Notices("port")) - before; n == 0 || n > 4 {
						s.Errorf("%d notifications in period %d", n, period)
					}
				}
			})
		})
	}
}
