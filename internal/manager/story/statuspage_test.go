package story

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/task/tasktest"
)

func statusOf(s *tasktest.Sim, node futago.FacilityID) display.ServiceStatus {
	page := &display.Visit{Current: true, Services: []display.Service{{Name: "service", On: node}}}
	monitors, replica := s.Services().Monitors, s.Replica()
	history, err := monitors.MetricHistory(s.Context())
	s.Must(err)
	return new(display.Board).Get(s.Context(), page, display.Source{
		Nodes: replica.Repository, Statuses: monitors.MonitorStatus, Now: time.Now,
		Calendars: func(context.Context) ([]futago.CalendarState, error) { return nil, nil },
		Silences:  func(ctx context.Context) ([]alert.Silence, error) { return alert.Silences.All(ctx, replica.Records()) },
		Monitors: func(ctx context.Context) ([]monitoring.Monitor, error) {
			return monitoring.Monitors.All(ctx, replica.Records())
		},
		Availability: func(ctx context.Context, p report.Period, q report.Query) (report.Availability, error) {
			return report.Available(ctx, history, p, q)
		},
	}).Services[0]
}

// Each node has its own random results. Its bar and percentage show an outage exactly if its state has.
func TestSimStatusPageAgreesWithItself(t *testing.T) {
	const nodes, checks = 24, 6
	tasktest.Seeds(t, 1, func(s *tasktest.Sim) {
		var mu sync.Mutex
		results, wanted := map[futago.FacilityID]string{}, map[futago.FacilityID]bool{}
		for i := range nodes {
			node := futago.FacilityID(fmt.Sprint("n", i))
			s.AddNodes(node)
			for range checks {
				results[node] += string("FFS.?"[s.Rand.IntN(5)]) // failed, slow, ok, no data
			}
			wanted[node] = strings.Contains(strings.ReplaceAll(results[node], "?", ""), "FF")
		}
		planned := maps.Clone(results)
		s.OnCheck(func(_ context.Context, _ *monitoring.Check, n *futago.Node) monitoring.Result {
			mu.Lock()
			defer mu.Unlock()
			next := results[n.ID] + "."
			results[n.ID] = next[1:]
			return monitoring.Result{map[byte]monitoring.Item{
				'F': {Outcome: monitoring.Failed}, '?': {Outcome: monitoring.NoData},
				'S': monitoring.Item{}.With("latency_ms", 900), '.': monitoring.Item{}.With("latency_ms", 1),
			}[next[0]]}
		})
		s.Set(monitoring.Monitors, `{"name":"port","on":"linux","every":"10s","timeout":"1s","confirm":2,"tcp":{"port":80},"thresholds":{"latency_ms":{"critical":500}}}`)
		shown := map[futago.FacilityID]bool{}
		for range 2 * (checks + 3) {
			time.Sleep(5 * time.Second)
			for node := range wanted {
				shown[node] = shown[node] || statusOf(s, node).State == display.Outage
			}
		}
		for node, want := range wanted {
			got := statusOf(s, node)
			inBar := slices.Contains(got.Days, "down") || slices.Contains(got.Days, "dip")
			if shown[node] != want || inBar != want || (*got.Available < 100) != want {
				s.Errorf("%s: an outage was shown: %t, is in the bar: %t, with %v%%", planned[node], shown[node], inBar, *got.Available)
			}
		}
	})
}

func TestSimOutageOutlastsAFailover(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("n1")
		s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result {
			return monitoring.Result{{Outcome: monitoring.Failed}}
		})
		s.Set(monitoring.Monitors, `{"name":"port","on":"n1","every":"20s","confirm":3,"tcp":{"port":80}}`)
		s.RouteAll().Await("port", alert.Critical)
		s.Transfer()
		for range 10 {
			time.Sleep(3 * time.Second)
			got := statusOf(s, "n1").State
			if got != display.Outage {
				s.Fatalf("got %s", got)
			}
		}
	})
}

