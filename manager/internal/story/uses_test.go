package story

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/manager/internal/task/tasktest"
	"github.com/futago/futago/repository"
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

// A site's address and its values are stored one after the other. No check mixes the old with the new.
func TestSimHalfAnEditIsNotChecked(t *testing.T) {
	tasktest.Seeds(t, 1, func(s *tasktest.Sim) {
		var checked atomic.Int64
		s.OnCheck(func(_ context.Context, c *monitoring.Check, n *futago.Node) monitoring.Result {
			if n.Variables["port"] != fmt.Sprint(c.TCP.Port) {
				s.Errorf("the node with %v was checked on port %d", n.Variables, c.TCP.Port)
			}
			checked.Add(1)
			return monitoring.Result{down}
		})
		storeNode := func(port int, description string) {
			s.Edit(func(e *repository.Edit) error {
				n := futago.Node{ID: "shop", Description: description, Platform: futago.PlatformLinux, Variables: map[string]string{"port": fmt.Sprint(port)}}
				return errors.Join(e.PutNode(n), e.PutScope(futago.Scope{ID: "sites", Nodes: []futago.FacilityID{n.ID}}))
			})
		}
		s.Edit(func(e *repository.Edit) error { return e.PutScope(futago.Scope{ID: "sites"}) })
		const monitor = `{"name":"port","on":"sites","every":"24h","tcp":{"port":80},"uses":[%s]}`
		s.Set(monitoring.Monitors, monitor, "")
		expectOneCheck := func(edit func()) {
			time.Sleep(time.Second)
			checked.Store(0)
			edit()
			time.Sleep(10 * time.Second)
			if checked.Load() != 1 {
				s.Fatalf("got %d checks after an edit, want 1", checked.Load())
			}
		}
		for port := 81; port <= 84; port++ {
			expectOneCheck(func() {
				storeNode(port, "")
				time.Sleep(s.Within(2 * time.Second))
				s.Set(monitoring.Monitors, monitor, fmt.Sprintf(`{"node":"shop","values":{"tcp.port":"%d"}}`, port))
			})
		}
		expectOneCheck(func() { storeNode(84, "only the node") })
		for i := range 20 {
			storeNode(84, fmt.Sprint(i))
			time.Sleep(time.Second)
		}
		if checked.Load() < 3 {
			s.Errorf("constant edits have left %d checks", checked.Load())
		}
	})
}
