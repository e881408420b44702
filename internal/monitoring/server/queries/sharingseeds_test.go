package queries_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
)

// commitTime allows for the simulated network.
const commitTime = 100 * time.Millisecond

// countedSite has exporters that record when they were scraped. Only the scrape of slowNode has a threshold.
type countedSite struct {
	*tasktest.Sim
	nodes []futago.FacilityID

	mu      sync.Mutex
	scraped map[futago.FacilityID][]time.Time
	latency float64
}

const slowNode = "n0"

func (s *countedSite) scrape(_ context.Context, _ *monitoring.Check, n *futago.Node) monitoring.Result {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.scraped[n.ID] = append(s.scraped[n.ID], time.Now())
	var p exposition.Packer
	s.Must(p.Add(&exposition.Sample{Name: "scrapes", Value: float64(len(s.scraped[n.ID]))}))
	return monitoring.Result{{
		Values:  []monitoring.Value{{Metric: "latency_ms", Value: s.latency}},
		Samples: &monitoring.Samples{Series: p.Packed, Scraped: 1, Kept: 1},
	}}
}

// countBefore returns the number of a node's scrapes before a time.
func (s *countedSite) countBefore(node futago.FacilityID, at time.Time) (count int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, scraped := range s.scraped[node] {
		if scraped.Before(at) {
			count++
		}
	}
	return count
}

// wantStored fails unless a reader finds each node's last scrape before due, or a later one until at.
func (s *countedSite) wantStored(why string, due, at time.Time) {
	source, err := s.Services().Monitors.MetricHistory(s.Context())
	s.Must(err)
	for _, node := range s.nodes {
		found, err := source.Instant(s.Context(), fmt.Sprintf("last_over_time(scrapes{node=%q}[5m])", node), at)
		s.Must(err)
		want := s.countBefore(node, due)
		if len(found) != 1 || int(found[0].Value) < want {
			s.Errorf("%s: %s has %+v, want scrape %d", why, node, found, want)
		}
	}
}

func (s *countedSite) read() {
	now := time.Now()
	s.wantStored("a query", now.Add(-time.Second-commitTime), now)
}

func (s *countedSite) killLeader() {
	killed := time.Now()
	s.Restart(s.Leader().Env.Member)
	time.Sleep(time.Minute)
	s.wantStored("a killed leader", killed.Add(-monitoring.SharedInterval-commitTime), killed)
}

// verdictOn sets the latency, and returns the number of open alerts a second after the next scrape.
func (s *countedSite) verdictOn(latency float64) int {
	s.mu.Lock()
	s.latency = latency
	s.mu.Unlock()
	for changed := time.Now().Add(time.Nanosecond); s.countBefore(slowNode, time.Now()) <= s.countBefore(slowNode, changed); {
		time.Sleep(10 * time.Millisecond)
	}
	time.Sleep(time.Second + 2*commitTime)
	return len(s.Alerts(alert.Query{}))
}

func (s *countedSite) crossThreshold() {
	raised := s.verdictOn(900)
	left := s.verdictOn(1)
	if raised != 1 || left != 0 {
		s.Errorf("the threshold raised %d alerts and left %d, want 1 and 0", raised, left)
	}
	time.Sleep(20 * time.Minute) // or it would be flapping
}

func TestSimSharedEntriesDelayNothing(t *testing.T) {
	tasktest.Seeds(t, 3, func(sim *tasktest.Sim) {
		s := &countedSite{Sim: sim, scraped: map[futago.FacilityID][]time.Time{}}
		s.OnCheck(s.scrape)
		thresholds := `{"latency_ms":{"warning":500}}`
		for i := range 2 + s.Rand.IntN(4) {
			node := futago.FacilityID(fmt.Sprint("n", i))
			s.nodes = append(s.nodes, node)
			s.AddNodes(node)
			s.Set(monitoring.Monitors, `{"name":"scrape-%s","on":%[1]q,"every":"%ds","thresholds":%s,"scrape":{"job":"node","url":"http://%[1]s:9100/metrics"}}`,
				node, 2+s.Rand.IntN(15), thresholds)
			thresholds = "{}"
		}
		time.Sleep(time.Minute)
		steps := []func(){s.read, s.read, s.killLeader, s.crossThreshold}
		for range 12 {
			time.Sleep(s.Within(20 * time.Second))
			steps[s.Rand.IntN(len(steps))]()
		}
	})
}
