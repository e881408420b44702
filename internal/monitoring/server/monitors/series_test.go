package monitors_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task/tasktest"
)

// exporters answers the scrapes of each node with a page, or fails them if it has none.
func exporters(s *tasktest.Sim) (serve func(node futago.FacilityID, page string)) {
	var mu sync.Mutex
	pages := map[futago.FacilityID]string{}
	s.OnCheck(func(_ context.Context, _ *monitoring.Check, n *futago.Node) monitoring.Result {
		mu.Lock()
		defer mu.Unlock()
		var p exposition.Packer
		if err := exposition.Parse(pages[n.ID], "", p.Add); err != nil || p.Count == 0 {
			return monitoring.Result{{Outcome: monitoring.Failed, Message: "down", Samples: &monitoring.Samples{}}}
		}
		return monitoring.Result{{Samples: &monitoring.Samples{Series: p.Packed, Scraped: p.Count, Kept: p.Count}}}
	})
	return func(node futago.FacilityID, page string) {
		mu.Lock()
		defer mu.Unlock()
		pages[node] = page
	}
}

// expectSeries waits for two scrapes, which is far less than the 5 minutes after which a series ends anyway.
func expectSeries(s *tasktest.Sim, query string, want ...string) {
	s.Helper()
	time.Sleep(12 * time.Second)
	source, err := s.Services().Monitors.MetricHistory(s.Context())
	s.Must(err)
	list, err := source.Instant(s.Context(), query, time.Now())
	var got []string
	for _, e := range list {
		got = append(got, fmt.Sprint(e.Labels, " ", e.Value))
	}
	slices.Sort(got)
	if err != nil || !slices.Equal(got, want) {
		s.Errorf("%s: got %q (%v), want %q", query, got, err, want)
	}
}

const scrapeLinux = `{"name":"m","on":"linux","every":"5s","scrape":{"url":"http://{{node.id}}:9100/metrics"}}`

func TestSimScrape(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		serve := exporters(s)
		serve("n1", "a{x=\"1\",job=\"own\"} 1\nb{scope=\"global\",monitor=\"e\"} 2\n")
		s.AddNodes("n1")
		s.Set(monitoring.Monitors, scrapeLinux)
		expectSeries(s, `a{scope="linux",x="1"}`, "exported_job=own,instance=n1:9100,job=m,node=n1,x=1 1")
		expectSeries(s, `sum(b{scope="global",monitor="e"}) + sum(up) + sum(scrape_samples_scraped) + sum(sum_over_time(scrape_series_added[1h]))`, " 7")

		serve("n1", "a 3\n")
		expectSeries(s, `sum({__name__=~"a|b"})`, " 3")
		serve("n1", "")
		expectSeries(s, `a or up`, "instance=n1:9100,job=m,node=n1 0")
		awaitAlerts(s, false, "m")

		serve("n1", "a 4\na 5\n")
		expectSeries(s, `sum(a)`, " 4")
		if a := awaitAlerts(s, false, "m")[0]; a.Priority != alert.Warning || !strings.Contains(a.Message, "occurs twice") {
			s.Errorf("a duplicate: %+v", a)
		}
		serve("n1", "a 6\n")
		awaitAlerts(s, false)
		s.Set(retention.Policies, `{"name":"default","metrics":{"max_series":1}}`)
		serve("n1", "a 7\nc 1\nd 1\n")
		if a := awaitAlerts(s, false, "m")[0]; !strings.HasPrefix(a.Message, "2 samples were dropped") {
			s.Errorf("over the limit: %+v", a)
		}
		s.RemoveNode("n1")
		expectSeries(s, `a or up`)
	})
}

func TestSimSeriesDroppedInFailover(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		serve := exporters(s)
		serve("n1", "a 1\nb 2\n")
		s.AddNodes("n1")
		s.Set(monitoring.Monitors, scrapeLinux)
		expectSeries(s, `sum({__name__=~"a|b"})`, " 3")
		serve("n1", "a 1\n")
		s.Restart(tasktest.A)
		expectSeries(s, `sum({__name__=~"a|b"})`, " 1")
	})
}

