package alerting_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimSlowerRouteIsPending(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.RouteAll()
		setUnit(s, "{id: repair, jobs: [{id: ask, approval: {question: 'Repair?'}}]}")
		s.Set(notify.Channels, `{"name":"repair","job":{"unit":"repair"}}`)
		s.Set(alert.Routes, `{"name":"slow","alerts":["port"],"channels":["repair"],"group_wait":"30s"}`)
		signal := problem("1", alert.Critical)
		for _, signal.Kind = range []alert.SignalKind{alert.Current, alert.Again} {
			raise(s, signal)
			for _, want := range []string{"notified on ops, pending on repair", "notified"} {
				time.Sleep(20 * time.Second)
				if got := s.Alerts(alert.Query{Name: "port"})[0].Status(); got != want {
					s.Errorf("kind %d: got %q, want %q", signal.Kind, got, want)
				}
			}
		}
	})
}
