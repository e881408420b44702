package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

type templatePlanInput struct {
	Consistent
	Template string   `query:"template" required:"true" maxLength:"64"`
	Names    []string `query:"name,explode" required:"true" maxItems:"1000" doc:"Nodes, enrolled agents or scopes."`
	Set      []string `query:"set,explode" maxItems:"50" doc:"Values of parameters, as NAME=VALUE."`
	Replace  bool     `query:"replace" doc:"Rewrite the monitors that they have from the template."`
}

func (a *API) templateOperations(api huma.API) {
	tags := []string{"monitoring"}
	read(a, api, huma.Operation{
		OperationID: "list-available-templates", Path: templates.AvailablePath, Tags: tags, Summary: "List the site's and the shipped templates",
		Description: "Sorted by name.",
	}, futago.RoleViewer, func(ctx context.Context, in *struct{ Consistent }) (*body[[]templates.Available], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		site, err := listed(ctx, a, templates.Templates)
		return &body[[]templates.Available]{templates.All(site)}, err
	})
	plan := huma.Operation{
		OperationID: "plan-template", Path: templates.PlanPath, Tags: tags, Summary: "Plan the use of a template",
		Description: "Changes nothing. To apply the template, send the reply's repository, monitors and dependencies to their own paths, in this order.",
	}
	errorsOf(&plan, http.StatusNotFound, http.StatusConflict)
	read(a, api, plan, monitoring.Monitors.Write, a.planTemplate)
}

func (a *API) planTemplate(ctx context.Context, in *templatePlanInput) (_ *body[templates.Plan], err error) {
	request := templates.Request{Names: in.Names, Replace: in.Replace}
	if request.Values, err = templates.ParseValues(in.Set); err != nil {
		return nil, err
	}
	site, all, err := a.templateSite(ctx, in.Consistent)
	if err != nil {
		return nil, err
	}
	t, err := templates.Find(all, in.Template)
	if err != nil {
		return nil, err
	}
	plan, err := t.Plan(site, request)
	return &body[templates.Plan]{plan}, err
}

// templateSite returns the available templates, and what their plans build on.
func (a *API) templateSite(ctx context.Context, c Consistent) (site templates.Site, _ []templates.Available, err error) {
	if site.Index, err = a.repository(ctx, c); err != nil {
		return site, nil, err
	}
	var errs [4]error
	var own []templates.Template
	own, errs[0] = listed(ctx, a, templates.Templates)
	site.Monitors, errs[1] = listed(ctx, a, monitoring.Monitors)
	site.Dependencies, errs[2] = listed(ctx, a, alert.Dependencies)
	site.Agents, errs[3] = a.backend(ctx).Agents(ctx)
	return site, templates.All(own), cmp.Or(errs[:]...)
}

// listed returns all objects of a kind, with masked secrets. It ignores the caller's limits,
// so its routes must be closed to limited roles.
func listed[T any](ctx context.Context, a *API, k *resource.Declaration[T]) ([]T, error) {
	b, err := optional[objectBackend](a)
	if err != nil {
		return nil, err
	}
	objects, err := b.ListObjects(ctx, k, record.Range{})
	list := make([]T, len(objects))
	for i := 0; err == nil && i < len(list); i++ {
		err = json.Unmarshal(objects[i].Value, &list[i])
	}
	return list, err
}