func TestSimRules(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		serve := exporters(s)
		serve("n1", "load 9\n")
		serve("n2", "load 1\n")
		s.AddNodes("n1", "n2")
		s.Set(monitoring.Monitors, scrapeLinux)
		s.Set(monitoring.Monitors, `{"name":"sum","on":"n2","every":"5s","allow_empty":true,"promql":{"all_nodes":true,"record":"i:load","labels":{"k":"v"},"query":"sum by (instance) (load > 5)"}}`)
		s.Set(monitoring.Monitors, `{"name":"High","on":"n2","every":"5s","allow_empty":true,"promql":{"all_nodes":true,"query":"i:load","for":"1m",`+
			`"labels":{"severity":"warning"},"annotations":{"summary":"{{ $labels.instance }} has {{ $value }}"}}}`)
		time.Sleep(40 * time.Second)
		expectSeries(s, `i:load`, "instance=n1:9100,k=v,node=n1 9")
		if list := s.Alerts(alert.Query{}); slices.ContainsFunc(list, func(a alert.Alert) bool { return a.Name == "High" }) {
			s.Errorf("it fired before a minute had passed: %+v", list)
		}
		time.Sleep(25 * time.Second)
		first := awaitAlerts(s, false, "High")[0]
		if first.Node != "n1" || first.Priority != alert.Warning || first.Message != "n1:9100 has 9" || first.Key != "node=n1,severity=warning,instance=n1:9100,k=v" {
			s.Errorf("got %+v", first)
		}

		s.Restart(tasktest.A)
		time.Sleep(90 * time.Second)
		if a := awaitAlerts(s, false, "High")[0]; a.ID != first.ID || a.Count != 1 {
			s.Errorf("the failover changed the alert: %+v", a)
		}
		serve("n1", "load 2\n")
		expectSeries(s, `i:load`)
		if a := awaitAlerts(s, true, "High")[0]; a.Priority != alert.OK {
			s.Errorf("it did not resolve: %+v", a)
		}
	})
}

func TestSimRules_NoRecoveryByFailoverOrEdit(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		const rule = `{"name":"High","on":"n1","every":"5s","allow_empty":true,"promql":{"query":"load > 5","keep_firing_for":"2m","labels":{"team":%q}}}`
		serve := exporters(s)
		serve("n1", "load 9\n")
		s.AddNodes("n1")
		s.Set(monitoring.Monitors, scrapeLinux)
		s.Set(monitoring.Monitors, rule, "a")
		awaitAlerts(s, false, "High")
		s.Set(monitoring.Monitors, rule, "b")
		if a := awaitAlerts(s, true, "High")[0]; a.Priority != alert.Removed {
			s.Errorf("a new label ended the alert as %s", a.Priority)
		}
		first := awaitAlerts(s, false, "High")[0]
		serve("n1", "load 2\n")
		time.Sleep(20 * time.Second)
		s.Restart(tasktest.A)
		time.Sleep(time.Minute)
		if a := awaitAlerts(s, false, "High")[0]; a.ID != first.ID {
			s.Errorf("the failover replaced the alert: %+v", a)
		}
		time.Sleep(time.Minute)
		awaitAlerts(s, false)
	})
}

func TestSimAbsentWaitsForFirstScrapes(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.OnCheck(func(context.Context, *monitoring.Check, *futago.Node) monitoring.Result {
			time.Sleep(3 * time.Second)
			return monitoring.Result{{Samples: &monitoring.Samples{}}}
		})
		s.Set(monitoring.Monitors, scrapeLinux)
		s.Set(monitoring.Monitors, `{"name":"sum","on":"linux","every":"5s","allow_empty":true,"promql":{"record":"i:up","query":"sum(up)"}}`)
		for name, metric := range map[string]string{"Scraped": "up", "Recorded": "i:up", "Missing": "none"} {
			s.Set(monitoring.Monitors, `{"name":%q,"on":"linux","every":"1s","allow_empty":true,"promql":{"query":"absent(%s)","labels":{"k":"v"}}}`, name, metric)
		}
		s.AddNodes("n1")
		time.Sleep(30 * time.Second)
		awaitAlerts(s, false, "Missing")
		awaitAlerts(s, true)
	})
}

// expectAlertsOf returns the open alerts of monitors, which must have these sorted names.
func expectAlertsOf(s *tasktest.Sim, want ...string) []alert.Alert {
	s.Helper()
	list := slices.DeleteFunc(s.Alerts(alert.Query{}), func(a alert.Alert) bool { return a.Source != alert.FromMonitor })
	var names []string
	for _, a := range list {
		names = append(names, a.Name)
	}
	slices.Sort(names)
	if !slices.Equal(names, want) {
		s.Errorf("the open alerts are %v, not %v", names, want)
	}
	return list
}

