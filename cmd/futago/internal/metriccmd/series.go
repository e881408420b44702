package metriccmd

import (
	"cmp"
	"fmt"
	"net/http"
	"strconv"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/text/aligned"
)

type SeriesCmd struct {
	Top    seriesTopCmd    `cmd:"" default:"1" help:"Show which monitors, senders and labels have the most series."`
	Delete seriesDeleteCmd `cmd:"" help:"Delete series with their samples."`
}

type seriesTopCmd struct{}

// Run prints the largest metrics of the largest sources.
func (*seriesTopCmd) Run(e *cli.Env) error {
	e.Timeout = queryTimeout
	return cli.Call(e, func(cl *client.Client, out *timeseries.Usage) error {
		return cl.Get(e.Ctx, timeseries.UsagePath, nil, out)
	}, func(t *aligned.Writer, u timeseries.Usage) {
		cli.Row(t, "SOURCE", "SERIES", "METRIC", "SERIES", "LABEL", "VALUES")
		for i, m := range u.Metrics {
			source, total, values := cli.Printable(cmp.Or(m.Source, "-")), strconv.Itoa(m.SourceSeries), "-"
			if i > 0 && u.Metrics[i-1].Source == m.Source {
				source, total = "", ""
			}
			if m.Values > 0 {
				values = strconv.Itoa(m.Values)
			}
			cli.Row(t, source, total, cli.Printable(m.Metric), strconv.Itoa(m.Series), cli.Printable(cmp.Or(m.Label, "-")), values)
		}
		summary := "%d series count against max_series."
		if u.Ended {
			summary = "%d series are stored, including those that have ended."
		}
		cli.Row(t, fmt.Sprintf(summary, u.Series))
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
	return cli.Examples(`futago series delete 'requests_total{job="shop"}' --dry-run`, "futago series delete --source old-exporter --yes")
}

// Run prints how many series were deleted.
func (c *seriesDeleteCmd) Run(e *cli.Env) error {
	if !c.Yes && !c.DryRun {
		return futago.Errorf(futago.CodeInvalid, "nothing was deleted").WithAction("add --dry-run to count the series, or --yes to delete them")
	}
	e.Timeout = queryTimeout
	return cli.Call(e, func(cl *client.Client, out *timeseries.Deleted) error {
		return cl.Do(e.Ctx, http.MethodPost, timeseries.DeletePath, cli.NewKey(), timeseries.Deletion{Match: c.Selector, Source: c.Source, DryRun: c.DryRun}, out)
	}, func(t *aligned.Writer, d timeseries.Deleted) {
		verb := "Deleted"
		if c.DryRun {
			verb = "Would delete"
		}
		cli.Row(t, fmt.Sprintf("%s %d series.", verb, d.Series))
	})
}
