package monitorcmd

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/text/aligned"
)

type TemplatesCmd struct {
	List   templateListCmd                       `cmd:"" default:"1" help:"List the site's and the shipped templates."`
	Show   templateShowCmd                       `cmd:"" help:"Show one template as YAML, with its parameters."`
	Set    cli.KindSetCmd[templates.Template]    `cmd:"" help:"Create or replace each template in a YAML or JSON file."`
	Update templateUpdateCmd                     `cmd:"" help:"With --restore, create a template's removed monitors again."`
	Remove cli.KindRemoveCmd[templates.Template] `cmd:"" help:"Remove one of the site's templates. Monitors made from it stay."`
}

type templateListCmd struct{}

// Run prints a table.
func (*templateListCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *[]templates.Available) error {
		return cl.Get(e.Ctx, templates.AvailablePath, nil, out)
	}, func(t *aligned.Writer, all []templates.Available) {
		cli.Row(t, "TEMPLATE", "FROM", "DESCRIPTION")
		for _, a := range all {
			cli.Row(t, a.Name, map[bool]string{true: "shipped", false: "site"}[a.Shipped], cli.Printable(a.Description))
		}
	})
}

type templateShowCmd struct {
	Name string `arg:"" help:"Name of the template."`
}

// Run prints the template in the form that set reads.
func (c *templateShowCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out **templates.Template) (err error) {
		var all []templates.Available
		if err = cl.Get(e.Ctx, templates.AvailablePath, nil, &all); err != nil {
			return err
		}
		found, err := templates.Find(all, c.Name)
		if err != nil {
			return futago.Errorf(futago.CodeNotFound, "template %q does not exist", c.Name).WithAction("see futago template list")
		}
		*out = &found.Template
		return nil
	}, func(t *aligned.Writer, v *templates.Template) {
		_ = yamljson.Write(t, []*templates.Template{v}) // Flush reports write errors
	})
}

type monitorTemplateCmd struct {
	Template string            `arg:"" help:"See futago template list."`
	On       futago.FacilityID `help:"The node or scope. Default: the scope named after the template."`
	Set      []string          `sep:"none" placeholder:"NAME=VALUE" help:"A parameter's value."`
	Name     string            `help:"With --on NODE: the name of a further use, for another service of that node."`
}

// Run prints the template's monitors. It works without a cluster, for the shipped templates.
func (c *monitorTemplateCmd) Run(e *cli.Env) error {
	values, err := templates.ParseValues(c.Set)
	if err != nil {
		return err
	}
	all, stored, failure := templatesAndMonitors(e)
	if failure != nil {
		fmt.Fprintf(e.Err, "Warning: no manager was asked, so these names may replace other monitors: %s\n", cli.Printable(failure.Error()))
	}
	template, err := templates.Find(all, c.Template)
	if err != nil {
		return err
	}
	site := templates.Site{Index: node.Of(futago.Repository{}), Monitors: stored}
	list, err := template.Named(c.Name).Print(site, cmp.Or(c.On, futago.FacilityID(c.Template)), values)
	if err != nil {
		return err
	}
	return e.Print(list, func(t *aligned.Writer) { _ = yamljson.Write(t, list) }) // Flush reports write errors
}

