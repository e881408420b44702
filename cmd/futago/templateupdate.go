package main

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"text/tabwriter"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource/effect"
)

type templateUpdateCmd struct {
	Name    string `arg:"" help:"Name of the template."`
	Force   bool   `help:"Remove a monitor that the template no longer has, even if a route or another object names it."`
	Restore bool   `help:"Also create the template's monitors that were removed."`
	dryRunFlag
}

// Run has the leader update the monitors, and lists the changes.
func (c *templateUpdateCmd) Run(e *env) error {
	query := url.Values{"dry_run": {strconv.FormatBool(c.DryRun)}, "force": {strconv.FormatBool(c.Force)}}
	e.written.WantsChanges = true
	return call(e, func(cl *client.Client, out *templates.UpdateOutcome) error {
		return cl.Do(e.ctx, http.MethodPost, templates.UpdatesPath+"?"+query.Encode(), newKey(), templates.TemplateUpdate{Template: c.Name, Restore: c.Restore}, out)
	}, func(t *tabwriter.Writer, done templates.UpdateOutcome) {
		report := e.written.Report
		if report.Effect == effect.Unchanged {
			row(t, fmt.Sprintf("The monitors of template %s are up to date%s.", c.Name, e.did()))
			return
		}
		row(t, fmt.Sprintf("Template %s %s to version %s%s.", c.Name, c.outcome("updated"), printable(done.Version), e.did()))
		for _, path := range done.Added {
			row(t, "  "+printable(path)+": added")
		}
		for _, path := range done.Removed {
			row(t, "  "+printable(path)+": removed")
		}
		if !c.DryRun { // a dry run lists them like that of any write
			diffRows(t, report.Changes)
		}
	})
}
