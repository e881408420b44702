package story

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/task/tasktest"
)

// The managers are down for much of a rate's range or more, while a counter keeps rising.
func TestSimRateOutlastsAnOutage(t *testing.T) {
	tasktest.Seeds(t, 1, func(s *tasktest.Sim) {
		w := newSite(s)
		var stopped atomic.Bool
		s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result {
			if stopped.Load() {
				return monitoring.Result{exported("requests_total", 0)}
			}
			return monitoring.Result{exported("requests_total", 10*time.Since(tasktest.Epoch).Seconds())}
		})
		s.AddNodes("db")
		s.Set(monitoring.Monitors, `{"name":"scrape","on":"db","every":"10s","scrape":{"url":"http://db:9100/metrics"}}`)
		// The query named mixed also reads a scrape whose interval is longer than the outage.
		s.Set(monitoring.Monitors, `{"name":"slow","on":"db","every":"15m","scrape":{"url":"http://db:9101/metrics"}}`)
		time.Sleep(70 * time.Second)
		const query = `{"name":%q,"on":"db","every":"10s","promql":{"query":%q}%s}`
		// An outage lowers a rate for a while, so a rule on a low one needs for.
		const lowRate = `{"name":%q,"on":"db","every":"10s","promql":{"query":%q,"for":"70s"}}`
		s.Set(monitoring.Monitors, query, "high", "rate(requests_total{instance='db:9100'}[1m]) > 6", "")
		s.Set(monitoring.Monitors, query, "long", "rate(requests_total{instance='db:9100'}[6m]) > 1.5", "")
		s.Set(monitoring.Monitors, lowRate, "long-low", "rate(requests_total{instance='db:9100'}[6m]) < 1.5")
		s.Set(monitoring.Monitors, query, "long-limit", "rate(requests_total{instance='db:9100'}[6m])", `,"thresholds":{"value":{"critical":1.5}}`)
		s.Set(monitoring.Monitors, lowRate, "low", "rate(requests_total{instance='db:9100'}[1m]) < 5")
		s.Set(monitoring.Monitors, query, "limit", "rate(requests_total{instance='db:9100'}[1m])", `,"thresholds":{"value":{"critical":6}}`)
		s.Set(monitoring.Monitors, lowRate, "mixed", "max(rate(requests_total[1m])) < 5")
		time.Sleep(30 * time.Second)
		s.Outage(30*time.Second + s.Within(10*time.Minute))
		time.Sleep(s.Within(20 * time.Second))
		s.Transfer()
		time.Sleep(90 * time.Second)
		if got := w.messages(); len(got) != 4 {
			s.Fatalf("got the messages %v, want one for each of high, long and both limits", got)
		}
		a, err := w.availability(s.Context(), report.Period{From: tasktest.Epoch, To: s.Now()}, report.Query{On: "db", Monitor: "long"})
		s.Must(err)
		if a.Total.Up > 0 {
			s.Errorf("long has failed throughout, but was up for %v s", a.Total.Up)
		}
		stopped.Store(true)
		s.Transfer()
		time.Sleep(2 * time.Minute)
		w.ops.Await("low", alert.Critical)
		w.ops.Await("limit", alert.OK)
		w.ops.Await("high", alert.OK)
	})
}

// Unlike a counter's rate, a sum of samples is also too low while its range spans the outage.
func TestSimSumOutlastsAnOutage(t *testing.T) {
	tasktest.Seeds(t, 1, func(s *tasktest.Sim) {
		w := newSite(s)
		s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result {
			return monitoring.Result{exported("busy", 1)}
		})
		s.AddNodes("db")
		s.Set(monitoring.Monitors, `{"name":"scrape","on":"db","every":"5s","scrape":{"url":"http://db:9100/metrics"}}`)
		time.Sleep(2 * time.Minute)
		const query = `{"name":%q,"on":"db","every":"5s","promql":{"query":%q}}`
		s.Set(monitoring.Monitors, query, "high", "sum_over_time(busy[2m]) > 20")
		s.Set(monitoring.Monitors, `{"name":"low","on":"db","every":"5s","promql":{"query":"count_over_time(busy[2m]) < 20","for":"2m"}}`)
		time.Sleep(30 * time.Second)
		s.Outage(35*time.Second + s.Within(10*time.Second))
		time.Sleep(150 * time.Second)
		if got := w.messages(); len(got) != 1 {
			s.Errorf("got the messages %v, want only that of high", got)
		}
	})
}
