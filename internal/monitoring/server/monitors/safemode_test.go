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
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/safemode"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
)

func awaitSuspended(s *tasktest.Sim, want ...string) {
	s.Helper()
	s.Await(fmt.Sprint("safe mode for ", want), func() error {
		var keys []string
		for _, a := range s.Alerts(alert.Query{Name: "safe-mode"}) {
			keys = append(keys, a.Key)
		}
		if !slices.Equal(keys, want) || len(s.Standby().Guard.Suspensions()) != len(want) {
			return fmt.Errorf("alerts for %v, and the standby has %v", keys, s.Standby().Guard.Suspensions())
		}
		return nil
	})
}

func priorityOf(s *tasktest.Sim, monitor string) alert.Priority {
	page, err := s.Leader().Monitors.Status(s.Context(), monitoring.Query{Monitor: monitor, Limit: 1})
	s.Must(err)
	return page.Statuses[0].Worst()
}

func TestSimSafeModeFindsTheMonitor(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		var armed, burning atomic.Bool
		s.OnCheck(func(ctx context.Context, c *monitoring.Check, _ *futago.Node) monitoring.Result {
			switch {
			case strings.HasSuffix(c.HTTP.URL, "/bomb") && !armed.Load():
				return monitoring.Result{{Outcome: monitoring.Failed, Message: "status 418"}}
			case strings.HasSuffix(c.HTTP.URL, "/bomb"):
				burning.Store(true)
				<-ctx.Done()
			case strings.HasSuffix(c.HTTP.URL, "/slow"): // always at work
				task.Sleep(ctx, 1990*time.Millisecond)
			}
			return monitoring.Result{{Message: "status 200"}}
		})
		ops := s.RouteAll()
		s.AddNodes("n1")
		for _, name := range []string{"bomb", "slow", "fine"} {
			s.Set(monitoring.Monitors, `{"name":%q,"on":"linux","every":"2s","timeout":"2s","http":{"url":"http://web.test/%[1]s"}}`, name)
		}
		first := awaitAlerts(s, false, "bomb")[0]
		armed.Store(true)
		crashes := 0
		for quiet := time.Now(); time.Since(quiet) < 15*time.Second && crashes < 10; time.Sleep(100 * time.Millisecond) {
			if burning.Swap(false) {
				s.Crash(s.Leader().Env.Member)
				crashes, quiet = crashes+1, time.Now()
			}
		}
		awaitSuspended(s, "monitor bomb")
		if crashes > 5 {
			s.Errorf("it took %d crashes", crashes)
		}
		s.Transfer()
		time.Sleep(10 * time.Second)
		if burning.Load() || priorityOf(s, "bomb") != alert.Unknown || priorityOf(s, "slow") != alert.OK || priorityOf(s, "fine") != alert.OK {
			s.Error("only the suspect must be left out, also by the next leader")
		}
		if a := awaitAlerts(s, false, "bomb")[0]; a.ID != first.ID || slices.ContainsFunc(ops.Notices("bomb"), func(n alert.Notice) bool { return n.Priority.Closes() }) {
			s.Errorf("its alert must stay open: %+v", a)
		}

		s.Set(monitoring.Monitors, `{"name":"bomb","on":"linux","every":"2s","http":{"url":"http://web.test/"}}`)
		awaitSuspended(s)
		ops.Await("bomb", alert.Removed) // it has another URL
		time.Sleep(5 * time.Second)
		if got := priorityOf(s, "bomb"); got != alert.OK {
			s.Errorf("the corrected monitor is %s", got)
		}
	})
}

func TestSimSafeModeTriesTasks(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result { return monitoring.Result{{}} })
		ops := s.RouteAll()
		s.AddNodes("n1")
		s.Set(monitoring.Monitors, `{"name":"shop","on":"linux","every":"1s","http":{"url":"http://web.test/"}}`)
		s.Set(eventrule.Rules, `{"name":"disk","priority":"warning","event":{"pattern":"disk"}}`)
		s.Syslog("disk")
		ops.Await("disk", alert.Warning)
		for range 4 {
			s.Restart(tasktest.A)
		}
		s.Crash(tasktest.A)
		s.Crash(tasktest.A)
		time.Sleep(5 * time.Second)
		awaitSuspended(s)

		s.Crash(tasktest.A)
		awaitSuspended(s, "all monitors")
		time.Sleep(5 * time.Second)
		if priorityOf(s, "shop") != alert.Unknown {
			s.Error("a monitor that is left out must be unknown")
		}
		s.Crash(tasktest.A)
		awaitSuspended(s, "all rules")
		time.Sleep(10 * time.Second)
		if priorityOf(s, "shop") != alert.OK || len(s.Alerts(alert.Query{Name: "disk"})) != 1 {
			s.Error("the monitors must run again, and the rule's alert must stay open")
		}

		s.Write(safemode.Sequence, func(b *record.Batch) error {
			_, err := s.Replica().Guard.End(s.Context(), s.Records(), b)
			return err
		})
		awaitSuspended(s)
	})
}

func TestSimPanicEndsNoProcess(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result { panic("in a check") })
		ops, env := s.RouteAll(), s.Leader().Env
		s.AddNodes("n1")
		s.Set(monitoring.Monitors, `{"name":"shop","on":"linux","every":"1s","http":{"url":"http://web.test/"}}`)
		ops.Await("shop", alert.Unknown)

		ctx, cancel := context.WithCancel(s.Context())
		calls := 0
		env.Loop(ctx, "fragile", func(context.Context, *task.Replica) error {
			calls++
			if calls == 1 {
				panic("in a task")
			}
			cancel()
			return nil
		})
		if n := ops.Await("task-panic", alert.Critical); n.Key != "fragile" || !strings.Contains(n.Message, "in a task") {
			s.Errorf("got %+v", n)
		}

		view := task.WatchObjects(safemode.Monitors, func(record.Doc) (string, error) { panic("in a compiler") }, func(record.Doc) (string, error) { return "omitted", nil }, nil)
		if got, err := view.Get(s.Context(), s.Replica()); err != nil || !slices.Equal(got, []string{"omitted"}) {
			s.Errorf("got %v, %v", got, err)
		}
		awaitSuspended(s, "monitor shop")
		s.Remove(monitoring.Monitors, "shop")
		awaitSuspended(s)
	})
}
