package monitors_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/gap"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task/tasktest"
)

const (
	maxSeries = 120
	// criticalDepth is the limit of all depthRules.
	criticalDepth = 45
	// settling is how long a change takes to pass a scrape, a recording rule, a rule and a failover.
	settling = 30 * time.Second
)

// depthRules has each form of rule. All are critical if n1 has more than criticalDepth series.
var depthRules = map[string]string{
	"compared": `"on":"n2","allow_empty":true,"promql":{"all_nodes":true,"query":"sum(depth) > 45"}`,
	"alerting": `"on":"n1","allow_empty":true,"promql":{"query":"sum(depth) > 45","labels":{"k":"v"}}`,
	"sum":      `"on":"n1","promql":{"query":"sum(depth)"},"thresholds":{"value":{"warning":20,"critical":45}}`,
	"keyed":    `"on":"n2","promql":{"all_nodes":true,"query":"count by (job) (depth)"},"thresholds":{"value":{"critical":45}}`,
	"range":    `"on":"n1","promql":{"query":"count(last_over_time(depth[7s]))"},"thresholds":{"value":{"critical":45}}`,
	"recorded": `"on":"n1","allow_empty":true,"promql":{"all_nodes":true,"query":"depth:sum"},"thresholds":{"value":{"critical":45}}`,
	"chained":  `"on":"n1","allow_empty":true,"promql":{"query":"promql_value{monitor=\"sum\"} > 45"}`,
}

// capacity is a cluster whose exporters have more series than it may store.
type capacity struct {
	*tasktest.Sim
	serve func(futago.FacilityID, string)
	// depth is the number of series of n1. It was earlier until changedAt.
	depth, earlier int
	changedAt      time.Time
}

func (c *capacity) export(node futago.FacilityID, metric string, count int) {
	c.Note("%s has %d series", node, count)
	var page strings.Builder
	for i := range count {
		fmt.Fprintf(&page, "%s{id=\"%d\"} 1\n", metric, i)
	}
	c.serve(node, page.String())
}

func (c *capacity) setDepth(depth int) {
	c.earlier, c.depth, c.changedAt = c.depth, depth, time.Now()
	c.export("n1", "depth", depth)
}

// truths returns what the full data may show now.
func (c *capacity) truths() []int {
	if time.Since(c.changedAt) < settling {
		return []int{c.earlier, c.depth}
	}
	return []int{c.depth}
}

func (c *capacity) values(query string) (values []int) {
	r := c.Leader().Replica
	list, err := timeseries.Source{DB: r.Metrics, Nodes: r.Machine.Index()}.Instant(c.Context(), query, c.Now())
	c.Must(err)
	for _, e := range list {
		values = append(values, int(e.Value))
	}
	return values
}

// watch fails if a rule contradicts the full data within a period, or the series exceed their limit at its end.
func (c *capacity) watch(period time.Duration) {
	for end := time.Now().Add(period); time.Now().Before(end); time.Sleep(4 * time.Second) {
		truths := c.truths()
		for _, v := range c.values(`last_over_time(depth:sum[6s]) or last_over_time(promql_value{monitor=~"sum|keyed|recorded"}[6s])`) {
			if !slices.Contains(truths, v) {
				c.Fatalf("%d was stored, and the truth is one of %v", v, truths)
			}
		}
		page, err := c.Leader().Monitors.Status(c.Context(), monitoring.Query{Limit: 100})
		c.Must(err)
		for _, st := range page.Statuses {
			better := st.Worst() == alert.OK || st.Worst() == alert.Warning
			if depthRules[st.Monitor] != "" && better && slices.Min(truths) > criticalDepth {
				c.Fatalf("the truth is one of %v, and the status is %+v", truths, st)
			}
		}
	}
	census, err := c.Leader().Samples.Census(c.Context())
	c.Must(err)
	var counted int64
	for _, source := range census.Sources {
		counted += source.Amount
	}
	live := c.values(`count(last_over_time({__name__=~".+"}[10s]))`)[0]
	if counted > maxSeries || live > maxSeries {
		c.Fatalf("%d series count, and %d are live", counted, live)
	}
}

// critical returns the IDs of the rules' critical alerts.
func (c *capacity) critical() (ids []uint64) {
	for _, a := range c.Alerts(alert.Query{}) {
		if depthRules[a.Name] != "" && a.Priority == alert.Critical {
			ids = append(ids, a.ID)
		}
	}
	slices.Sort(ids)
	return ids
}

