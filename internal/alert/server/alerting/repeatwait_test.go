package alerting_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimRepeatsDoNotRestartTheGroupWait(t *testing.T) {
	for _, every := range []time.Duration{time.Second, 15 * time.Second} {
		t.Run(every.String(), func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops := s.Channel("ops")
				s.Set(alert.Routes, `{"name":"all","channels":["ops"],"group_wait":"30s"}`)
				signal := problem("1", alert.Warning)
				signal.Kind = alert.Again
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

func TestSimOvertakenRecoveryIsNotCalledOK(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.Channel("ops")
		s.Set(alert.Routes, `{"name":"all","channels":["ops"],"group_wait":"30s"}`)
		for _, step := range [][]alert.Priority{{alert.Critical}, {alert.OK, alert.Critical}, {alert.OK}} {
			for _, p := range step {
				raise(s, problem("1", p))
				time.Sleep(5 * time.Second)
			}
			time.Sleep(time.Minute)
		}
		got := ""
		for _, n := range ops.Notices("port") {
			got += string(n.Label()) + ","
		}
		if got != "critical,failed again,critical,ok," {
			s.Errorf("got %s", got)
		}
	})
}

func TestSimRelapseIsEscalatedAtOnce(t *testing.T) {
	for healthy, want := range map[time.Duration]alert.Priority{2 * time.Second: alert.Critical, 32 * time.Second: alert.Critical, 6 * time.Minute: alert.OK} {
		t.Run(healthy.String(), func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				s.Channel("ops")
				pager := s.Channel("pager")
				s.Set(alert.Routes, `{"name":"all","channels":["ops"],"escalate":[{"after":"2m","channels":["pager"]}]}`)
				raise(s, problem("1", alert.Critical))
				time.Sleep(3 * time.Minute)
				raise(s, problem("1", alert.OK))
				time.Sleep(healthy)
				raise(s, problem("1", alert.Critical))
				time.Sleep(max(35*time.Second-healthy, 3*time.Second))
				if got := pager.Notices("port"); len(got) < 2 || got[len(got)-1].Priority != want {
					s.Errorf("the pager got %+v", got)
				}
			})
		})
	}
}
