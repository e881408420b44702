package alertcmd

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/eventrule/packs"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/text/aligned"
)

type ruleShippedCmd struct {
	Packs []string `arg:"" name:"pack" optional:"" help:"Print the rules of these as YAML, for rule test or rule set."`
}

// Run lists the packs, or prints their rules.
func (c *ruleShippedCmd) Run(e *cli.Env) error {
	if len(c.Packs) == 0 {
		all := packs.All()
		return e.Print(all, func(t *aligned.Writer) {
			cli.Row(t, "PACK", "RULES", "DESCRIPTION")
			for _, p := range all {
				cli.Row(t, p.Name, strconv.Itoa(len(p.Rules)), p.Description)
			}
		})
	}
	list, err := packs.Rules(c.Packs, "")
	if err != nil {
		return err
	}
	return e.Print(list, func(t *aligned.Writer) {
		_ = yamljson.Write(t, list) // Flush reports write errors
	})
}

type ruleAddCmd struct {
	Packs  []string          `arg:"" name:"pack" help:"See futago rule shipped."`
	On     futago.FacilityID `help:"Only for this node or scope. Default: every sender."`
	DryRun bool              `help:"Validate and report the effect without changing anything."`
}

// Run stores the rules that do not exist yet.
func (c *ruleAddCmd) Run(e *cli.Env) error {
	list, err := packs.Rules(c.Packs, c.On)
	if err != nil {
		return err
	}
	return cli.Call(e, func(cl *client.Client, written *[]resource.Object) error {
		q := url.Values{"keep_existing": {"true"}, "dry_run": {strconv.FormatBool(c.DryRun)}}
		return cl.Do(e.Ctx, http.MethodPost, eventrule.Rules.Path()+"?"+q.Encode(), cli.NewKey(), list, written)
	}, func(t *aligned.Writer, written []resource.Object) {
		effect := "added"
		if c.DryRun {
			effect = "that would be added"
		}
		text := fmt.Sprintf("Rules %s: %d. Existing and unchanged: %d.", effect, len(written), len(list)-len(written))
		cli.Row(t, text+e.Did())
	})
}
