package monitors_test

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
)

const diskMonitor = `{"name":"disks","on":"linux","every":"1s","snmp":{"table":"storage"},"thresholds":{"used_percent":{"critical":90}}%s}`

// disks monitors the storage of n1. The function replaces its items.
func disks(s *tasktest.Sim, first ...monitoring.Item) (report func(...monitoring.Item)) {
	var current atomic.Pointer[[]monitoring.Item]
	current.Store(&first)
	s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result {
		r := slices.Clone(*current.Load())
		for i := range r {
			r[i].Values = slices.Clone(r[i].Values)
		}
		return r
	})
	s.AddNodes("n1")
	s.Set(monitoring.Monitors, diskMonitor, "")
	time.Sleep(5 * time.Second)
	return func(items ...monitoring.Item) { current.Store(&items) }
}

func TestSimEstimateIsJudged(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		root := monitoring.Item{Key: "/", Estimated: true, Message: "estimated"}
		expectOK := func() {
			s.Helper()
			page, err := s.Leader().Monitors.Status(s.Context(), monitoring.Query{Limit: 1})
			s.Must(err)
			if v := page.Statuses[0].Items[0]; v.Priority != alert.OK || v.Message != "estimated" {
				s.Errorf("got %+v", v)
			}
			awaitAlerts(s, false)
		}
		report := disks(s, root.With("used_percent", 20))
		expectOK()
		awaitAlerts(s, true)
		expectSeries(s, `sum(min_over_time(monitor_up[1m])) + sum(snmp_used_percent)`, " 21")

		report(root.With("used_percent", 95))
		if a := awaitAlerts(s, false, "disks")[0]; a.Priority != alert.Critical {
			s.Errorf("got %+v", a)
		}
		report(monitoring.Item{Key: "/run"}.With("used_percent", 1)) // it is unmounted
		time.Sleep(10 * time.Second)
		s.Kill(tasktest.A)
		report(root.With("used_percent", 20))
		for _, a := range awaitAlerts(s, true, "disks", "disks") { // the unmounting is a failure beside the threshold
			if a.Priority != alert.OK || !strings.HasSuffix(a.Message, "estimated") {
				s.Errorf("got %+v", a)
			}
		}
		expectOK()
	})
}

func TestSimEstimateEndsNoMeasuredProblem(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		report := disks(s, monitoring.Item{Key: "/"}.With("used_percent", 100))
		estimate := monitoring.Item{Key: "/", Estimated: true, Message: "estimated"}
		report(estimate.With("used_percent", 94))
		time.Sleep(10 * time.Second)
		s.Transfer()
		report(estimate.With("used_percent", 70))
		var a alert.Alert
		for range 2 {
			time.Sleep(10 * time.Second)
			a = awaitAlerts(s, false, "disks")[0]
			if a.Priority != alert.Critical || !a.NoData {
				s.Errorf("got %+v", a)
			}
			s.Transfer()
		}
		s.Operate(alert.Operation{Action: alert.ActionResolve, IDs: []uint64{a.ID}})
		time.Sleep(20 * time.Second)
		awaitAlerts(s, false)
	})
}

func TestSimDeletedThresholdEndsAMeasuredProblem(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		report := disks(s, monitoring.Item{Key: "/"}.With("used_percent", 100))
		report(monitoring.Item{Key: "/", Estimated: true}.With("used_percent", 70))
		time.Sleep(5 * time.Second)
		s.Set(monitoring.Monitors, `{"name":"disks","on":"linux","every":"1s","snmp":{"table":"storage"}}`)
		if a := awaitAlerts(s, true, "disks")[0]; a.Priority != alert.Removed {
			s.Errorf("got %+v", a)
		}
	})
}

func TestSimEmptyTableIsNeverDown(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		const lowest = `sum(min_over_time(monitor_up{monitor="sensors"}[1m])) or vector(7)`
		report := disks(s)
		s.Set(monitoring.Monitors, `{"name":"sensors","on":"linux","every":"1s","snmp":{"table":"sensors"},"allow_empty":true}`)
		for _, want := range []string{" 7", " 0"} {
			time.Sleep(5 * time.Second)
			report(monitoring.Item{Outcome: monitoring.Failed, Message: "timeout"})
			time.Sleep(5 * time.Second)
			expectSeries(s, lowest, want)
			report(monitoring.Item{Key: "fan"})
		}
	})
}

func TestSimUnmountedDisk(t *testing.T) {
	root, data := monitoring.Item{Key: "/"}.With("used_percent", 1), monitoring.Item{Key: "/data"}.With("used_percent", 1)
	for _, end := range []string{"mounted", "excluded", "resolved", "another check"} {
		t.Run(end, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				report := disks(s, root, data)
				report(root)
				s.Restart(tasktest.A)
				first := awaitAlerts(s, false, "disks")[0]
				time.Sleep(10 * time.Second)
				s.Transfer()
				time.Sleep(10 * time.Second)
				if a := awaitAlerts(s, false, "disks")[0]; a.ID != first.ID || !strings.HasPrefix(a.Message, "file system /data is no longer mounted") {
					s.Errorf("got %+v after %+v", a, first)
				}
				switch end {
				case "mounted":
					report(root, data)
				case "excluded":
					s.Set(monitoring.Monitors, diskMonitor, `,"exclude":"^/data$"`)
				case "resolved":
					s.Operate(alert.Operation{Action: alert.ActionResolve, IDs: []uint64{first.ID}})
				default:
					s.Set(monitoring.Monitors, `{"name":"disks","on":"linux","every":"1s","windows_resource":{"type":"disk"}}`)
				}
				time.Sleep(10 * time.Second)
				s.Transfer()
				time.Sleep(10 * time.Second)
				awaitAlerts(s, false)
				awaitAlerts(s, true, "disks")
			})
		})
	}
}

func TestSimRemountedReadOnly(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		image := monitoring.Item{Key: "/image", ReadOnly: true}.With("used_percent", 1)
		report := disks(s, monitoring.Item{Key: "/"}.With("used_percent", 1), image)
		awaitAlerts(s, false)
		report(monitoring.Item{Key: "/", ReadOnly: true}.With("used_percent", 1), image)
		awaitAlerts(s, false, "disks")
		s.Transfer()
		time.Sleep(10 * time.Second)
		a := awaitAlerts(s, false, "disks")[0]
		if a.Key != "/" || !strings.Contains(a.Message, "read-only") {
			s.Errorf("got %+v", a)
		}
		s.Operate(alert.Operation{Action: alert.ActionResolve, IDs: []uint64{a.ID}})
		time.Sleep(20 * time.Second)
		awaitAlerts(s, false)
	})
}
