package story

import (
	"context"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/manager/internal/task/tasktest"
)

// A node's own values decide its checks, alerts and report, also under the next leader.
func TestSimOwnValuesOfNodes(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("closed", "paused", "rare")
		ops := s.RouteAll()
		s.OnCheck(func(_ context.Context, c *monitoring.Check, n *futago.Node) monitoring.Result {
			if c.TCP.Port != 80 || n.ID == "paused" {
				return monitoring.Result{{Outcome: monitoring.Failed}}
			}
			return monitoring.Result{{}}
		})
		const monitor = `{"name":"port","on":"linux","every":"5s","timeout":"1s","tcp":{"port":80},
			"uses":[{"node":"closed","values":{"tcp.port":"81"}},{"node":"paused","paused":true}%s]}`
		s.Set(monitoring.Monitors, monitor, `,{"node":"rare","values":{"every":"2m"}}`)
		ops.Await("port", alert.Critical)
		period := report.Period{From: time.Now(), To: time.Now().Add(5 * time.Minute)}
		time.Sleep(6 * time.Minute)
		s.Set(monitoring.Monitors, monitor, "")
		s.Transfer()
		time.Sleep(time.Minute)
		notices := ops.Notices("port")
		if len(notices) != 1 || notices[0].Node != "closed" {
			s.Errorf("want one notice about node closed, got %+v", notices)
		}
		history, err := s.Services().Monitors.MetricHistory(s.Context())
		s.Must(err)
		got, err := report.Available(s.Context(), history, period, report.Query{On: "rare"})
		s.Must(err)
		if got.Total.Available == nil || *got.Total.Available != 100 {
			s.Errorf("want no gaps between the checks of node rare, got %+v", got.Total)
		}
	})
}
