package nodecmd

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/text/aligned"
)

type RepositoryCmd struct {
	Export repositoryExportCmd `cmd:"" help:"Write all nodes and scopes as YAML, or the nodes as a table."`
	Import repositoryImportCmd `cmd:"" help:"Import nodes and scopes from a file."`
	Rules  rulesCmd            `cmd:"" help:"Manage the rules that register agent hosts as nodes."`
}

type repositoryExportCmd struct {
	File   string `arg:"" optional:"" default:"-" help:"- is standard output."`
	Format string `help:"${enum}; by the file's name, or yaml." enum:"yaml,csv,json," default:"" placeholder:"FORMAT"`
	Excel  bool   `help:"Write CSV with a byte order mark, which Excel needs to read UTF-8."`
}

// Help shows examples.
func (*repositoryExportCmd) Help() string {
	return cli.Examples("futago repository export site.yaml", "futago repository export nodes.csv")
}

// Run writes the file.
func (c *repositoryExportCmd) Run(e *cli.Env) error {
	if c.Excel {
		if c.Format = cmp.Or(c.Format, "csv"); c.Format != "csv" {
			return futago.Errorf(futago.CodeInvalid, "--excel writes CSV, not %s", c.Format)
		}
	}
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	in, err := cl.Download(e.Ctx, cli.RepositoryPath+"?format="+formatOf(c.Format, c.File), nil)
	if err != nil {
		return err
	}
	defer in.Close()
	doc, err := io.ReadAll(in)
	if err != nil {
		return err
	}
	if c.Excel {
		doc = append([]byte("\ufeff"), doc...)
	}
	if c.File == "-" {
		_, err = e.Out.Write(doc)
		return err
	}
	return atomicfile.Write(c.File, doc, 0o600)
}

// formatOf is the format that was asked for, or that a file's name tells.
func formatOf(format, file string) string {
	switch {
	case format != "":
		return format
	case strings.HasSuffix(strings.ToLower(file), ".csv"), strings.HasSuffix(strings.ToLower(file), ".tsv"):
		return "csv"
	case strings.HasSuffix(strings.ToLower(file), ".json"):
		return "json"
	}
	return "yaml"
}

type repositoryImportCmd struct {
	File   string `arg:"" help:"YAML, JSON or a table (.csv); - is standard input."`
	Format string `help:"${enum}; by the file's name, or yaml." enum:"yaml,csv,json," default:"" placeholder:"FORMAT"`
	DryRun bool   `help:"Show what would change, and change nothing."`
	Prune  bool   `help:"Remove the nodes and scopes that are not in the file."`
	Force  bool   `help:"Prune them even if they are in use."`
}

// Help tells how to change many nodes.
func (*repositoryImportCmd) Help() string {
	return "Entries replace those with the same ID, and the rest are kept. The import is atomic.\n\n" +
		cli.Examples("futago repository export site.yaml", "editor site.yaml", "futago repository import site.yaml --dry-run", "futago repository import site.yaml")
}

// Run sends the file.
func (c *repositoryImportCmd) Run(e *cli.Env) error {
	doc, err := cli.ReadDefinitions(e, c.File)
	if err != nil {
		return err
	}
	return c.send(e, doc)
}

func (c *repositoryImportCmd) send(e *cli.Env, doc []byte) error {
	format := formatOf(c.Format, c.File)
	if format != "csv" {
		resolved, err := cli.ResolveDocument[futago.Repository](e, c.File, doc)
		if err != nil {
			return err
		}
		if resolved != nil {
			doc, format = resolved, "json"
		}
	}
	kind := map[string]string{"yaml": "application/yaml", "json": "application/json", "csv": "text/csv"}[format]
	q := url.Values{}
	for name, on := range map[string]bool{"dry_run": c.DryRun, "prune": c.Prune, "force": c.Force} {
		if on {
			q.Set(name, "true")
		}
	}
	return change(e, func(cl *client.Client, out *httpapi.Imported) error {
		return cl.Upload(e.Ctx, http.MethodPut, cli.RepositoryPath+"?"+q.Encode(), cli.NewKey(), kind, doc, out)
	})
}

