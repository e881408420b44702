package monitorcmd

import (
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"strconv"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
)

// sendIntent has the leader carry out an intent.
func sendIntent(e *cli.Env, cl *client.Client, in templates.TemplateIntent, dry cli.DryRunFlag, out *templates.TemplateOutcome) error {
	err := cl.Do(e.Ctx, http.MethodPost, templates.UsesPath+dry.Request(e), cli.NewKey(), in, out)
	unknownRoute := e.Written.Status == http.StatusMethodNotAllowed || e.Written.Status == http.StatusNotFound && lacksUses(e, cl)
	if err == nil || !unknownRoute || in.Use != "" {
		return err
	}
	plan, err := fetchPlan(e, cl, in)
	if err != nil {
		return err
	}
	for _, w := range plan.Warnings {
		fmt.Fprintf(e.Err, "Warning: %s\n", cli.Printable(w))
	}
	*out = plan.Outcome()
	if dry.DryRun {
		return nil
	}
	return storePlan(e, cl, &plan)
}

// The rest is for managers before 0.6.0, which only plan.

// lacksUses reports whether the manager is older than 0.5.0, and so cannot record a node's values.
func lacksUses(e *cli.Env, cl *client.Client) bool {
	return futago.CodeOf(cl.Get(e.Ctx, templates.UsesPath, nil, new([]templates.AppliedTemplate))) == futago.CodeNotFound
}

func fetchPlan(e *cli.Env, cl *client.Client, in templates.TemplateIntent) (plan templates.Plan, _ error) {
	q := url.Values{"template": {in.Template}, "name": in.Names, "replace": {strconv.FormatBool(in.Replace)}, "consistency": {"strong"}}
	for name, value := range in.Values {
		q.Add("set", name+"="+string(value))
	}
	if in.Action != templates.Set || len(in.Unset) > 0 || !lacksUses(e, cl) {
		q["action"], q["unset"] = []string{string(in.Action)}, in.Unset
	}
	err := cl.Get(e.Ctx, templates.PlanPath, q, &plan)
	return plan, err
}

func storePlan(e *cli.Env, cl *client.Client, plan *templates.Plan) error {
	if plan.Repository != nil {
		if err := cl.Do(e.Ctx, http.MethodPut, cli.RepositoryPath, cli.NewKey(), plan.Repository, nil); err != nil {
			return err
		}
	}
	if err := storeMonitors(e, cl, plan); err != nil {
		return fmt.Errorf("not all monitors were set: %w", err)
	}
	if len(plan.Dependencies) > 0 {
		if err := cl.Do(e.Ctx, http.MethodPost, alert.Dependencies.Path(), cli.NewKey(), plan.Dependencies, nil); err != nil {
			return fmt.Errorf("the monitors run, but dependency %s was not created: %w", plan.Dependencies[0].Name, err)
		}
	}
	for _, path := range plan.Removals {
		if err := cl.Do(e.Ctx, http.MethodDelete, "/api/v1/"+path, cli.NewKey(), nil, nil); err != nil {
			return fmt.Errorf("%s was not removed: %w", path, err)
		}
	}
	return nil
}

// storeMonitors refuses to overwrite what another command has recorded for its nodes since the plan was made.
func storeMonitors(e *cli.Env, cl *client.Client, plan *templates.Plan) error {
	var others []monitoring.Monitor
	for _, m := range plan.Monitors {
		base, shared := plan.Bases[m.Name]
		if !shared {
			others = append(others, m)
			continue
		}
		ctx := client.WithRevision(e.Ctx)
		path := cli.ObjectPath(monitoring.Monitors.Info, m.Name)
		var stored monitoring.Monitor
		if err := cl.Get(ctx, path, url.Values{"consistency": {"strong"}}, &stored); err != nil {
			return err
		}
		if !reflect.DeepEqual(stored, base) {
			return futago.Errorf(futago.CodeConflict, "monitor %s was changed meanwhile", m.Name).WithAction("repeat the command")
		}
		if err := cl.Do(ctx, http.MethodPut, path, cli.NewKey(), m, nil); err != nil {
			return err
		}
	}
	if len(others) == 0 {
		return nil
	}
	return cl.Do(e.Ctx, http.MethodPost, monitoring.Monitors.Path(), cli.NewKey(), others, nil)
}
