package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"time"

	"github.com/prometheus/common/model"

	"github.com/futago/futago/integration/report"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

const (
	exporterCount  = 1000
	scrapeInterval = 30 * time.Second
	// exporterMemory is the target for the leader's host.
	exporterMemory = 1_000_000_000
)

// exportersResult is the cost of scraping a million series with the default retention policy.
type exportersResult struct {
	// Created is the time until every exporter's first scrape is stored.
	Created float64 `json:"created_seconds"`
	Seconds float64 `json:"seconds"`
	Stored  float64 `json:"stored"`
	Dropped float64 `json:"dropped"`
	// Missed counts the scrapes that failed, or were skipped or not stored.
	Missed float64 `json:"missed_scrapes"`
	Cores  float64 `json:"cores"`
	Memory memory  `json:"memory_peak"`
	Query  float64 `json:"query_ms"`
	Load   float64 `json:"load_after"`
}

// exporterPage has names and labels as long as the node exporter's. Six series in ten are constant.
func exporterPage() http.HandlerFunc {
	var names [nodeSeries]string
	for i := range names {
		names[i] = fmt.Sprintf("node_subsystem_%03d_events_total{device=\"device%d\",mode=\"mode%d\"} ", i/4, i%2, i%4)
	}
	start := time.Now()
	return func(w http.ResponseWriter, _ *http.Request) {
		page, age := make([]byte, 0, 96*nodeSeries), time.Since(start).Milliseconds()
		for i, name := range names {
			v := int64(i)
			if i%10 == 0 {
				v = 4096 * (250_000 + rand.Int64N(5000))
			} else if i%10 < 4 {
				v = age * int64(i) / 100
			}
			page = append(strconv.AppendInt(append(page, name...), v, 10), '\n')
		}
		_, _ = w.Write(page) // a failed scrape counts as missed
	}
}

func suiteExporters(ctx context.Context, o *options) error {
	exporter := httptest.NewServer(exporterPage())
	defer exporter.Close()
	r := exportersResult{Seconds: o.seconds}
	if r.Seconds == 0 {
		r.Seconds = 180
	}
	var failed error
	err := withLeader(ctx, o, func(c *testCluster, api *client.Client) { failed = r.measure(ctx, c, api, exporter.URL) })
	if err := errors.Join(err, failed); err != nil {
		return fmt.Errorf("%+v: %w", r, err)
	}
	err = save(ctx, o, "exporters", r)
	if r.Dropped+r.Missed > 0 || r.Memory.Anonymous > exporterMemory {
		return fmt.Errorf("a target is missed: %+v", r)
	}
	return err
}

func scalarOf(ctx context.Context, api *client.Client, query string) (float64, error) {
	var answer struct {
		Data struct{ Result model.Vector }
	}
	err := api.Get(ctx, "/prometheus/api/v1/query", url.Values{"query": {query}}, &answer)
	if err != nil || len(answer.Data.Result) == 0 {
		return 0, err
	}
	return float64(answer.Data.Result[0].Value), nil
}

func (r *exportersResult) measure(ctx context.Context, c *testCluster, api *client.Client, exporter string) error {
	leader := c.nodes[0] // a created the cluster
	first, err := api.Status(ctx)
	if err := errors.Join(err, c.importNodes(ctx, exporterCount)); err != nil {
		return err
	}
	monitor := fmt.Appendf(nil, `{name: m, on: %s, every: %s, scrape: {url: %q, instance: "{{node.id}}:9100"}}`, futago.ScopeAll, scrapeInterval, exporter)
	if err := eventually(ctx, time.Minute, func() error { return c.load(ctx, "monitor.yaml", monitor, "monitor", "set") }); err != nil { // needs cluster version 3
		return err
	}
	start := time.Now()
	if err := eventually(ctx, 5*time.Minute, func() error {
		n, err := scalarOf(ctx, api, "count(up == 1)")
		r.Created = time.Since(start).Seconds()
		if n < exporterCount {
			return errors.Join(fmt.Errorf("%.0f exporters are stored", n), err, sleep(ctx, 2*time.Second))
		}
		return nil
	}); err != nil {
		return err
	}
	cpu := func() time.Duration {
		return treeCPU(leader.proc.cmd.Process.Pid) + treeCPU(c.nodes[1].proc.cmd.Process.Pid)
	}
	used := -cpu()
	var counts sampleCounts
	if err := errors.Join(sleep(ctx, time.Duration(r.Seconds)*time.Second), counts.read(ctx, api)); err != nil {
		return err
	}
	r.Cores, r.Stored, r.Dropped = (used+cpu()).Seconds()/r.Seconds, counts.stored, counts.dropped
	if now, err := api.Status(ctx); err != nil || now.Term != first.Term {
		return errors.Join(fmt.Errorf("the load caused a failover: %v", now.LastSwitch), err)
	}
	// Scrapes are regular from the second one, which comes within 1.25 intervals.
	rounds := float64((time.Since(start) - 3*scrapeInterval/2) / scrapeInterval)
	succeeded, err := scalarOf(ctx, api, fmt.Sprintf("sum(sum_over_time(up[%.0fs] offset 5s))", rounds*scrapeInterval.Seconds()))
	if err != nil {
		return err
	}
	r.Missed, r.Memory, r.Load = rounds*exporterCount-succeeded, leader.proc.takePeak(), report.LoadAverage()
	r.Query, err = medianTime(15, func() error {
		n, err := scalarOf(ctx, api, `count(rate(node_subsystem_007_events_total{instance="x000007:9100"}[5m]))`)
		if err == nil && n != 4 {
			err = fmt.Errorf("one metric of one exporter has %v series instead of 4", n)
		}
		return err
	})
	return err
}

func renderExporters(b *bytes.Buffer, o *options) error {
	s, err := report.Read[exportersResult](o.out, "exporters")
	if err != nil || s == nil {
		return err
	}
	r := s.Results
	b.WriteString(s.Heading("A thousand exporters"))
	b.WriteString("| series created in | measured for | samples stored / dropped, including that creation | missed scrapes | CPU cores, both hosts | peak own memory of the leader's host | PromQL over one metric of one exporter | load after |\n|---|---|---|---|---|---|---|---|\n")
	fmt.Fprintf(b, "| %.0f s | %.0f s | %.0f / %.0f | %.0f | %.2f | %s MiB | %.0f ms | %.1f |\n\n", r.Created, r.Seconds, r.Stored, r.Dropped, r.Missed, r.Cores, mib(r.Memory.Anonymous), r.Query, r.Load)
	return nil
}