func TestSimOwnLabelNode(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		serve := exporters(s)
		serve("n1", `broker{node="rabbit@a"} 90
broker{node="rabbit@b"} 10
used 95
size 100
limit{kind="a"} 0.5
limit{kind="b"} 0.4`)
		s.AddNodes("n1", "rules")
		s.Set(monitoring.Monitors, `{"name":"m","on":"n1","every":"5s","scrape":{"url":"http://h/","instance":"shop-db"}}`)
		for name, fields := range map[string]string{
			"r":    `"record":"r","query":"used / on (instance) size"`,
			"l":    `"record":"l","query":"sum by (instance) (limit)"`,
			"old":  `"record":"old","query":"sum by (instance, node) (limit)"`,
			"Pool": `"query":"r > l and r > old","annotations":{"summary":"pool of {{ $labels.instance }}"}`,
			"Full": `"query":"broker > 80","annotations":{"summary":"{{ $labels.node }} and {{ $labels.exported_node }}"}`,
			"Sum":  `"query":"sum by (node) (broker) > 95","for":"1s"`,
		} {
			s.Set(monitoring.Monitors, `{"name":%q,"on":"rules","every":"5s","allow_empty":true,"promql":{"all_nodes":true,%s}}`, name, fields)
		}
		time.Sleep(30 * time.Second)
		for _, a := range expectAlertsOf(s, "Full", "Pool") {
			want := map[string]string{"Full": "rabbit@a and rabbit@a", "Pool": "pool of shop-db"}[a.Name]
			if a.Node != "n1" || a.Message != want || (a.Name == "Full" && a.Key != "node=n1,exported_node=rabbit@a,instance=shop-db,job=m") {
				s.Errorf("got %+v", a)
			}
			if a.Name == "Full" && a.Title() != "Full [node=rabbit@a,instance=shop-db,job=m] on n1" {
				s.Errorf("its title is %s", a.Title())
			}
		}
		expectSeries(s, `min(min_over_time(monitor_up{monitor="Full"}[1m]))`, " 1")
	})
}

func TestSimScrapeFollowsFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "targets.json")
	tasktest.Run(t, func(s *tasktest.Sim) {
		write := func(text string) {
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				s.Fatal(err)
			}
		}
		exporters(s)("n1", "a 1\n")
		s.AddNodes("n1", "n2")
		write(`[{"targets":["n2:1","x:1"],"labels":{"team":"ops"}}]`)
		s.Set(monitoring.Monitors, `{"name":"m","on":"n1","every":"5s","allow_empty":true,"scrape":{"targets":{"files":[%q]}}}`, file)
		expectSeries(s, "a", "instance=n2:1,job=m,node=n2,team=ops 1", "instance=x:1,job=m,team=ops 1")

		write(`[{"targets":["x:1"`)
		expectSeries(s, "count(a)", " 2")
		if a := awaitAlerts(s, false, "m")[0]; a.Key != file || !a.NoData {
			s.Errorf("a broken file: %+v", a)
		}
		write(`[{"targets":["x:1"],"labels":{"team":"ops"}}]`)
		s.AddNodes("x")
		expectSeries(s, "up", "instance=x:1,job=m,node=x,team=ops 1")
		write(`[]`)
		expectSeries(s, "a or up")
		awaitAlerts(s, false)
	})
}

func TestSimUnreadableTargetsKeepTheirAlerts(t *testing.T) {
	file := filepath.Join(t.TempDir(), "targets.json")
	tasktest.Run(t, func(s *tasktest.Sim) {
		write := func(text string) { s.Must(os.WriteFile(file, []byte(text), 0o600)) }
		exporters(s) // all are down
		s.AddNodes("n1")
		write(`[{"targets":["x:1"]}]`)
		s.Set(monitoring.Monitors, `{"name":"m","on":"n1","every":"5s","allow_empty":true,"scrape":{"targets":{"files":[%q]}}}`, file)
		down := awaitAlerts(s, false, "m")[0]
		write(`[{`)
		s.Transfer()
		time.Sleep(2 * time.Minute)
		open := awaitAlerts(s, false, "m", "m")
		if !slices.ContainsFunc(open, func(a alert.Alert) bool { return a.ID == down.ID && a.Priority == alert.Critical }) {
			s.Errorf("got %+v, want alert %d among them", open, down.ID)
		}
		write(`[]`)
		awaitAlerts(s, false)
	})
}

