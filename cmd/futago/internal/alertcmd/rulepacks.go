package alertcmd

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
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

// Run stores the rules that do not exist yet, and gives the others what their pack has gained.
func (c *ruleAddCmd) Run(e *cli.Env) error {
	list, err := packs.Rules(c.Packs, c.On)
	if err != nil {
		return err
	}
	updated := 0
	return cli.Call(e, func(cl *client.Client, written *[]resource.Object) error {
		var changes []eventrule.Rule
		changes, updated, err = packChanges(e, cl, list)
		if err != nil {
			return err
		}
		path := eventrule.Rules.Path()
		if updated == 0 {
			q := url.Values{"keep_existing": {"true"}, "dry_run": {strconv.FormatBool(c.DryRun)}}
			return cl.Do(e.Ctx, http.MethodPost, path+"?"+q.Encode(), cli.NewKey(), list, written)
		}
		*written = []resource.Object{}
		if len(changes) == 0 {
			return nil
		}
		return cl.Do(e.Ctx, http.MethodPost, path+cli.DryRunQuery(c.DryRun), cli.NewKey(), changes, written)
	}, func(t *aligned.Writer, written []resource.Object) {
		effect := "added"
		if c.DryRun {
			effect = "that would be added"
		}
		text := fmt.Sprintf("Rules %s: %d. Existing and unchanged: %d.", effect, len(written)-updated, len(list)-len(written))
		if updated > 0 {
			text += fmt.Sprintf(" Updated: %d.", updated)
		}
		cli.Row(t, text+e.Did())
	})
}

// packChanges returns the rules of packs that the cluster lacks or has in an earlier form, and how many are the latter.
func packChanges(e *cli.Env, cl *client.Client, list []eventrule.Rule) (changes []eventrule.Rule, updated int, _ error) {
	var stored []eventrule.Rule
	if err := cl.Get(e.Ctx, eventrule.Rules.Path(), nil, &stored); err != nil {
		return nil, 0, err
	}
	for i := range list {
		r := &list[i]
		k := slices.IndexFunc(stored, func(s eventrule.Rule) bool { return s.Name == r.Name })
		if k < 0 {
			changes = append(changes, *r)
		} else if completed, changed := packs.Completed(&stored[k], r); changed {
			changes, updated = append(changes, completed), updated+1
		}
	}
	return changes, updated, nil
}