func TestSimSeriesLimitHoldsAndMisleadsNoRule(t *testing.T) {
	tasktest.Seeds(t, 2, func(s *tasktest.Sim) {
		c := &capacity{Sim: s, serve: exporters(s)}
		c.setDepth(60)
		c.export("n2", "other", 1)
		c.export("n3", "other", 1)
		s.AddNodes("n1", "n2", "n3")
		s.Set(retention.Policies, `{"name":"default","metrics":{"max_series":%d}}`, maxSeries)
		for _, node := range []string{"n1", "n2", "n3"} {
			s.Set(monitoring.Monitors, `{"name":"of-%s","on":%q,"every":"5s","scrape":{"url":"http://%[1]s/"}}`, node, node)
		}
		s.Set(monitoring.Monitors, `{"name":"record","on":"n3","every":"5s","promql":{"all_nodes":true,"query":"sum(depth)","record":"depth:sum"}}`)
		for name, fields := range depthRules {
			s.Set(monitoring.Monitors, `{"name":%q,"every":"5s",%s}`, name, fields)
		}
		c.watch(settling)
		open := c.critical()
		if len(open) != len(depthRules) {
			s.Fatalf("not all rules are critical: %+v", s.Alerts(alert.Query{}))
		}

		for step := range 6 {
			// For the first half, the full data stays critical.
			least := criticalDepth + 1
			if step >= 3 {
				least = 1
			}
			c.setDepth(least + s.Rand.IntN(60))
			c.export("n2", "other", 1+s.Rand.IntN(150))
			c.export("n3", "other", 1+s.Rand.IntN(150))
			time.Sleep(time.Duration(s.Rand.IntN(8000)) * time.Millisecond)
			switch s.Rand.IntN(3) {
			case 0:
				s.Transfer()
			case 1:
				s.Restart(s.Leader().Env.Member)
			}
			c.watch(settling + 10*time.Second)
			if step < 3 && !slices.Equal(c.critical(), open) {
				s.Fatalf("a critical alert has ended: %+v", s.Alerts(alert.Query{Resolved: true}))
			}
		}

		s.Note("the limit is raised")
		s.Set(retention.Policies, `{"name":"default"}`)
		c.setDepth(10)
		c.export("n2", "other", 1)
		c.export("n3", "other", 1)
		time.Sleep(settling)
		// Each rule of the longest chain looks back 5 minutes.
		s.StepClock(tasktest.A, 16*time.Minute)
		s.StepClock(tasktest.B, 16*time.Minute)
		time.Sleep(gap.Wait + 10*time.Second) // the step counts as a pause
		expectAlertsOf(s)
		if got := c.values("depth:sum"); !slices.Equal(got, []int{10}) {
			s.Errorf("the recording rule has stored %v", got)
		}
	})
}

func TestSimLossLastsAsLongAsTheRangeOfAQuery(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		c := &capacity{Sim: s, serve: exporters(s)}
		skip := func(d time.Duration) {
			s.StepClock(tasktest.A, d)
			s.StepClock(tasktest.B, d)
			time.Sleep(settling)
		}
		c.setDepth(2 * maxSeries)
		s.AddNodes("n1")
		s.Set(retention.Policies, `{"name":"default","metrics":{"max_series":%d}}`, maxSeries)
		s.Set(monitoring.Monitors, scrapeLinux)
		awaitAlerts(s, false, "m")
		for name, query := range map[string]string{"now": "max(depth)", "hour": "max(max_over_time(depth[1h]))"} {
			s.Set(monitoring.Monitors, `{"name":%q,"on":"n1","every":"5s","promql":{"query":%q},"thresholds":{"value":{"critical":2}}}`, name, query)
		}
		s.Set(retention.Policies, `{"name":"default"}`)
		time.Sleep(settling)
		expectAlertsOf(s, "hour", "now")
		skip(10 * time.Minute)
		s.Transfer()
		time.Sleep(gap.Wait + 10*time.Second)
		expectAlertsOf(s, "hour")
		skip(time.Hour)
		time.Sleep(gap.Wait + 10*time.Second - settling) // the step counts as a pause
		expectAlertsOf(s)
	})
}
