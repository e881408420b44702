package main

import (
	"cmp"
	"fmt"
	"net/http"
	"strconv"
	"text/tabwriter"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
)

type seriesCmd struct {
	Top    seriesTopCmd    `cmd:"" default:"1" help:"Show which monitors, senders and labels have the most series."`
	Delete seriesDeleteCmd `cmd:"" help:"Delete series with their samples."`
}

type seriesTopCmd struct{}

// Run prints the largest metrics of the largest sources.
func (*seriesTopCmd) Run(e *env) error {
	e.timeout = queryTimeout
	return call(e, func(cl *client.Client, out *timeseries.Usage) error {
		return cl.Get(e.ctx, timeseries.UsagePath, nil, out)
	}, func(t *tabwriter.Writer, u timeseries.Usage) {
		row(t, "SOURCE", "SERIES", "METRIC", "SERIES", "LABEL", "VALUES")
		for i, m := range u.Metrics {
			source, total, values := printable(cmp.Or(m.Source, "-")), strconv.Itoa(m.SourceSeries), "-"
			if i > 0 && u.Metrics[i-1].Source == m.Source {
				source, total = "", ""
			}
			if m.Values > 0 {
				values = strconv.Itoa(m.Values)
			}
			row(t, source, total, printable(m.Metric), strconv.Itoa(m.Series), printable(cmp.Or(m.Label, "-")), values)
		}
		summary := "%d series count against max_series."
		if u.Ended {
			summary = "%d series are stored, including those that have ended."
		}
		row(t, fmt.Sprintf(summary, u.Series))
	})
}

type seriesDeleteCmd struct {
	Selector string `arg:"" optional:"" help:"A PromQL selector."`
	Source   string `help:"Only the series of this monitor or sender, as futago series top names it."`
	DryRun   bool   `help:"Only count them."`
	Yes      bool   `help:"Confirm the deletion, which cannot be undone."`
}

// Help gives examples.
func (*seriesDeleteCmd) Help() string {
	return examples(`futago series delete 'requests_total{job="shop"}' --dry-run`, "futago series delete --source old-exporter --yes")
}

// Run prints how many series were deleted.
func (c *seriesDeleteCmd) Run(e *env) error {
	if !c.Yes && !c.DryRun {
		return futago.Errorf(futago.CodeInvalid, "nothing was deleted").WithAction("add --dry-run to count the series, or --yes to delete them")
	}
	e.timeout = queryTimeout
	return call(e, func(cl *client.Client, out *timeseries.Deleted) error {
		return cl.Do(e.ctx, http.MethodPost, timeseries.DeletePath, newKey(), timeseries.Deletion{Match: c.Selector, Source: c.Source, DryRun: c.DryRun}, out)
	}, func(t *tabwriter.Writer, d timeseries.Deleted) {
		verb := "Deleted"
		if c.DryRun {
			verb = "Would delete"
		}
		row(t, fmt.Sprintf("%s %d series.", verb, d.Series))
	})
}
