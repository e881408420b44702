package sitecmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/configdir"
	"github.com/futago/futago/internal/site/importer"
	"github.com/futago/futago/internal/site/importer/alertmanager"
)

type importAlertmanagerCmd struct {
	File   string `arg:"" help:"alertmanager.yml. The files with secrets that it names are read too."`
	DryRun bool   `help:"Validate and report without changing anything." xor:"mode"`
	Out    string `help:"Write files for futago apply to this directory instead. Secrets are masked." placeholder:"DIR" xor:"mode"`
}

// Help shows examples.
func (*importAlertmanagerCmd) Help() string {
	return cli.Examples("futago import alertmanager --dry-run /etc/prometheus/alertmanager.yml")
}

// maxAlertmanagerFile limits the configuration, and each file that it names.
const maxAlertmanagerFile = 4 << 20

// readFile reads a path that is absolute, or starts from the configuration's folder.
func (c *importAlertmanagerCmd) readFile(path string) ([]byte, error) {
	if !filepath.IsAbs(path) {
		path = filepath.Join(filepath.Dir(c.File), path)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "%v", err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxAlertmanagerFile+1))
	if len(data) > maxAlertmanagerFile {
		return nil, futago.Errorf(futago.CodeInvalid, "%s is larger than %d MiB", path, maxAlertmanagerFile>>20)
	}
	return data, err
}

// Run converts the file, prints the report and applies the objects.
func (c *importAlertmanagerCmd) Run(e *cli.Env) error {
	text, err := c.readFile(filepath.Base(c.File))
	if err != nil {
		return err
	}
	result, err := alertmanager.Convert(text, alertmanager.Options{ReadFile: c.readFile, Now: time.Now()})
	if err != nil {
		return err
	}
	draft := &configdir.Draft{Masked: c.Out != ""}
	configdir.Add(draft, result.Calendars)
	configdir.Add(draft, result.Channels)
	configdir.Add(draft, result.Routes)
	configdir.Add(draft, result.Dependencies)
	report := importReport{[]configdir.Change{}, append([]importer.Note{}, result.Notes...)}
	switch {
	case draft.Err != nil:
		return draft.Err
	case len(result.Routes) == 0:
		return errors.Join(printImport(e, report), futago.Errorf(futago.CodeInvalid, "the file has no route to a receiver that can be imported"))
	case c.Out != "":
		return errors.Join(printImport(e, report), c.write(e, draft))
	}
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	plan, err := configdir.PlanFiles(e.Ctx, cl, draft.Files, false)
	if err != nil {
		return err
	}
	leftovers, err := alertmanagerLeftovers(e, cl, &result)
	if err != nil {
		return err
	}
	report.Changes, report.Notes = plan.Changes, append(report.Notes, leftovers...)
	if err := printImport(e, report); err != nil {
		return err
	}
	return applyImport(e, plan, c.DryRun, "futago route list")
}

func (c *importAlertmanagerCmd) write(e *cli.Env, d *configdir.Draft) error {
	if err := writeImportFiles(c.Out, d.Files); err != nil {
		return err
	}
	fmt.Fprintf(e.Err, "Wrote %d files to %s. Replace the masked secrets (%s), and load them with futago apply.\n", len(d.Files), c.Out, string(futago.Masked))
	return nil
}

// alertmanagerLeftovers names the routes and dependencies of an earlier import that this one does not replace.
func alertmanagerLeftovers(e *cli.Env, cl *client.Client, r *alertmanager.Result) (notes []importer.Note, _ error) {
	var routes []alert.Route
	var dependencies []alert.Dependency
	err := errors.Join(cl.Get(e.Ctx, alert.Routes.Path(), nil, &routes), cl.Get(e.Ctx, alert.Dependencies.Path(), nil, &dependencies))
	note := func(kind, name string, replaced bool) {
		if !replaced && strings.HasPrefix(name, alertmanager.Prefix) {
			text := "it is not in the file, and applies until futago " + kind + " remove"
			notes = append(notes, importer.Note{Effect: importer.Approximated, Where: kind + " " + name, Text: text})
		}
	}
	for _, old := range routes {
		note("route", old.Name, slices.ContainsFunc(r.Routes, func(x alert.Route) bool { return x.Name == old.Name }))
	}
	for _, old := range dependencies {
		note("dependency", old.Name, slices.ContainsFunc(r.Dependencies, func(x alert.Dependency) bool { return x.Name == old.Name }))
	}
	return notes, err
}
