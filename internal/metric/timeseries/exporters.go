package timeseries

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/replica/samples"
)

// ExporterChart is one graph of what exporters report about a node.
type ExporterChart struct {
	// Source is the monitor or sender.
	Source string
	// Title is in English. Metric ends in its unit, as the metrics of checks do.
	Title, Metric string

	query string // WINDOW stands for the range of a rate
}

// mainCharts are those of known exporters, by a metric that shows their presence. Of those with one title, the first applies.
var mainCharts = []struct {
	needs string
	ExporterChart
}{
	{"node_cpu_seconds_total", ExporterChart{Title: "CPU", Metric: "used_percent", query: `100 - 100 * avg by (instance) (rate(node_cpu_seconds_total{mode="idle"}[WINDOW]))`}},
	{"node_memory_MemAvailable_bytes", ExporterChart{Title: "Memory", Metric: "used_percent", query: `100 - 100 * node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes`}},
	{"node_filesystem_avail_bytes", ExporterChart{Title: "Free", Metric: "free_bytes", query: `max by (mountpoint) (node_filesystem_avail_bytes{fstype!~"tmpfs|ramfs|squashfs"})`}},
	{"node_network_receive_bytes_total", ExporterChart{Title: "Inbound", Metric: "in_bps", query: `8 * rate(node_network_receive_bytes_total{device!="lo"}[WINDOW])`}},
	{"node_network_transmit_bytes_total", ExporterChart{Title: "Outbound", Metric: "out_bps", query: `8 * rate(node_network_transmit_bytes_total{device!="lo"}[WINDOW])`}},
	{"windows_cpu_time_total", ExporterChart{Title: "CPU", Metric: "used_percent", query: `100 - 100 * avg by (instance) (rate(windows_cpu_time_total{mode="idle"}[WINDOW]))`}},
	{"windows_memory_physical_total_bytes", ExporterChart{Title: "Memory", Metric: "used_percent", query: `100 - 100 * windows_memory_physical_free_bytes / windows_memory_physical_total_bytes`}},
	// Before version 0.29 of the Windows exporter.
	{"windows_os_visible_memory_bytes", ExporterChart{Title: "Memory", Metric: "used_percent", query: `100 - 100 * windows_os_physical_memory_free_bytes / windows_os_visible_memory_bytes`}},
	{"windows_logical_disk_free_bytes", ExporterChart{Title: "Free", Metric: "free_bytes", query: `max by (volume) (windows_logical_disk_free_bytes{volume!~"HarddiskVolume.*"})`}},
	{"windows_net_bytes_received_total", ExporterChart{Title: "Inbound", Metric: "in_bps", query: `8 * rate(windows_net_bytes_received_total[WINDOW])`}},
	{"windows_net_bytes_sent_total", ExporterChart{Title: "Outbound", Metric: "out_bps", query: `8 * rate(windows_net_bytes_sent_total[WINDOW])`}},
}

// Of an unknown exporter, the first otherCharts metrics with at most otherLines series are drawn.
const (
	otherCharts = 4
	otherLines  = 12
)

// ExporterCharts returns the main graphs of the labelled series that a node has had since about a time.
func (s Source) ExporterCharts(ctx context.Context, node futago.FacilityID, since time.Time) (charts []ExporterChart, _ error) {
	if !s.sees(node) {
		return nil, nil
	}
	counts := map[string]map[string]int{} // by source and metric
	err := s.DB.Series(ctx, samples.Filter{Node: node, Since: since.UnixMilli()/Day - 1}, func(series samples.Series) error {
		source := cmp.Or(series.Monitor, "scrape")
		if !series.Labelled() || !drawable(series.Name) || len(counts[source]) >= maxQuerySeries {
			return nil
		}
		if counts[source] == nil {
			counts[source] = map[string]int{}
		}
		counts[source][series.Name]++
		return nil
	})
	for _, source := range slices.Sorted(maps.Keys(counts)) {
		charts = append(charts, chartsOf(source, counts[source])...)
	}
	return charts, err
}

// drawable leaves out what describes the exporter itself, and what is no line.
func drawable(name string) bool {
	has := func(f func(s, part string) bool, parts string) bool {
		return slices.ContainsFunc(strings.Fields(parts), func(part string) bool { return f(name, part) })
	}
	return name != "up" && len(name) < 256 && exposition.PlainName(name) &&
		!has(strings.HasPrefix, "go_ process_ promhttp_ python_ scrape_") && !has(strings.HasSuffix, "_bucket _created _info _sum")
}

func chartsOf(source string, counts map[string]int) (charts []ExporterChart) {
	for _, main := range mainCharts {
		drawn := slices.ContainsFunc(charts, func(c ExporterChart) bool { return c.Title == main.Title })
		if counts[main.needs] > 0 && !drawn {
			main.Source = source
			charts = append(charts, main.ExporterChart)
		}
	}
	if len(charts) > 0 {
		return charts
	}
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		if counts[name] > otherLines || len(charts) == otherCharts {
			continue
		}
		c := ExporterChart{Source: source, Title: name, Metric: name, query: fmt.Sprintf("{__name__=%q}", name)}
		if strings.HasSuffix(name, "_total") || strings.HasSuffix(name, "_count") {
			c.Title, c.Metric, c.query = "rate("+name+")", name+"_per_second", "rate("+c.query+"[WINDOW])"
		}
		charts = append(charts, c)
	}
	return charts
}

// Line is one series of a chart. Key has the values of the labels in which the lines differ.
type Line struct {
	Key    string
	Points []Point
}

// Draw evaluates a chart of a node at each step.
func (s Source) Draw(ctx context.Context, c ExporterChart, node futago.FacilityID, from, to time.Time, step time.Duration) (lines []Line, err error) {
	s.Only = node
	query := strings.ReplaceAll(c.query, "[WINDOW]", fmt.Sprintf("[%ds]", int(max(step, 5*time.Minute).Seconds())))
	err = s.evaluate(ctx, clientPool(), query, from, to, step, func(r *promql.Result, _ *offer) {
		matrix, _ := r.Value.(promql.Matrix)
		for _, series := range matrix {
			line := Line{Key: differences(series.Metric, matrix)}
			for _, p := range series.Floats {
				if !math.IsNaN(p.F) && !math.IsInf(p.F, 0) {
					line.Points = append(line.Points, Point{p.T, p.F})
				}
			}
			lines = append(lines, line)
		}
	})
	return lines, err
}

func differences(set labels.Labels, all promql.Matrix) string {
	var values []string
	set.Range(func(l labels.Label) {
		if slices.ContainsFunc(all, func(other promql.Series) bool { return other.Metric.Get(l.Name) != l.Value }) {
			values = append(values, fmt.Sprintf("%.60s", l.Value))
		}
	})
	return strings.Join(values, " ")
}
