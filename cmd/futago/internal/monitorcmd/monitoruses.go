package monitorcmd

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/text/aligned"
)

type monitorUsesCmd struct {
	Node string `arg:"" help:"ID of the node."`
}

// Run lists a node's templates.
func (c *monitorUsesCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *[]templates.AppliedTemplate) error {
		return cl.Get(e.Ctx, templates.UsesPath, url.Values{"node": {c.Node}}, out)
	}, func(t *aligned.Writer, list []templates.AppliedTemplate) {
		cli.Row(t, "TEMPLATE", "THROUGH", "STATE", "VALUES")
		for _, a := range list {
			var values []string
			for _, name := range slices.Sorted(maps.Keys(a.Values)) {
				values = append(values, name+"="+cli.Printable(a.Values[name]))
			}
			if a.Use != "" {
				values = append(values, "(--name "+a.Use+")")
			}
			state := "active"
			if a.Paused {
				state = "paused"
			}
			cli.Row(t, a.Template, a.On, state, strings.Join(values, " "))
		}
	})
}

type monitorUseCmd struct {
	Template string   `arg:"" help:"See futago monitor uses."`
	Nodes    []string `arg:"" name:"node" help:"The nodes. No other node changes."`
	Name     string   `help:"The name of the use. Default: the nodes' first use."`
	cli.DryRunFlag
}

// operatedUse is a node's use with the effect of the whole request.
type operatedUse struct {
	templates.Use
	Effect effect.Effect `json:"effect,omitempty"`
}

// Run pauses, resumes or drops the nodes' use of the template, as the subcommand is named.
func (c *monitorUseCmd) Run(e *cli.Env, k *kong.Context) error {
	action := templates.Action(k.Selected().Name)
	in := templates.TemplateIntent{Template: c.Template, Names: c.Nodes, Action: action, Use: c.Name}
	return cli.Call(e, func(cl *client.Client, out *[]operatedUse) error {
		var done templates.TemplateOutcome
		err := sendIntent(e, cl, in, c.DryRunFlag, &done)
		for _, u := range done.Uses {
			*out = append(*out, operatedUse{u, e.Written.Report.Effect})
		}
		return err
	}, func(t *aligned.Writer, uses []operatedUse) {
		done := map[templates.Action]string{templates.Pause: "paused", templates.Resume: "resumed", templates.Drop: "dropped"}[action]
		for _, u := range uses {
			cli.Row(t, fmt.Sprintf("Template %s %s on node %s%s.", templates.Label(c.Template, c.Name), c.Outcome(done), u.ID, e.Did()))
		}
	})
}
