package console

import (
	"context"
	"net/url"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
)

// exporterSteps is at how many times the query of an exporter's chart is evaluated.
const exporterSteps = 240

// exporterCharts returns the main series of a node's exporters, as far as the parameters select them.
func (g *graphs) exporterCharts(ctx context.Context, source timeseries.Source, node futago.FacilityID, v url.Values) (charts []*chart, _ error) {
	from, to := time.Unix(g.From, 0), time.Unix(g.To, 0)
	list, err := source.ExporterCharts(ctx, node, from)
	if err != nil {
		return nil, err
	}
	step := max(to.Sub(from)/exporterSteps, time.Second).Truncate(time.Second)
	for _, e := range list {
		otherMonitor := v.Get("monitor") != "" && v.Get("monitor") != e.Source
		if otherMonitor || v.Get("key") != "" || (v.Has("metric") && !slices.Contains(v["metric"], e.Metric)) || len(charts) == maxCharts {
			continue
		}
		lines, err := source.Draw(ctx, e, node, to.Add(-to.Sub(from).Truncate(step)), to, step)
		if err != nil {
			return nil, err
		}
		ch := &chart{Monitor: e.Source, Metric: e.Metric, Label: e.Title, Every: step.Seconds()}
		g.Omitted += max(len(lines)-maxLines, 0)
		for _, line := range lines[:min(len(lines), maxLines)] {
			l := &graphLine{Key: line.Key, Points: [][4]float64{}}
			for _, p := range line.Points {
				l.Points = append(l.Points, [4]float64{float64(p.T / 1000), p.V, p.V, p.V})
			}
			ch.Lines = append(ch.Lines, l)
		}
		if len(ch.Lines) > 0 {
			charts = append(charts, ch)
		}
	}
	return charts, nil
}