func TestSimPauseOfOneSite(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("blog", "broken")
		var checks atomic.Int32
		s.OnCheck(func(_ context.Context, _ *monitoring.Check, n *futago.Node) monitoring.Result {
			if n.ID == "blog" {
				return monitoring.Result{up}
			}
			checks.Add(1)
			return monitoring.Result{down}
		})
		began := time.Now()
		for _, paused := range []bool{false, true, false, true} {
			s.Set(monitoring.Monitors, `{"name":"port","on":"linux","every":"1h","confirm":2,"tcp":{"port":80},"uses":[{"node":"blog","paused":%t,"values":{"every":"5s"}}]}`, paused)
			time.Sleep(30 * time.Second)
		}
		broken := statusOf(s, "broken")
		if checks.Load() != 1 || broken.State != display.Unknown || broken.Available != nil {
			s.Errorf("got %d checks and %+v, want one unconfirmed failure and no verdict", checks.Load(), broken)
		}
		blog, err := (&site{Sim: s}).availability(s.Context(), report.Period{From: began, To: time.Now()}, report.Query{On: "blog"})
		s.Must(err)
		if blog.Total.NoData > 2 || statusOf(s, "blog").State != display.NotMonitored {
			s.Errorf("got %+v and %+v, want a pause that is not monitored", blog.Total, statusOf(s, "blog"))
		}
	})
}

func TestSimStatusPageKeepsItsPast(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("bad", "good")
		s.OnCheck(func(_ context.Context, _ *monitoring.Check, n *futago.Node) monitoring.Result {
			if n.ID == "bad" {
				return monitoring.Result{down}
			}
			return monitoring.Result{up}
		})
		s.Set(monitoring.Monitors, `{"name":"port","on":"linux","every":"2s","timeout":"1s","tcp":{"port":80}}`)
		shows := func(want float64) {
			s.Helper()
			time.Sleep(time.Minute)
			got := *statusOf(s, "shop").Available
			if math.Abs(got-want) > 2 {
				s.Errorf("got %v%%, want %v%%", got, want)
			}
		}
		members := func(nodes ...futago.FacilityID) {
			s.Edit(func(e *node.Edit) error { return e.PutScope(futago.Scope{ID: "shop", Nodes: nodes}) })
		}
		members("bad", "good")
		shows(50)
		members("good")
		shows(100 * 2 / 3.0)
		members("bad", "good")
		shows(100 * 3 / 5.0)
		s.RemoveNode("bad")
		shows(100 * 4 / 6.0)
	})
}

// A result is stored a moment after it is due.
func TestSimHealthySiteIsAlwaysFullyAvailable(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("shop")
		s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result {
			time.Sleep(time.Second)
			return monitoring.Result{up}
		})
		s.Set(monitoring.Monitors, `{"name":"port","on":"shop","every":"10s","tcp":{"port":80}}`)
		time.Sleep(time.Minute)
		history, err := s.Services().Monitors.MetricHistory(s.Context())
		s.Must(err)
		for range 40 {
			time.Sleep(500 * time.Millisecond)
			r, err := report.Available(s.Context(), history, report.Period{From: tasktest.Epoch, To: time.Now()}, report.Query{})
			s.Must(err)
			if *r.Total.Available != 100 {
				s.Fatalf("at %s, it is %v%% available", time.Since(tasktest.Epoch), *r.Total.Available)
			}
		}
	})
}

// Two checks are due at different moments, so each is awaited while the other's time passes.
func TestSimMeanAvailabilityHasNoDips(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("shop", "blog")
		s.OnCheck(func(_ context.Context, _ *monitoring.Check, n *futago.Node) monitoring.Result {
			time.Sleep(2 * time.Second)
			if n.ID == "blog" {
				return monitoring.Result{down}
			}
			return monitoring.Result{up}
		})
		s.Set(monitoring.Monitors, `{"name":"shop","on":"shop","every":"10s","tcp":{"port":80}}`)
		s.Set(monitoring.Monitors, `{"name":"blog","on":"blog","every":"7s","tcp":{"port":80}}`)
		time.Sleep(time.Minute)
		history, err := s.Services().Monitors.MetricHistory(s.Context())
		s.Must(err)
		from := time.Now().Add(-20 * time.Second)
		for range 40 {
			time.Sleep(500 * time.Millisecond)
			r, err := report.Available(s.Context(), history, report.Period{From: from, To: time.Now()}, report.Query{})
			s.Must(err)
			if *r.Total.Available != 50 {
				s.Fatalf("at %s, the two are %v%% available", time.Since(tasktest.Epoch), *r.Total.Available)
			}
		}
	})
}
