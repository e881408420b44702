package main

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"text/tabwriter"

	"github.com/futago/futago"
	"github.com/futago/futago/client"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/eventrule/packs"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/yamljson"
)

type ruleShippedCmd struct {
	Packs []string `arg:"" name:"pack" optional:"" help:"Print the rules of these as YAML, for rule test or rule set."`
}

// Run lists the packs, or prints their rules.
func (c *ruleShippedCmd) Run(e *env) error {
	if len(c.Packs) == 0 {
		all := packs.All()
		return e.print(all, func(t *tabwriter.Writer) {
			row(t, "PACK", "RULES", "DESCRIPTION")
			for _, p := range all {
				row(t, p.Name, strconv.Itoa(len(p.Rules)), p.Description)
			}
		})
	}
	list, err := packs.Rules(c.Packs, "")
	if err != nil {
		return err
	}
	return e.print(list, func(t *tabwriter.Writer) {
		_ = yamljson.Write(t, list) // Flush reports write errors
	})
}

type ruleAddCmd struct {
	Packs  []string          `arg:"" name:"pack" help:"See futago rule shipped."`
	On     futago.FacilityID `help:"Only for this node or scope. Default: every sender."`
	DryRun bool              `help:"Validate and report the effect without changing anything."`
}

// Run stores the rules that do not exist yet.
func (c *ruleAddCmd) Run(e *env) error {
	list, err := packs.Rules(c.Packs, c.On)
	if err != nil {
		return err
	}
	total := len(list)
	return call(e, func(cl *client.Client, added *[]resource.Object) error {
		q := url.Values{"keep_existing": {"true"}, "dry_run": {strconv.FormatBool(c.DryRun)}}
		err := cl.Do(e.ctx, http.MethodPost, eventrule.Rules.Path()+"?"+q.Encode(), newKey(), list, added)
		// A manager before 0.6.0 refuses the parameter. A rule that is invalid is refused again.
		if e.written.Status == http.StatusUnprocessableEntity {
			return c.addUnlisted(e, cl, list, added)
		}
		return err
	}, func(t *tabwriter.Writer, added []resource.Object) {
		effect := "added"
		if c.DryRun {
			effect = "that would be added"
		}
		row(t, fmt.Sprintf("Rules %s: %d. Existing and unchanged: %d.%s", effect, len(added), total-len(added), e.did()))
	})
}

// addUnlisted stores the rules that the manager does not list.
func (c *ruleAddCmd) addUnlisted(e *env, cl *client.Client, list []eventrule.Rule, added *[]resource.Object) error {
	var stored []eventrule.Rule
	path := eventrule.Rules.Path()
	if err := cl.Get(e.ctx, path, nil, &stored); err != nil {
		return err
	}
	list = slices.DeleteFunc(list, func(r eventrule.Rule) bool {
		return slices.ContainsFunc(stored, func(s eventrule.Rule) bool { return s.Name == r.Name })
	})
	*added = []resource.Object{}
	if len(list) == 0 {
		return nil
	}
	return cl.Do(e.ctx, http.MethodPost, path+dryRunQuery(c.DryRun), newKey(), list, added)
}
