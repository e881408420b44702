package sitecmd

import (
	"cmp"
	"fmt"
	"net/url"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/aligned"
)

type ReferencesCmd struct {
	Object string `arg:"" optional:"" help:"List the users of this object instead, such as scopes/SHOP or monitors/ping."`
}

// Run lists references.
func (c *ReferencesCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *[]resource.Link) error {
		return cl.Get(e.Ctx, resource.ReferencesPath, url.Values{"to": {c.Object}}, out)
	}, func(t *aligned.Writer, links []resource.Link) {
		switch {
		case len(links) > 0 && c.Object == "":
			cli.Row(t, "KIND", "NAME", "FIELD", "MISSING OR UNSUITABLE")
		case len(links) > 0:
			cli.Row(t, "KIND", "NAME", "FIELD", "USES")
		case c.Object == "":
			cli.Row(t, "Every reference leads to an object.")
		default:
			cli.Row(t, fmt.Sprintf("Nothing uses %s.", cli.Printable(c.Object)))
		}
		for _, l := range links {
			cli.Row(t, l.Kind, l.Object, cli.Printable(l.Field), cli.Printable(cmp.Or(l.Problem, l.To.Class+" "+l.To.Name)))
		}
	})
}
