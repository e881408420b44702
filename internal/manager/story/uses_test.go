package story

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/task/tasktest"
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

// A site's address and its values change in one entry, so no check mixes the old with the new.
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
		s.Set(templates.Templates, `{"name":"sites","monitors":[{"name":"port","every":"24h","tcp":{"port":80}}],
			"parameters":[{"name":"port","variable":true},{"name":"checked","sets":["port.tcp.port"]}]}`)
		for port := 81; port <= 86; port++ {
			values := futago.TemplateValues{"port": futago.TemplateValue(fmt.Sprint(port)), "checked": futago.TemplateValue(fmt.Sprint(port))}
			checked.Store(0)
			if port%2 == 0 {
				_, err := s.Services().Monitors.UseTemplate(s.Context(), tasktest.Actor(), templates.TemplateIntent{Template: "sites", Names: []string{"shop"}, Values: values})
				s.Must(err)
			} else {
				s.Edit(func(e *node.Edit) error {
					return e.PutNode(futago.Node{ID: "shop", Templates: futago.NodeTemplates{"sites": values}})
				})
			}
			time.Sleep(10*time.Second + s.Within(2*time.Second))
			if checked.Load() != 1 {
				s.Fatalf("got %d checks after an edit, want 1", checked.Load())
			}
		}
	})
}
