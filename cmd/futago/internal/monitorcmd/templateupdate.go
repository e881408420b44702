package monitorcmd

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/text/aligned"
)

type templateUpdateCmd struct {
	Name    string `arg:"" help:"Name of the template."`
	Force   bool   `help:"Remove a monitor that the template no longer has, even if a route or another object names it."`
	Restore bool   `help:"Create the template's monitors that were removed."`
	cli.DryRunFlag
}

// Run has the leader update the monitors, and lists the changes.
func (c *templateUpdateCmd) Run(e *cli.Env) error {
	query := url.Values{"dry_run": {strconv.FormatBool(c.DryRun)}, "force": {strconv.FormatBool(c.Force)}}
	e.Written.WantsChanges = true
	return cli.Call(e, func(cl *client.Client, out *templates.UpdateOutcome) error {
		return cl.Do(e.Ctx, http.MethodPost, templates.UpdatesPath+"?"+query.Encode(), cli.NewKey(), templates.TemplateUpdate{Template: c.Name, Restore: c.Restore}, out)
	}, func(t *aligned.Writer, done templates.UpdateOutcome) {
		report := e.Written.Report
		if report.Effect == effect.Unchanged {
			cli.Row(t, fmt.Sprintf("The monitors of template %s are up to date%s.", c.Name, e.Did()))
			return
		}
		cli.Row(t, fmt.Sprintf("The monitors of template %s %s%s.", c.Name, c.Outcome("updated"), e.Did()))
		for _, path := range done.Added {
			cli.Row(t, "  "+cli.Printable(path)+": added")
		}
		for _, path := range done.Removed {
			cli.Row(t, "  "+cli.Printable(path)+": removed")
		}
		if !c.DryRun { // a dry run lists them like that of any write
			cli.DiffRows(t, report.Changes)
		}
	})
}
