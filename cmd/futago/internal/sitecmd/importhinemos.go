package sitecmd

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/term"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/site/configdir"
	"github.com/futago/futago/internal/site/importer"
	"github.com/futago/futago/internal/site/importer/hinemos"
	"github.com/futago/futago/internal/text/aligned"
)

type importHinemosCmd struct {
	Export          string `arg:"" optional:"" help:"The folder or zip file of Hinemos's XML export."`
	URL             string `help:"Read a Hinemos 7 manager instead. The password is asked for, or read from standard input."`
	Login           string `default:"hinemos" help:"The Hinemos user for --url."`
	DryRun          bool   `help:"Validate and report without changing anything." xor:"mode"`
	Out             string `help:"Write files for futago apply to this directory instead. Secrets are masked." placeholder:"DIR" xor:"mode"`
	WithSecrets     bool   `help:"Write secrets to the files of --out, or replace the stored ones of unchanged nodes and jobs."`
	DisableTriggers bool   `help:"Let no schedule, file or alert start a job, because Hinemos still does."`
	Since           string `help:"When Hinemos stopped notifying: a time, or 15m for 15 minutes ago. Alerts start jobs from then on. Default: now, for new routes." placeholder:"TIME"`
	TimeZone        string `help:"The Hinemos manager's zone. Default: the export's, or else this host's." placeholder:"ZONE"`
	MailServer      string `help:"The SMTP server. Default: the export's." placeholder:"HOST:PORT"`
	MailFrom        string `help:"The sender of mail. Default: the export's." placeholder:"ADDRESS"`
}

// Help shows examples.
func (*importHinemosCmd) Help() string {
	return cli.Examples("futago import hinemos export/ --dry-run", "futago import hinemos --url http://hinemos:8080 --disable-triggers")
}

// Run converts the settings, prints the report and applies the objects.
func (c *importHinemosCmd) Run(e *cli.Env) error {
	export, err := c.read(e)
	if err != nil {
		return err
	}
	var site futago.Repository
	var routes []alert.Route
	var status futago.ClusterStatus
	cl, err := e.Client()
	if err == nil {
		defer cl.Close()
		if err = cl.Get(e.Ctx, cli.RepositoryPath, nil, &site); err == nil {
			err = cl.Get(e.Ctx, alert.Routes.Path(), nil, &routes)
		}
		if err == nil {
			status, err = cl.Status(e.Ctx)
		}
	}
	if err != nil && c.Out == "" {
		return err
	} else if err != nil {
		fmt.Fprintf(e.Err, "The cluster's nodes are unknown, so the files may replace some of them: %v\n", err)
	}
	since, kept := cmp.Or(status.Now, time.Now()), routes
	if c.Since != "" {
		now := since
		if since, err = cli.ParseTime(c.Since, now); err != nil {
			return err
		} else if since.After(now) {
			return futago.Errorf(futago.CodeInvalid, "--since is later than the cluster's time, %s", now.Local().Format(time.RFC3339))
		}
		kept = nil
	}
	result, err := hinemos.Convert(export, hinemos.Options{
		Nodes: node.Of(site), TimeZone: c.TimeZone, HostZone: sitezone.OfHost(),
		MailServer: c.MailServer, MailFrom: c.MailFrom, DisableTriggers: c.DisableTriggers,
		Now: since.UTC().Truncate(time.Millisecond), StoredRoutes: kept,
	})
	if err != nil {
		return err
	}
	report := importReport{[]configdir.Change{}, append([]importer.Note{}, result.Notes...)}
	switch draft := c.files(result); {
	case draft.Err != nil:
		return draft.Err
	case len(draft.Files) == 0:
		return errors.Join(printImport(e, report), futago.Errorf(futago.CodeInvalid, "the export has nothing that can be imported"))
	case c.Out != "":
		err = errors.Join(printImport(e, report), c.write(e, draft))
	default:
		err = c.apply(e, cl, draft, result, routes, report)
	}
	if err == nil && slices.ContainsFunc(result.Triggers, func(t futago.Trigger) bool { return !t.Disabled }) {
		fmt.Fprintln(e.Err, "Warning: the triggers are enabled, so each job runs twice while Hinemos still runs. Use --disable-triggers until the cut-over.")
	}
	return err
}

