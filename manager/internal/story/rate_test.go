package story

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/manager/internal/task/tasktest"
)

// The managers are down for about as long as a rate's range, while a counter keeps rising.
func TestSimRateOutlastsAnOutage(t *testing.T) {
	tasktest.Seeds(t, 1, func(s *tasktest.Sim) {
		w := newSite(s)
		var repaired atomic.Bool
		s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result {
			if repaired.Load() {
				return monitoring.Result{exported("errors_total", 0)}
			}
			return monitoring.Result{exported("errors_total", 10*time.Since(tasktest.Epoch).Seconds())}
		})
		s.AddNodes("db")
		s.Set(monitoring.Monitors, `{"name":"scrape","on":"db","every":"10s","scrape":{"url":"http://db:9100/metrics"}}`)
		s.Set(monitoring.Monitors, `{"name":"errors","on":"db","every":"5s","allow_empty":true,"promql":{"query":"rate(errors_total[1m]) > 6"}}`)
		w.ops.Await("errors", alert.Critical)
		s.Outage(30*time.Second + s.Within(10*time.Minute))
		time.Sleep(s.Within(time.Minute))
		s.Transfer()
		time.Sleep(90 * time.Second)
		if got := w.messages(); len(got) != 1 {
			s.Fatalf("got the messages %v, want only the first", got)
		}
		repaired.Store(true)
		w.ops.Await("errors", alert.OK)
	})
}
