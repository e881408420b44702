package monitors_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest"
)

// failOrHang fails every HTTP check, except that one of /hang gets no reply.
func failOrHang(ctx context.Context, c *monitoring.Check, _ *futago.Node) monitoring.Result {
	if strings.HasSuffix(c.HTTP.URL, "/hang") {
		<-ctx.Done()
	}
	return monitoring.Result{{Outcome: monitoring.Failed, Message: "status 418"}}
}

// awaitAlerts waits until exactly these monitors have open, or resolved, alerts.
func awaitAlerts(s *tasktest.Sim, resolved bool, want ...string) (list []alert.Alert) {
	s.Helper()
	s.Await(fmt.Sprint("alerts ", want), func() error {
		list = slices.DeleteFunc(s.Alerts(alert.Query{Resolved: resolved}), func(a alert.Alert) bool { return a.Source != alert.FromMonitor })
		if !slices.EqualFunc(list, want, func(a alert.Alert, name string) bool { return a.Name == name }) {
			return fmt.Errorf("got %+v", list)
		}
		return nil
	})
	return list
}

func TestSimAlertOutlivesItsLeader(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.OnCheck(failOrHang)
		s.AddNodes("n1")
		s.Set(kinds.Calendars, `{"name":"never","time_zone":"UTC","rules":[{"days":["2001-01-01"]}]}`)
		s.Set(monitoring.Monitors, `{"name":"closed","on":"linux","every":"1s","calendar":"never","http":{"url":"http://web.test/"}}`)
		s.Set(monitoring.Monitors, `{"name":"hang","on":"linux","every":"1s","timeout":"5m","http":{"url":"http://web.test/hang"}}`)
		s.Set(monitoring.Monitors, `{"name":"shop","on":"linux","every":"1s","http":{"url":"http://web.test/"}}`)
		first := awaitAlerts(s, false, "shop")[0]

		s.Kill(tasktest.A)
		engine := s.Leader().Monitors
		time.Sleep(10 * time.Second)
		page, err := engine.Status(s.Context(), monitoring.Query{Limit: 10})
		s.Must(err)
		for _, st := range page.Statuses {
			if st.At.IsZero() == (st.Monitor == "shop") || len(page.Statuses) != 3 {
				s.Errorf("only shop must have a result: %+v", page)
			}
		}
		if a := awaitAlerts(s, false, "shop")[0]; a.ID != first.ID || a.Count != 1 {
			s.Errorf("the failover changed the alert: %+v", a)
		}

		s.Operate(alert.Operation{Action: alert.ActionResolve, IDs: []uint64{first.ID}})
		awaitAlerts(s, true, "shop")
		awaitAlerts(s, false, "shop")
		s.RemoveNode("n1")
		awaitAlerts(s, false)
	})
}

func TestSimCalendarFollowsTheLeadersClock(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.OnCheck(failOrHang)
		s.AddNodes("n1")
		s.Set(kinds.Calendars, `{"name":"later","time_zone":"UTC","rules":[{"days":["2037-01-04"]}]}`)
		s.Set(monitoring.Monitors, `{"name":"shop","on":"linux","every":"1s","calendar":"later","http":{"url":"http://web.test/"}}`)
		decade := tasktest.Epoch.AddDate(10, 0, 0).Sub(tasktest.Epoch)
		s.StepClock(tasktest.B, decade)
		time.Sleep(10 * time.Second)
		if len(s.Alerts(alert.Query{Name: "shop"})) > 0 {
			s.Error("the monitor ran outside its calendar")
		}
		s.StepClock(tasktest.A, decade) // which confirms it
		s.Transfer()
		awaitAlerts(s, false, "shop")
	})
}

func TestSimUnknownOutcomeRepeatsNoAlert(t *testing.T) {
	tasktest.Seeds(t, 3, func(s *tasktest.Sim) {
		const count = 20
		var failed [count]atomic.Bool
		start := time.Now()
		// Each node fails one check, a second after the previous node.
		s.OnCheck(func(_ context.Context, _ *monitoring.Check, n *futago.Node) monitoring.Result {
			if i := int(n.ID[1] - 'a'); time.Since(start) > time.Duration(2+i)*time.Second && !failed[i].Swap(true) {
				return monitoring.Result{{Outcome: monitoring.Failed}}
			}
			return monitoring.Result{{}}
		})
		for i := range count {
			s.AddNodes(futago.FacilityID(fmt.Sprintf("n%c", 'a'+i)))
		}
		s.Set(monitoring.Monitors, `{"name":"port","on":"linux","every":"1s","tcp":{"port":1}}`)
		s.Doubt(tasktest.A)
		time.Sleep((count + 5) * time.Second)
		s.Heal()
		time.Sleep(10 * time.Second)
		awaitAlerts(s, true, slices.Repeat([]string{"port"}, count)...)
	})
}

func TestSimMessageFollowsTheValue(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		var value atomic.Int64
		value.Store(85)
		s.OnCheck(func(_ context.Context, c *monitoring.Check, _ *futago.Node) monitoring.Result {
			if c.SNMP.Walk != "1.3.6.1.2.1.2.2.1.21" || value.Load() == 0 {
				return monitoring.Result{monitoring.Item{Key: "other"}.With("value", 1)}
			}
			return monitoring.Result{monitoring.Item{Key: "a"}.With("value", float64(value.Load()))}
		})
		s.AddNodes("n1")
		s.Set(monitoring.Monitors, `{"name":"queue","on":"linux","every":"1s","snmp":{"walk":"ifOutQLen"},"thresholds":{"value":{"warning":80}}}`)
		first := awaitAlerts(s, false, "queue")[0]
		messages := map[string]bool{}
		for range 30 {
			value.Add(1)
			time.Sleep(time.Second)
			messages[awaitAlerts(s, false, "queue")[0].Message] = true
		}
		if len(messages) < 2 || len(messages) > 8 {
			s.Errorf("%d messages in 30 s", len(messages))
		}
		value.Store(99999)
		time.Sleep(7 * time.Second)
		a := awaitAlerts(s, false, "queue")[0]
		if a.Message != "value is 99999 (above 80)" || a.Count != 1 || len(a.History) != len(first.History) || !a.ChangedAt.Equal(first.ChangedAt) {
			s.Errorf("got %+v after %+v", a, first)
		}
		value.Store(0)
		if a := awaitAlerts(s, true, "queue")[0]; a.Priority != alert.Removed {
			s.Errorf("the item disappeared, but its alert is %s", a.Priority)
		}
	})
}

func TestSimStuckCheckIsUnknown(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		var stuck atomic.Bool
		s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result {
			for stuck.Load() { // whatever its timeout says
				time.Sleep(time.Second)
			}
			return monitoring.Result{{}}
		})
		defer stuck.Store(false)
		s.AddNodes("n1")
		s.Set(monitoring.Monitors, `{"name":"shop","on":"linux","every":"1s","timeout":"1s","http":{"url":"http://web.test/"}}`)
		time.Sleep(5 * time.Second)
		stuck.Store(true)
		time.Sleep(35 * time.Second)
		if a := awaitAlerts(s, false, "shop")[0]; a.Priority != alert.Unknown || !strings.Contains(a.Message, "no check has completed") {
			s.Errorf("got %+v", a)
		}
		stuck.Store(false)
		awaitAlerts(s, true, "shop")
	})
}