// templatesAndMonitors returns the shipped templates if the cluster's cannot be read.
func templatesAndMonitors(e *cli.Env) (all []templates.Available, stored []monitoring.Monitor, _ error) {
	cl, err := e.Client()
	if err != nil {
		return templates.All(nil), nil, err
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(e.Ctx, 5*time.Second)
	defer cancel()
	err = cl.Get(ctx, monitoring.Monitors.Path(), nil, &stored)
	if cl.Get(ctx, templates.AvailablePath, nil, &all) == nil {
		return all, stored, err
	}
	// A role may not read the list.
	var library templates.Library
	_ = cl.Get(ctx, templates.Templates.Path(), nil, &library.Own)
	return library.Available(stored), stored, err
}

type monitorAddCmd struct {
	Template string   `arg:"" help:"See futago template list."`
	Names    []string `arg:"" name:"name" help:"Nodes, scopes or enrolled agents. A node is created for an agent that has none."`
	Name     string   `help:"The name of a further use, for another service of the same nodes. Default: their first use."`
	URL      string   `help:"For web-site: the page to check. The node is created if necessary."`
	Set      []string `sep:"none" placeholder:"NAME=VALUE" help:"A parameter's value. See futago template show."`
	Unset    []string `placeholder:"NAME" help:"A parameter whose own value the nodes give up."`
	Replace  bool     `help:"Replace all values of a node, or rewrite the monitors of a scope. Overrides are kept."`
	DryRun   bool     `help:"Show what would be done, without changing anything."`
	Details  bool     `help:"With -o json, print the effect and the monitors instead of the list of IDs."`

	Offer        bool   `help:"Take the values from each node's offer, so that its own agent checks, and test them. See futago monitor offers."`
	User         string `help:"The database account of the checks. Its password is asked for, or read from standard input."`
	PasswordFile string `placeholder:"FILE" help:"File with that password; - reads standard input. Redis needs no --user."`
}

// Help shows examples.
func (*monitorAddCmd) Help() string {
	return cli.Examples("futago monitor add linux-host web1", "futago monitor add web-site shop --url https://shop.example.com/",
		"futago monitor add postgresql db2 --offer --user futago", "futago monitor add redis db2 --name sessions --set port=6380",
		"futago monitor add postgresql databases --set port=5433")
}

// Run sends the intent, as the console does.
func (c *monitorAddCmd) Run(e *cli.Env) error {
	pairs := c.Set
	if c.URL != "" {
		pairs = append(slices.Clip(pairs), "url="+c.URL)
	}
	values, err := templates.ParseValues(pairs)
	if err != nil {
		return err
	}
	in := templates.TemplateIntent{
		Template: c.Template, Names: c.Names, Action: templates.Set, Values: templates.ValuesOf(values), Unset: c.Unset, Replace: c.Replace, Offer: c.Offer,
		Use: c.Name,
	}
	if in.Account, err = c.account(e); err != nil {
		return err
	}
	var done templates.TemplateOutcome
	send := func(cl *client.Client) error {
		trial := offerTrial{intent: in}
		if c.Offer {
			trial.run(e, cl)
		}
		err := sendIntent(e, cl, in, cli.DryRunFlag{DryRun: c.DryRun}, &done)
		if err == nil {
			trial.report(e)
		}
		for _, u := range done.Uses {
			if c.Replace && u.Reach > 1 {
				fmt.Fprintf(e.Err, "This applies to all %d nodes of scope %s.\n", u.Reach, u.ID)
			}
		}
		return err
	}
	if c.Details {
		return cli.Call(e, func(cl *client.Client, out **templates.TemplateOutcome) error {
			*out = &done
			return send(cl)
		}, func(t *aligned.Writer, _ *templates.TemplateOutcome) { c.show(t, &done, e.Did()) })
	}
	return cli.Call(e, func(cl *client.Client, ids *[]futago.FacilityID) error {
		err := send(cl)
		for _, u := range done.Uses {
			*ids = append(*ids, u.ID)
		}
		return err
	}, func(t *aligned.Writer, _ []futago.FacilityID) { c.show(t, &done, e.Did()) })
}

func (c *monitorAddCmd) show(t *aligned.Writer, done *templates.TemplateOutcome, effect string) {
	is, were := "is", "set"
	if c.DryRun {
		is, were = "would be", "that would be set"
	}
	for i, u := range done.Uses {
		if u.Paused {
			cli.Row(t, fmt.Sprintf("Node %s stays paused%s. Run futago monitor resume %s %[1]s%[4]s.", u.ID, effect, c.Template, nameFlag(c.Name)))
		} else {
			noun := map[bool]string{true: "Scope", false: "Node"}[u.Scope]
			cli.Row(t, fmt.Sprintf("%s %s %s monitored as %s%s. See futago monitor status --on %[2]s.", noun, u.ID, is, templates.Label(c.Template, c.Name), effect))
		}
		if slices.Contains(done.Nodes, u.ID) && len(done.Monitors) == 0 {
			cli.Row(t, fmt.Sprintf("Node %s %s stored with its new values.", u.ID, is))
		}
		if slices.ContainsFunc(done.Uses[i+1:], func(o templates.Use) bool { return o.On == u.On }) {
			continue
		}
		state := "unchanged"
		if slices.ContainsFunc(u.Monitors, func(name string) bool { return slices.Contains(done.Monitors, name) }) {
			state = were
		}
		cli.Row(t, fmt.Sprintf("Monitors on %s, %s: %s", u.On, state, strings.Join(u.Monitors, ", ")))
	}
}

// nameFlag returns what selects a use in a command.
func nameFlag(use string) string {
	if use == "" {
		return ""
	}
	return " --name " + use
}

// sendIntent has the leader carry out an intent.
func sendIntent(e *cli.Env, cl *client.Client, in templates.TemplateIntent, dry cli.DryRunFlag, out *templates.TemplateOutcome) error {
	return cl.Do(e.Ctx, http.MethodPost, templates.UsesPath+dry.Request(e), cli.NewKey(), in, out)
}
