package monitorapi

import (
	"cmp"
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/site/subject"
)

type templatePlanInput struct {
	rest.Consistent
	Template string   `query:"template" required:"true" maxLength:"64"`
	Names    []string `query:"name,explode" required:"true" maxItems:"1000" doc:"Nodes, enrolled agents or scopes."`
	Set      []string `query:"set,explode" maxItems:"50" doc:"Values of parameters, as NAME=VALUE."`
	Replace  bool     `query:"replace" doc:"Rewrite the monitors that they have from the template."`
}

func templateRoutes(r routes) {
	tags := []string{"monitoring"}
	rest.Handle(r, huma.Operation{
		OperationID: "list-available-templates", Path: templates.AvailablePath, Tags: tags, Summary: "List the site's and the shipped templates",
		Description: "Sorted by name.",
	}, rest.Writes("monitors").As(futago.RoleViewer), func(ctx context.Context, _ subject.Monitors, in *struct{ rest.Consistent }) ([]templates.Available, error) {
		site, err := subject.All(ctx, r.Caller(ctx).Objects, templates.Templates)
		return templates.All(site), err
	})
	plan := huma.Operation{
		OperationID: "plan-template", Path: templates.PlanPath, Tags: tags, Summary: "Plan the use of a template",
		Description: "Changes nothing. To apply the template, send the reply's repository, monitors and dependencies to their own paths, in this order.",
	}
	rest.Errors(&plan, http.StatusNotFound, http.StatusConflict)
	rest.Handle(r, plan, rest.Writes("monitors"), func(ctx context.Context, _ subject.Monitors, in *templatePlanInput) (templates.Plan, error) {
		return planTemplate(ctx, r.Caller(ctx), in)
	})
}

func planTemplate(ctx context.Context, c rest.Caller, in *templatePlanInput) (none templates.Plan, err error) {
	request := templates.Request{Names: in.Names, Replace: in.Replace}
	if request.Values, err = templates.ParseValues(in.Set); err != nil {
		return none, err
	}
	site, all, err := templateSite(ctx, c)
	if err != nil {
		return none, err
	}
	t, err := templates.Find(all, in.Template)
	if err != nil {
		return none, err
	}
	return t.Plan(site, request)
}

// templateSite returns the available templates, and what their plans build on.
func templateSite(ctx context.Context, c rest.Caller) (site templates.Site, _ []templates.Available, err error) {
	if site.Index, err = c.Site.Repository(ctx); err != nil {
		return site, nil, err
	}
	var errs [4]error
	var own []templates.Template
	own, errs[0] = subject.All(ctx, c.Objects, templates.Templates)
	site.Monitors, errs[1] = subject.All(ctx, c.Objects, monitoring.Monitors)
	site.Dependencies, errs[2] = subject.All(ctx, c.Objects, alert.Dependencies)
	site.Agents, errs[3] = c.Site.Agents(ctx)
	return site, templates.All(own), cmp.Or(errs[:]...)
}
