package monitorcmd

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/aligned"
)

type MonitorsCmd struct {
	cli.KindCmd[monitoring.Monitor]
	Add      monitorAddCmd        `cmd:"" help:"Monitor nodes, scopes or enrolled agents with a template, or change a node's values."`
	Offers   monitorOffersCmd     `cmd:"" help:"List the services that agents find on their hosts, with the templates that suit them."`
	Dismiss  monitorDismissCmd    `cmd:"" help:"Stop offering a template for a node."`
	Uses     monitorUsesCmd       `cmd:"" help:"List a node's templates with its values."`
	Pause    monitorUseCmd        `cmd:"" help:"Stop a template's checks of some nodes, and keep their values."`
	Resume   monitorUseCmd        `cmd:"" help:"Resume a template's checks of paused nodes."`
	Drop     monitorUseCmd        `cmd:"" help:"Remove a template from some nodes. The nodes stay."`
	Template monitorTemplateCmd   `cmd:"" help:"Print the monitors of a template."`
	Enable   cli.MonitorSwitchCmd `cmd:"" help:"Resume a disabled monitor."`
	Disable  cli.MonitorSwitchCmd `cmd:"" help:"Stop the checks of a monitor, and keep its settings."`
	Status   monitorStatusCmd     `cmd:"" help:"Show the latest values and verdicts."`
	URL      monitorURLCmd        `cmd:"" name:"url" help:"Create the URL that the job of a call monitor requests. It is shown once."`
	Test     monitorTestCmd       `cmd:"" help:"Run the monitors in a file once, without storing them. Exits with 1 unless all are ok."`
}

type monitorStatusCmd struct {
	Name string `arg:"" optional:"" help:"Only this monitor."`
	On   string `help:"Only this node or scope."`
}

// Run prints the latest results.
func (c *monitorStatusCmd) Run(e *cli.Env) error {
	e.Fit = true
	return cli.Call(e, func(cl *client.Client, out *[]monitoring.Status) error {
		*out = []monitoring.Status{}
		for after := ""; ; {
			var page monitoring.Page
			err := cl.Get(e.Ctx, monitoring.StatusPath, url.Values{"monitor": {c.Name}, "on": {c.On}, "after": {after}, "limit": {"1000"}}, &page)
			*out, after = append(*out, page.Statuses...), page.Next
			if err != nil || after == "" {
				return err
			}
		}
	}, printMonitorStatus)
}

func printMonitorStatus(t *aligned.Writer, list []monitoring.Status) {
	if len(list) == 0 {
		cli.Row(t, "No monitors are running.")
		return
	}
	cli.Row(t, "MONITOR", "NODE", "KEY", "VERDICT", cli.Zoned("CHECKED"), "RESULT")
	worstFirst := func(a, b monitoring.Status) int { return b.Worst().Rank() - a.Worst().Rank() }
	for _, s := range slices.SortedStableFunc(slices.Values(list), worstFirst) {
		at := "-"
		if !s.At.IsZero() {
			at = s.At.Local().Format(time.DateTime)
		}
		if len(s.Items) == 0 {
			cli.Row(t, s.Monitor, s.Node, "-", s.Worst(), at, "no items")
		}
		for _, v := range s.Items {
			cli.Row(t, s.Monitor, s.Node, cli.Printable(cmp.Or(v.Key, "-")), v.Priority, at, cli.Printable(strings.TrimSpace(v.Readable()+"  "+v.Message)))
		}
	}
}

type monitorTestCmd struct {
	File string            `arg:"" help:"YAML or JSON, with --- between documents. - is standard input."`
	On   futago.FacilityID `help:"Run on this node or scope instead."`
}

// Run prints the values and verdicts.
func (c *monitorTestCmd) Run(e *cli.Env) error {
	monitors, err := cli.ReadObjectFiles[monitoring.Monitor](e, []string{c.File}, nil)
	if err != nil {
		return err
	}
	if len(monitors) == 0 {
		return futago.Errorf(futago.CodeInvalid, "there is no monitor in %s", c.File).WithAction("see futago monitor set --help")
	}
	unhealthy := false
	err = cli.Call(e, func(cl *client.Client, out *[]monitoring.Status) error {
		for _, m := range monitors {
			m.Name, m.On = cmp.Or(m.Name, "test"), cmp.Or(c.On, m.On)
			var list []monitoring.Status
			if err := cl.Do(e.Ctx, http.MethodPost, monitoring.TestPath, cli.NewKey(), m, &list); err != nil {
				return err
			}
			*out = append(*out, list...)
		}
		unhealthy = slices.ContainsFunc(*out, func(s monitoring.Status) bool { return s.Worst() != alert.OK })
		return nil
	}, printMonitorStatus)
	if err == nil && unhealthy {
		return futago.Errorf(futago.CodeConflict, "not every verdict is ok")
	}
	return err
}
