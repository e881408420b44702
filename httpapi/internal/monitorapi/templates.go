package monitorapi

import (
	"cmp"
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/site/service"
)

type templatePlanInput struct {
	rest.Consistent
	Template string   `query:"template" required:"true" maxLength:"64"`
	Names    []string `query:"name,explode" required:"true" maxItems:"1000" doc:"Nodes, enrolled agents or scopes."`
	Set      []string `query:"set,explode" maxItems:"50" doc:"Values of parameters, as NAME=VALUE."`
	Replace  bool     `query:"replace" doc:"Rewrite the monitors that they have from the template."`
	Action   string   `query:"action" enum:"set,pause,resume,drop" doc:"What to do for the named nodes alone. Without it, a node with values gets copies of the monitors."`
	Unset    []string `query:"unset,explode" maxItems:"50" doc:"With the action set: parameters whose own values the nodes give up."`
	Use      string   `query:"use" maxLength:"32" doc:"The name of a further use. Default: the nodes' first use."`
	Offer    bool     `query:"offer" doc:"Take the values that are not given from each node's offer."`
}

type templateUsesInput struct {
	rest.Consistent
	Node string `query:"node" required:"true" maxLength:"512"`
}

func templateRoutes(r routes) {
	tags := []string{"monitoring"}
	rest.Handle(r, huma.Operation{
		OperationID: "list-available-templates", Path: templates.AvailablePath, Tags: tags, Summary: "List the site's and the shipped templates",
		Description: "Sorted by name.",
	}, rest.Writes("monitors").As(futago.RoleViewer), func(ctx context.Context, _ service.Monitors, in *struct{ rest.Consistent }) ([]templates.Available, error) {
		return availableTemplates(ctx, r.Caller(ctx))
	})
	plan := huma.Operation{
		OperationID: "plan-template", Path: templates.PlanPath, Tags: tags, Summary: "Plan the use of a template",
		Description: "Changes nothing. It previews a POST to " + templates.UsesPath + ", and lists the monitors to test.",
	}
	rest.Errors(&plan, http.StatusNotFound, http.StatusConflict)
	rest.Handle(r, plan, rest.Writes("monitors"), func(ctx context.Context, _ service.Monitors, in *templatePlanInput) (templates.Plan, error) {
		return planTemplate(ctx, r.Caller(ctx), in)
	})
	uses := huma.Operation{
		OperationID: "list-template-uses", Path: templates.UsesPath, Tags: tags, Summary: "List a node's templates with its values",
		Description: "Sorted by template.",
	}
	rest.Errors(&uses, http.StatusNotFound)
	rest.Handle(r, uses, rest.Reads("monitors"), func(ctx context.Context, _ service.Monitors, in *templateUsesInput) ([]templates.AppliedTemplate, error) {
		return templateUses(ctx, r.Caller(ctx), futago.FacilityID(in.Node))
	})
	use := huma.Operation{
		OperationID: "use-template", Method: http.MethodPost, Path: templates.UsesPath, Tags: tags, Summary: "Apply, pause, resume or drop a template",
		Description: "Changes the nodes, the template's scope, its monitors and its dependency together, or nothing. " +
			"A node is created for an agent that has none, and for a name that is given the template's variables.",
	}
	rest.Errors(&use, http.StatusPreconditionFailed)
	rest.Handle(r, use, rest.Writes("monitors"), func(ctx context.Context, monitors service.Monitors, in *rest.Body[templates.TemplateIntent]) (templates.TemplateOutcome, error) {
		var err error
		if in.Body.Offered, err = offeredValues(ctx, r.Caller(ctx), &in.Body); err != nil {
			return templates.TemplateOutcome{}, err
		}
		done, err := monitors.UseTemplate(ctx, r.Actor(ctx), in.Body)
		for i := 0; err == nil && i < len(done.ChangedUses); i++ {
			c := done.ChangedUses[i]
			change := access.Change{Object: monitoring.Monitors.Plural + "/" + c.Monitor, Before: c.Before, After: c.After}
			r.Audit(ctx).Changes = append(r.Audit(ctx).Changes, change)
		}
		for i := 0; err == nil && i < len(done.Differences); i++ {
			r.Audit(ctx).Changes = append(r.Audit(ctx).Changes, access.ImportChange(done.Differences[i]))
		}
		return done, err
	})
	update := huma.Operation{
		OperationID: "update-template", Method: http.MethodPost, Path: templates.UpdatesPath, Tags: tags, Summary: "Restore a template's monitors",
		Description: "With restore, those that were removed are created again, together or not at all. The nodes' values, overrides, pauses and the site's edits stay.",
	}
	rest.Errors(&update, http.StatusNotFound)
	rest.Handle(r, update, rest.Writes("monitors"), func(ctx context.Context, monitors service.Monitors, in *rest.Body[templates.TemplateUpdate]) (templates.UpdateOutcome, error) {
		return monitors.UpdateTemplate(ctx, r.Actor(ctx), in.Body)
	})
}

func availableTemplates(ctx context.Context, c rest.Caller) ([]templates.Available, error) {
	survey, err := c.Monitors.TemplateOwners(ctx)
	return survey.Available(), err
}

func templateUses(ctx context.Context, c rest.Caller, node futago.FacilityID) ([]templates.AppliedTemplate, error) {
	nodes, err := c.Nodes.Repository(ctx)
	if err != nil {
		return nil, err
	}
	all, err := availableTemplates(ctx, c)
	if err != nil {
		return nil, err
	}
	monitors, err := service.All(ctx, c.Objects, monitoring.Monitors)
	if err != nil {
		return nil, err
	}
	return templates.UsesOf(all, templates.Site{Index: nodes, Monitors: monitors}, node)
}

func planTemplate(ctx context.Context, c rest.Caller, in *templatePlanInput) (none templates.Plan, err error) {
	request := templates.Request{Names: in.Names, Replace: in.Replace, Action: templates.Action(in.Action), Unset: in.Unset, Use: in.Use}
	if request.Values, err = templates.ParseValues(in.Set); err != nil {
		return none, err
	}
	site, all, err := templateSite(ctx, c)
	if err != nil {
		return none, err
	}
	t, err := templates.FindFor(all, site, in.Template, &request)
	if err != nil {
		return none, err
	}
	intent := templates.TemplateIntent{Template: in.Template, Names: in.Names, Action: request.Action, Values: templates.ValuesOf(request.Values)}
	intent.Use, intent.Offer = in.Use, in.Offer
	if request.Offered, err = offeredValues(ctx, c, &intent); err != nil {
		return none, err
	}
	plan, err := t.Plan(site, request)
	plan.NameClearedUses()
	return plan, err
}

// templateSite returns the available templates, and what their plans build on.
func templateSite(ctx context.Context, c rest.Caller) (site templates.Site, _ []templates.Available, err error) {
	if site.Index, err = c.Nodes.Repository(ctx); err != nil {
		return site, nil, err
	}
	var errs [4]error
	var all []templates.Available
	all, errs[0] = availableTemplates(ctx, c)
	site.Monitors, errs[1] = service.All(ctx, c.Objects, monitoring.Monitors)
	site.Dependencies, errs[2] = service.All(ctx, c.Objects, alert.Dependencies)
	site.Agents, errs[3] = c.Agents.Agents(ctx)
	return site, all, cmp.Or(errs[:]...)
}