func TestSimFloodOfSeries(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		serve := exporters(s)
		var page strings.Builder
		for i := range 200 {
			fmt.Fprintf(&page, "requests{id=\"%d\"} 1\n", i)
		}
		serve("n1", page.String())
		serve("n2", "free 0.01\n")
		s.AddNodes("n1", "n2")
		s.Set(retention.Policies, `{"name":"default","metrics":{"max_series":100}}`)
		s.Set(monitoring.Monitors, `{"name":"flood","on":"n1","every":"5s","scrape":{"url":"http://a/"}}`)
		awaitAlerts(s, false, "flood")
		s.Set(monitoring.Monitors, `{"name":"disk","on":"n2","every":"5s","scrape":{"url":"http://b/"}}`)
		s.Set(monitoring.Monitors, `{"name":"Low","on":"n2","every":"5s","allow_empty":true,"promql":{"query":"free < 0.1","for":"1s"}}`)
		s.Set(monitoring.Monitors, `{"name":"Many","on":"n1","every":"5s","allow_empty":true,"promql":{"query":"requests > 1","for":"1s"}}`)
		expectSeries(s, `count(up) + count(monitor_up{monitor="disk"})`, " 3")
		for _, a := range expectAlertsOf(s, "Low", "Many", "flood") {
			if a.NoData != (a.Name == "Many") {
				s.Errorf("got %+v", a)
			}
		}
		namesFlood := func(a alert.Alert) bool {
			return a.Name == "too-many-series" && strings.Contains(a.Message, "flood has the most")
		}
		if list := s.Alerts(alert.Query{}); !slices.ContainsFunc(list, namesFlood) {
			s.Errorf("no alert names the largest user: %+v", list)
		}
	})
}

// A rule whose samples are dropped is never ok: neither through a recording rule, nor on a new leader.
func TestSimDroppedSamplesAreNoData(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		var page strings.Builder
		for i := range 200 {
			fmt.Fprintf(&page, "requests{id=\"%d\"} 1\n", i)
		}
		exporters(s)("n1", page.String())
		s.AddNodes("n1")
		s.Set(retention.Policies, `{"name":"default","metrics":{"max_series":100}}`)
		s.Set(monitoring.Monitors, `{"name":"flood","on":"n1","every":"1m","scrape":{"url":"http://a/"}}`)
		awaitAlerts(s, false, "flood")
		s.Set(monitoring.Monitors, `{"name":"most","on":"n1","every":"5s","promql":{"all_nodes":true,"query":"max(requests)","record":"requests:max"}}`)
		s.Set(monitoring.Monitors, `{"name":"Recorded","on":"n1","every":"1s","allow_empty":true,"promql":{"all_nodes":true,"query":"requests:max > 1"}}`)
		s.Set(monitoring.Monitors, `{"name":"Direct","on":"n1","every":"1s","allow_empty":true,"promql":{"query":"requests > 1"}}`)
		time.Sleep(2 * time.Minute)
		before := expectAlertsOf(s, "Direct", "Recorded", "flood", "most")
		s.Transfer()
		time.Sleep(3 * time.Minute)
		if after := expectAlertsOf(s, "Direct", "Recorded", "flood", "most"); !slices.EqualFunc(before, after, func(a, b alert.Alert) bool { return a.ID == b.ID }) {
			s.Errorf("an alert was resolved meanwhile: %+v", s.Alerts(alert.Query{Resolved: true}))
		}
	})
}

func TestSimTargetRemovedInFailover(t *testing.T) {
	file := filepath.Join(t.TempDir(), "targets.json")
	tasktest.Run(t, func(s *tasktest.Sim) {
		exporters(s)("n1", "a 1\n")
		s.AddNodes("n1", "n2")
		s.Must(os.WriteFile(file, []byte(`[{"targets":["n2:1","x:1","y:1"]}]`), 0o600))
		s.Set(monitoring.Monitors, `{"name":"m","on":"n1","every":"5s","scrape":{"targets":{"files":[%q]}}}`, file)
		expectSeries(s, "count(a) + count(up)", " 6")
		s.Restart(tasktest.A)
		s.Must(os.WriteFile(file, []byte(`[{"targets":["y:1"]}]`), 0o600))
		expectSeries(s, "a or up", "instance=y:1,job=m 1")
	})
}