// change changes the repository, and shows what that did.
func change(e *cli.Env, request func(*client.Client, *httpapi.Imported) error) error {
	return cli.Call(e, request, showDifferences)
}

func showDifferences(t *aligned.Writer, done httpapi.Imported) {
	count := map[node.Effect]int{}
	for _, d := range done.Differences {
		count[d.Effect]++
		kind := "node"
		if d.Scope {
			kind = "scope"
		}
		cli.Row(t, d.Effect, kind, d.ID, cli.Short(strings.Join(fieldTexts(d.Fields), ", ")))
	}
	if err := t.Flush(); err != nil {
		return // the end fails the same way
	}
	switch {
	case len(done.Differences) == 0:
		fmt.Fprintln(t, "Nothing differs.")
	case done.DryRun:
		fmt.Fprintf(t, "To be added %d, changed %d, removed %d. Nothing was changed.\n", count[node.Added], count[node.Changed], count[node.Removed])
	}
}

// fieldTexts tells how fields differ.
func fieldTexts(fields []node.FieldDifference) (out []string) {
	for _, f := range fields {
		text := f.Field + " " + f.New
		switch {
		case f.New == "" && f.Old == "true":
			text = "no longer " + f.Field
		case f.New == "":
			text = f.Field + " without " + f.Old
		case f.Old != "":
			text += " for " + f.Old
		}
		out = append(out, cli.Printable(text))
	}
	return out
}

type rulesCmd struct {
	Show rulesShowCmd  `cmd:"" default:"1" help:"Show the rules."`
	Set  rulesApplyCmd `cmd:"" help:"Replace the rules with those in a file."`
}

type rulesShowCmd struct{}

// Run shows the rules as they can be applied.
func (*rulesShowCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *futago.Registration) error {
		return cl.Get(e.Ctx, cli.RegistrationPath, nil, out)
	}, func(t *aligned.Writer, r futago.Registration) {
		if err := yamljson.Write(t, []futago.Registration{r}); err != nil {
			cli.Row(t, err)
		}
	})
}

type rulesApplyCmd struct {
	cli.DryRunFlag
	File string `arg:"" help:"YAML as futago repository rules prints it; - is standard input."`
}

// Help shows a file of rules.
func (*rulesApplyCmd) Help() string {
	return "An agent's host that matches no node is registered by the first matching rule:\n\n" +
		"  rules:\n" +
		"  - subnet: 192.0.2.0/24   network of one of its addresses\n" +
		"    host_name: web*        host name pattern; default: any\n" +
		"    id: web-{nnn}          web-001, web-002, …; default: {host}\n" +
		"    scopes: [SHOP]"
}

// Run replaces the rules.
func (c *rulesApplyCmd) Run(e *cli.Env) error {
	doc, err := cli.ReadDefinitions(e, c.File)
	if err != nil {
		return err
	}
	r, err := yamljson.ReadOne[futago.Registration](doc)
	if err != nil {
		return err
	}
	if r.Rules == nil {
		r.Rules = []futago.RegistrationRule{}
	}
	return cli.Call(e, func(cl *client.Client, out *futago.Registration) error {
		asRead, body, err := cli.WithRevision(e, cl, cli.RegistrationPath, doc, r)
		if err != nil {
			return err
		}
		return asRead.Do(e.Ctx, http.MethodPut, cli.RegistrationPath+cli.DryRunQuery(c.DryRun), cli.NewKey(), body, out)
	}, func(t *aligned.Writer, r futago.Registration) {
		if c.DryRun {
			cli.Row(t, fmt.Sprintf("%d rules would be set.", len(r.Rules)))
			return
		}
		cli.Row(t, fmt.Sprintf("%d rules, revision %d.", len(r.Rules), r.Revision))
	})
}
