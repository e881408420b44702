package metriccmd

import (
	"cmp"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/human"
)

type ReportCmd struct {
	Availability availabilityReportCmd `cmd:"" help:"Show how long nodes and monitors were up, down, in maintenance or without data."`
	Jobs         jobReportCmd          `cmd:"" help:"Show the success rate and duration of job units."`
}

type reportFlags struct {
	Period string `help:"today, yesterday, this-month, last-month, a month like 2026-11, a date, or a duration like 7d. Default: 30d."`
	From   string `help:"Start at this date or time in the site's zone, or this long ago."`
	To     string `help:"End at this time, or after this date. Default: now."`
	CSV    bool   `name:"csv" help:"Write CSV."`
}

// printReport requests a report for the period in the site's zone, or else this host's. period is that of *out.
func printReport[R interface{ CSV() []byte }](e *cli.Env, f reportFlags, path string, q url.Values, out *R, period *report.Period, show func(*aligned.Writer)) error {
	c, err := e.Client()
	if err != nil {
		return err
	}
	defer c.Close()
	home := time.Local
	if site := cli.SiteZone(e, c); site != "" {
		if home, err = zone.Load(string(site)); err != nil {
			return err
		}
	}
	p, err := report.ParsePeriod(f.Period, f.From, f.To, time.Now().In(home))
	if err != nil {
		return err
	}
	q.Set("from", p.From.Format(time.RFC3339Nano))
	q.Set("to", p.To.Format(time.RFC3339Nano))
	if err := c.Get(e.Ctx, path, q, out); err != nil {
		return err
	}
	period.From, period.To = period.From.In(home), period.To.In(home)
	if f.CSV {
		_, err := e.Out.Write((*out).CSV())
		return err
	}
	return e.Print(out, func(t *aligned.Writer) {
		const layout = time.DateTime + " MST"
		cli.Row(t, "From "+period.From.Format(layout)+" to "+period.To.Format(layout))
		show(t)
	})
}

type availabilityReportCmd struct {
	By      string `default:"node" enum:"scope,node,monitor,check" help:"One row for each scope, node, monitor, or check (a monitor on a node)."`
	On      string `help:"Only this node or scope."`
	Monitor string `help:"Only this monitor."`
	reportFlags
}

// Run prints the report.
func (c *availabilityReportCmd) Run(e *cli.Env) error {
	var a report.Availability
	q := url.Values{"by": {c.By}, "on": {c.On}, "monitor": {c.Monitor}}
	return printReport(e, c.reportFlags, report.AvailabilityPath, q, &a, &a.Period, func(t *aligned.Writer) {
		cli.Row(t, strings.ToUpper(a.By), "AVAILABLE", "WHEN MEASURED", "UP", "DOWN", "MAINTENANCE", "NO DATA", "OUTAGES")
		for _, r := range append(a.Rows, a.Total) {
			name := cmp.Or(string(r.Scope), strings.TrimSpace(string(r.Node)+" "+r.Monitor), "(mean of all nodes)")
			cli.Row(t, cli.Printable(name), reportPercent(r.Available), reportPercent(r.WhenMeasured), reportTime(&r.Up), reportTime(&r.Down), reportTime(&r.Maintenance), reportTime(&r.NoData), r.Outages)
		}
		if a.Total.NoData > 0 {
			cli.Row(t, "Time without data counts against AVAILABLE. WHEN MEASURED leaves it out.")
		}
		if a.Total.NotMonitored > 0 {
			cli.Row(t, "Time before a check's first result or after its removal does not count.")
		}
		if a.LeftOut != (report.LeftOut{}) {
			cli.Row(t, fmt.Sprintf("Left out, with no result by the end of the period: nodes %d, checks %d.", a.LeftOut.Nodes, a.LeftOut.Checks))
		}
		if a.Gap != nil {
			cli.Row(t, "Warning: "+fact.Text(a.Gap))
		}
		if a.Estimated {
			cli.Row(t, "Some samples have expired; those hours are estimated from hourly summaries.")
		}
	})
}

type jobReportCmd struct {
	Unit string `arg:"" optional:"" help:"Only this job unit."`
	reportFlags
}

// Run prints the report.
func (c *jobReportCmd) Run(e *cli.Env) error {
	var j report.Jobs
	return printReport(e, c.reportFlags, report.JobsPath, url.Values{"unit": {c.Unit}}, &j, &j.Period, func(t *aligned.Writer) {
		if j.Gap != nil {
			cli.Row(t, "Incomplete: "+fact.Text(j.Gap))
		}
		cli.Row(t, "UNIT", "SUCCESS", "SESSIONS", "SUCCEEDED", "WARNING", "FAILED", "DID NOT RUN", "OPEN", "MEDIAN", "LONGEST", "AT ONCE", "REPAIRED", "NOT REPAIRED")
		for _, r := range j.Rows {
			cli.Row(t, r.Unit, reportPercent(r.Success), r.Sessions, r.Succeeded, r.Warned, r.Failed, r.NotRun, r.Open, reportTime(r.Median), reportTime(r.Longest),
				r.AtOnce, r.Repaired, r.NotRepaired)
		}
	})
}

func reportPercent(p *float64) string {
	if p == nil {
		return "-"
	}
	return report.Decimal(p) + "%"
}

func reportTime(seconds *float64) string {
	if seconds == nil {
		return "-"
	}
	d := time.Duration(*seconds * float64(time.Second))
	if d >= time.Second {
		d = d.Round(time.Second)
	}
	return human.Duration(d)
}
