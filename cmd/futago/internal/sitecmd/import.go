package sitecmd

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/configdir"
	"github.com/futago/futago/internal/site/importer/prometheus"
	"github.com/futago/futago/internal/text/aligned"
)

type ImportCmd struct {
	Alertmanager importAlertmanagerCmd `cmd:"" help:"Convert the routes, receivers, inhibit rules and time intervals of Alertmanager."`
	Hinemos      importHinemosCmd      `cmd:"" help:"Convert the nodes, calendars, monitors, notifications, roles and jobs of Hinemos."`
	Prometheus   importPrometheusCmd   `cmd:"" help:"Convert scrape configurations, alerting rules and recording rules into nodes and monitors."`
}

type importPrometheusCmd struct {
	Files  []string `arg:"" name:"file" help:"prometheus.yml, or rule files. The files that they name are read too."`
	DryRun bool     `help:"Validate and show the diff without changing anything." xor:"mode"`
	Out    string   `help:"Write files for futago apply to this directory instead. Secrets are masked." placeholder:"DIR" xor:"mode"`
}

// Help shows examples.
func (*importPrometheusCmd) Help() string {
	return cli.Examples("futago import prometheus --dry-run /etc/prometheus/prometheus.yml", "futago import prometheus rules/*.yml")
}

// importReport is what an import did, or would do.
type importReport struct {
	Changes []configdir.Change `json:"changes"`
	Notes   []prometheus.Note  `json:"notes"`
}

// Run converts the files, prints the report and applies the objects.
func (c *importPrometheusCmd) Run(e *cli.Env) error {
	site := prometheus.Site{Nodes: node.New(nil, nil)}
	cl, err := e.Client()
	if err == nil {
		defer cl.Close()
		err = readSite(e, cl, &site)
	}
	if err != nil && c.Out == "" {
		return err
	} else if err != nil {
		fmt.Fprintf(e.Err, "The cluster's nodes and monitors are unknown, so the files may replace some of them: %v\n", err)
	}
	result, err := prometheus.Convert(c.Files, site)
	if err != nil {
		return err
	}
	report := importReport{[]configdir.Change{}, append([]prometheus.Note{}, result.Notes...)}
	if len(result.Monitors) == 0 {
		return errors.Join(c.print(e, report), futago.Errorf(futago.CodeInvalid, "the files have no target or rule that can be imported"))
	} else if c.Out != "" {
		return errors.Join(c.print(e, report), writeImport(e, c.Out, result))
	}
	files, err := importFiles(result)
	if err != nil {
		return err
	}
	plan, err := configdir.PlanFiles(e.Ctx, cl, files, false)
	if err != nil {
		return err
	}
	report.Changes = plan.Changes
	if err := c.print(e, report); err != nil {
		return err
	}
	return applyImport(e, plan, c.DryRun, "futago monitor status")
}

func applyImport(e *cli.Env, plan *configdir.Plan, dryRun bool, see string) (err error) {
	if !dryRun {
		err = plan.Apply(e.Ctx)
	}
	switch {
	case err != nil:
	case len(plan.Changes) == 0:
		fmt.Fprintln(e.Err, "No changes.")
	case dryRun:
		fmt.Fprintf(e.Err, "Dry run. Changes pending: %d.\n", len(plan.Changes))
	default:
		fmt.Fprintf(e.Err, "Changes applied: %d. See %s.\n", len(plan.Changes), see)
	}
	return err
}

func readSite(e *cli.Env, cl *client.Client, site *prometheus.Site) error {
	var all futago.Repository
	if err := cl.Get(e.Ctx, cli.RepositoryPath, nil, &all); err != nil {
		return err
	}
	site.Nodes = node.Of(all)
	return cl.Get(e.Ctx, monitoring.Monitors.Path(), nil, &site.Monitors)
}

// print shows a new object in full only in a dry run, and ends with what needs attention.
func (c *importPrometheusCmd) print(e *cli.Env, r importReport) error {
	return e.Print(r, func(t *aligned.Writer) {
		for _, change := range r.Changes {
			fmt.Fprintf(t, "%s: %s\n", change.Object, change.Effect)
			if c.DryRun || change.Before != nil {
				cli.WriteDiff(t, change.Before, change.After)
			}
		}
		for _, effect := range []string{prometheus.Approximated, prometheus.LeftOut} {
			for _, n := range r.Notes {
				if n.Effect == effect {
					fmt.Fprintf(t, "%s: %s: %s\n", n.Effect, cli.Printable(n.Where), cli.Printable(n.Text))
				}
			}
		}
	})
}

// importFiles returns the objects as futago apply reads them.
func importFiles(r prometheus.Result) (map[string][]byte, error) {
	var nodes, monitors bytes.Buffer
	err := errors.Join(node.WriteYAML(&nodes, futago.Repository{Nodes: r.Nodes}), yamljson.Write(&monitors, r.Monitors))
	files := map[string][]byte{"monitors.yaml": monitors.Bytes()}
	if len(r.Nodes) > 0 {
		files["repository.yaml"] = nodes.Bytes()
	}
	return files, err
}

func writeImport(e *cli.Env, dir string, r prometheus.Result) error {
	secrets := 0
	for i := range r.Monitors {
		resource.EachSecret(&r.Monitors[i], func(string, string) { secrets++ })
		resource.Mask(&r.Monitors[i])
	}
	files, err := importFiles(r)
	if err == nil {
		err = writeImportFiles(dir, files)
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(e.Err, "Wrote %d nodes and %d monitors to %s. Load them with futago apply.\n", len(r.Nodes), len(r.Monitors), dir)
	if secrets > 0 {
		fmt.Fprintf(e.Err, "First replace the masked secrets (%s) in monitors.yaml.\n", string(futago.Masked))
	}
	return nil
}

// writeImportFiles replaces no file with other content, because the directory may hold a site's configuration.
func writeImportFiles(dir string, files map[string][]byte) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for name, text := range files {
		if old, err := os.ReadFile(filepath.Join(dir, name)); err == nil && !bytes.Equal(old, text) {
			return futago.Errorf(futago.CodeConflict, "%s exists with other content", filepath.Join(dir, name)).WithAction("remove it, or name an empty directory")
		}
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			return err
		}
	}
	return nil
}
