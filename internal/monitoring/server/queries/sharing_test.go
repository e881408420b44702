package queries_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
)

func calmSite(t *testing.T, story func(*site)) {
	tasktest.Run(t, func(sim *tasktest.Sim) {
		s := &site{Sim: sim, ops: sim.RouteAll(), pages: map[futago.FacilityID]func() string{}}
		s.OnCheck(s.scrape)
		story(s)
	})
}

func (s *site) batches() uint64 {
	head, _, err := s.Leader().Replica.Metrics.State(s.Context())
	s.Must(err)
	return head.Through
}

// scrapeEverySecond starts a scrape, and waits until its first results are settled.
func (s *site) scrapeEverySecond() {
	s.serve("n1", "load 1")
	s.AddNodes("n1", "rules")
	s.Set(monitoring.Monitors, `{"name":"scrape","on":"n1","every":"1s","scrape":{"job":"node","url":"http://n1:9100/metrics"}}`)
	time.Sleep(time.Minute)
}

func TestSimScrapesAndRulesShareAnEntry(t *testing.T) {
	calmSite(t, func(s *site) {
		var nodes []futago.FacilityID
		for i := range 20 {
			nodes = append(nodes, futago.FacilityID(fmt.Sprint("n", i)))
			s.serve(nodes[i], "load 1")
		}
		s.start(nodes...)
		for i := range 12 {
			s.rule(fmt.Sprint("Rule", i), "load > 5", "")
		}
		time.Sleep(time.Minute)
		before := s.batches()
		time.Sleep(time.Minute)
		got := s.batches() - before
		if got != 12 {
			s.Errorf("a minute took %d entries, want one every five seconds", got)
		}
	})
}

// A sample is at most two seconds old: one until the next scrape, and one until its commit.
const freshness = "time() - timestamp(load) > 2"

func TestSimRulesFindCurrentSamples(t *testing.T) {
	calmSite(t, func(s *site) {
		s.scrapeEverySecond()
		for _, every := range []string{"7s", "15s"} {
			s.Set(monitoring.Monitors, `{"name":"late-%s","on":"rules","every":%[1]q,"allow_empty":true,"promql":{"all_nodes":true,"query":%q,"labels":{"k":"v"}}}`, every, freshness)
		}
		s.expect(2*time.Minute, "late-7s", "")
		s.expect(0, "late-15s", "")
	})
}

func TestSimReadersFindCurrentSamples(t *testing.T) {
	t.Run("leader", func(t *testing.T) { readCurrentSamples(t, (*tasktest.Sim).Services) })
	t.Run("standby", func(t *testing.T) { readCurrentSamples(t, (*tasktest.Sim).StandbyServices) })
}

func readCurrentSamples(t *testing.T, services func(*tasktest.Sim) *tasktest.Services) {
	calmSite(t, func(s *site) {
		s.AnnounceCommitsPromptly()
		s.scrapeEverySecond()
		late := func(source timeseries.Source) bool {
			found, err := source.Instant(s.Context(), freshness, s.Leader().Env.Now())
			s.Must(err)
			return len(found) > 0
		}
		var stored []bool
		for range 10 {
			time.Sleep(4300 * time.Millisecond)
			leader := s.Leader()
			nodes, err := leader.Replica.Repository(s.Context())
			s.Must(err)
			stored = append(stored, late(timeseries.Source{DB: leader.Replica.Metrics, Nodes: nodes}))
			source, err := services(s.Sim).Monitors.MetricHistory(s.Context())
			s.Must(err)
			if late(source) {
				s.Errorf("a reader gets old samples at %v", leader.Env.Now())
			}
		}
		if !slices.Contains(stored, true) {
			s.Errorf("no sample was held back")
		}
	})
}

func TestSimRecoveryOfAScrapeIsNotHeldBack(t *testing.T) {
	calmSite(t, func(s *site) {
		s.scrapeEverySecond()
		for range 5 {
			s.serve("n1", "")
			time.Sleep(time.Minute - 1500*time.Millisecond)
			s.open("scrape", "n1")
			s.serve("n1", "load 1")
			time.Sleep(2500 * time.Millisecond)
			for _, a := range s.Alerts(alert.Query{Name: "scrape"}) {
				s.Errorf("still open: %s", a.Message)
			}
			time.Sleep(20 * time.Minute) // or it would be flapping
		}
	})
}
