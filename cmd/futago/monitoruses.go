package main

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/alecthomas/kong"

	"github.com/futago/futago"
	"github.com/futago/futago/client"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/private"
)

type monitorUsesCmd struct {
	Node string `arg:"" help:"ID of the node."`
}

// Run lists a node's templates.
func (c *monitorUsesCmd) Run(e *env) error {
	return call(e, func(cl *client.Client, out *[]templates.AppliedTemplate) error {
		return cl.Get(e.ctx, templates.UsesPath, url.Values{"node": {c.Node}}, out)
	}, func(t *tabwriter.Writer, list []templates.AppliedTemplate) {
		row(t, "TEMPLATE", "THROUGH", "STATE", "VALUES")
		for _, a := range list {
			var values []string
			for _, name := range slices.Sorted(maps.Keys(a.Values)) {
				values = append(values, name+"="+printable(a.Values[name]))
			}
			state := "active"
			if a.Paused {
				state = "paused"
			}
			row(t, a.Template, a.On, state, strings.Join(values, " "))
		}
	})
}

type monitorUseCmd struct {
	Template string   `arg:"" help:"See futago monitor uses."`
	Nodes    []string `arg:"" name:"node" help:"The nodes. No other node changes."`
	dryRunFlag
}

// Run pauses, resumes or drops the nodes' use of the template, as the subcommand is named.
func (c *monitorUseCmd) Run(e *env, k *kong.Context) error {
	action := templates.Action(k.Selected().Name)
	q := url.Values{"template": {c.Template}, "name": c.Nodes, "action": {string(action)}, "consistency": {"strong"}}
	return call(e, func(cl *client.Client, out *[]templates.Use) error {
		var plan templates.Plan
		err := cl.Get(e.ctx, templates.PlanPath, q, &plan)
		*out = plan.Uses
		if err != nil || c.DryRun {
			return err
		}
		return storePlan(e, cl, &plan)
	}, func(t *tabwriter.Writer, uses []templates.Use) {
		done := map[templates.Action]string{templates.Pause: "paused", templates.Resume: "resumed", templates.Drop: "dropped"}[action]
		for _, u := range uses {
			row(t, fmt.Sprintf("Template %s %s on node %s.", c.Template, c.outcome(done), u.ID))
		}
	})
}

// storeMonitors refuses to overwrite what another command has recorded for its nodes since the plan was made.
func storeMonitors(e *env, cl *client.Client, plan *templates.Plan) error {
	var others []monitoring.Monitor
	for _, m := range plan.Monitors {
		base, shared := plan.Bases[m.Name]
		if !shared {
			others = append(others, m)
			continue
		}
		ctx := client.WithRevision(e.ctx, private.Key{})
		path := objectPath(monitoring.Monitors.Info, m.Name)
		var stored monitoring.Monitor
		if err := cl.Get(ctx, path, url.Values{"consistency": {"strong"}}, &stored); err != nil {
			return err
		}
		if !reflect.DeepEqual(stored, base) {
			return futago.Errorf(futago.CodeConflict, "monitor %s was changed meanwhile", m.Name).WithAction("repeat the command")
		}
		if err := cl.Do(ctx, http.MethodPut, path, newKey(), m, nil); err != nil {
			return err
		}
	}
	if len(others) == 0 {
		return nil
	}
	return cl.Do(e.ctx, http.MethodPost, monitoring.Monitors.Path(), newKey(), others, nil)
}
