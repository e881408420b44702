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
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/futago/futago/integration/report"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

const (
	// usualSeries is the size of a large site. The suite also measures ten times as many.
	usualSeries  = 100_000
	nodeSeries   = 1000
	sampleRate   = 50_000 // per second, at both sizes
	sampleWindow = 20 * time.Second
)

// seriesResult is the cost of a number of active series.
type seriesResult struct {
	Series int     `json:"series"`
	Stored float64 `json:"stored_per_second"`
	// DroppedAtStart counts the samples lost while the series were created.
	DroppedAtStart float64 `json:"dropped_at_start"`
	Dropped        float64 `json:"dropped"`
	CPU            float64 `json:"cpu_us_per_sample"`
	Memory         memory  `json:"memory_peak"`
	Query          float64 `json:"query_ms"`
}

func suiteSeries(ctx context.Context, o *options) error {
	exporter := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		var page []byte
		for i := range nodeSeries {
			page = fmt.Appendf(page, "usage{i=\"%d\"} 2%d.%d\n", i, rand.IntN(10), rand.IntN(100))
		}
		_, _ = w.Write(page) // a failed scrape lowers the stored rate
	}))
	defer exporter.Close()
	results := []seriesResult{{Series: usualSeries}, {Series: 10 * usualSeries}}
	for i := range results {
		var failed error
		err := withLeader(ctx, o, func(c *testCluster, api *client.Client) { failed = results[i].measure(ctx, c, api, exporter.URL) })
		if err := errors.Join(err, failed); err != nil {
			return fmt.Errorf("%d series: %w", results[i].Series, err)
		}
	}
	return save(ctx, o, "series", results)
}

func (r *seriesResult) measure(ctx context.Context, c *testCluster, api *client.Client, exporter string) error {
	leader := c.nodes[0] // a created the cluster
	first, err := api.Status(ctx)
	if err != nil {
		return err
	}
	every := time.Duration(r.Series/sampleRate) * time.Second
	policy := fmt.Appendf(nil, "{name: default, metrics: {max_series: %d}}", r.Series+r.Series/nodeSeries) // each node also has monitor_up
	monitor := fmt.Appendf(nil, "{name: m, on: %s, every: %s, prometheus: {metric: usage, url: %q}}", futago.ScopeAll, every, exporter)
	if err := errors.Join(
		c.importNodes(ctx, r.Series/nodeSeries),
		eventually(ctx, time.Minute, func() error { return c.load(ctx, "policy.yaml", policy, "retention", "set") }), // needs cluster version 2
		c.load(ctx, "monitor.yaml", monitor, "monitor", "set"),
	); err != nil {
		return err
	}
	var before sampleCounts
	if err := eventually(ctx, 5*time.Minute, func() error { // by then, the series exist and the backlog is written
		if err := errors.Join(sleep(ctx, time.Second), before.read(ctx, api)); err != nil || before.stored >= 5*float64(r.Series) {
			return err
		}
		return fmt.Errorf("only %.0f samples are stored", before.stored)
	}); err != nil {
		return err
	}
	cpu := func() time.Duration {
		return treeCPU(leader.proc.cmd.Process.Pid) + treeCPU(c.nodes[1].proc.cmd.Process.Pid)
	}
	var after sampleCounts
	used := -cpu()
	if err := errors.Join(sleep(ctx, sampleWindow), after.read(ctx, api)); err != nil {
		return err
	}
	used += cpu()
	stored := after.stored - before.stored
	r.Stored, r.CPU = stored/sampleWindow.Seconds(), float64(used.Microseconds())/max(stored, 1)
	r.DroppedAtStart, r.Dropped = before.dropped, after.dropped-before.dropped
	if now, err := api.Status(ctx); err != nil || now.Term != first.Term {
		return errors.Join(fmt.Errorf("the load caused a failover: %v", now.LastSwitch), err)
	}
	var answer struct {
		Data struct{ Result model.Vector }
	}
	r.Query, err = medianTime(15, func() error {
		return api.Get(ctx, "/prometheus/api/v1/query", url.Values{"query": {`count(prometheus_value{node="x000007"})`}}, &answer)
	})
	if got := answer.Data.Result; err == nil && (len(got) != 1 || got[0].Value != nodeSeries) {
		err = fmt.Errorf("one node has %v series instead of %d", got, nodeSeries)
	}
	r.Memory = leader.proc.takePeak()
	return err
}

// sampleCounts are the leader's counters.
type sampleCounts struct{ stored, dropped float64 }

func (c *sampleCounts) read(ctx context.Context, api *client.Client) error {
	body, err := api.Download(ctx, "/metrics", nil)
	if err != nil {
		return err
	}
	defer body.Close()
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(body)
	*c = sampleCounts{}
	for _, m := range families["futago_samples_total"].GetMetric() {
		if m.GetLabel()[0].GetValue() == "stored" {
			c.stored = m.GetCounter().GetValue()
		} else {
			c.dropped += m.GetCounter().GetValue()
		}
	}
	return err
}

func renderSeries(b *bytes.Buffer, o *options) error {
	s, err := report.Read[[]seriesResult](o.out, "series")
	if err != nil || s == nil {
		return err
	}
	b.WriteString(s.Heading("Ten times the series"))
	fmt.Fprintf(b, "| series | samples stored /s, of %d offered | dropped: while the series are created / afterwards | CPU per sample, both hosts | peak own memory of the leader's host | PromQL over one node's %d series |\n|---|---|---|---|---|---|\n", sampleRate, nodeSeries)
	for _, r := range s.Results {
		fmt.Fprintf(b, "| %d | %.0f | %.0f / %.0f | %.1f µs | %s MiB | %.0f ms |\n", r.Series, r.Stored, r.DroppedAtStart, r.Dropped, r.CPU, mib(r.Memory.Anonymous), r.Query)
	}
	b.WriteString("\n")
	return nil
}