func (c *importHinemosCmd) read(e *cli.Env) (_ *hinemos.Export, err error) {
	m := hinemos.Manager{URL: c.URL, User: c.Login}
	switch {
	case (c.Export == "") == (c.URL == ""):
		return nil, futago.Errorf(futago.CodeInvalid, "name either an export or --url")
	case c.Export != "":
		return hinemos.ReadFiles(c.Export)
	case term.IsTerminal(int(os.Stdin.Fd())):
		m.Password, err = cli.Ask(e, "Password of "+c.Login+" in Hinemos: ")
	default:
		m.Password, err = cli.ReadPassword(e)
	}
	if err != nil {
		return nil, err
	}
	return m.Read(e.Ctx)
}

func (c *importHinemosCmd) files(r hinemos.Result) *configdir.Draft {
	d := &configdir.Draft{Masked: c.Out != "" && !c.WithSecrets, Compact: c.Out == ""}
	d.AddRepository(r.Repository)
	configdir.Add(d, r.Calendars)
	configdir.Add(d, r.Monitors)
	configdir.Add(d, r.Rules)
	configdir.Add(d, r.Queues)
	configdir.Add(d, r.Units)
	configdir.Add(d, r.Triggers)
	configdir.Add(d, r.Channels)
	configdir.Add(d, r.Routes)
	configdir.Add(d, r.Roles)
	return d
}

func (c *importHinemosCmd) write(e *cli.Env, d *configdir.Draft) error {
	if err := writeImportFiles(c.Out, d.Files); err != nil {
		return err
	}
	fmt.Fprintf(e.Err, "Wrote %d files to %s. Load them with futago apply.\n", len(d.Files), c.Out)
	for _, text := range d.Files {
		if d.Masked && bytes.Contains(text, []byte(futago.Masked)) {
			fmt.Fprintf(e.Err, "First replace the masked secrets (%s), or write the files with --with-secrets.\n", string(futago.Masked))
			break
		}
	}
	return nil
}

func (c *importHinemosCmd) apply(e *cli.Env, cl *client.Client, d *configdir.Draft, result hinemos.Result, routes []alert.Route, report importReport) (err error) {
	var plan *configdir.Plan
	if c.WithSecrets {
		plan, err = configdir.PlanFiles(e.Ctx, cl, d.Files, false)
	} else {
		plan, err = configdir.PlanImport(e.Ctx, cl, d.Files)
	}
	if err != nil {
		return err
	}
	var rules []eventrule.Rule
	if err := cl.Get(e.Ctx, eventrule.Rules.Path(), nil, &rules); err != nil {
		return err
	}
	report.Changes, report.Notes = plan.Changes, append(report.Notes, result.Leftovers(rules, routes)...)
	if err := printImport(e, report); err != nil {
		return err
	}
	if plan.Uncompared > 0 {
		fmt.Fprintf(e.Err, "Unchanged objects that keep their stored secrets: %d. --with-secrets replaces those.\n", plan.Uncompared)
	}
	return applyImport(e, plan, c.DryRun, "futago monitor status")
}

// printImport shows how existing objects change, and each note once for all that it applies to.
func printImport(e *cli.Env, r importReport) error {
	return e.Print(r, func(t *aligned.Writer) {
		for _, change := range r.Changes {
			fmt.Fprintf(t, "%s: %s\n", change.Object, change.Effect)
			if change.Effect != node.Added {
				cli.WriteDiff(t, change.Before, change.After)
			}
		}
		places := map[[2]string][]string{}
		for _, n := range r.Notes {
			places[[2]string{n.Effect, n.Text}] = append(places[[2]string{n.Effect, n.Text}], n.Where)
		}
		for _, effect := range []string{importer.Approximated, importer.LeftOut} {
			for _, n := range r.Notes {
				for some := range slices.Chunk(places[[2]string{effect, n.Text}], 10) {
					fmt.Fprintf(t, "%s: %s: %s\n", effect, cli.Printable(strings.Join(some, ", ")), cli.Printable(n.Text))
				}
				delete(places, [2]string{effect, n.Text})
			}
		}
	})
}
