package console

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
)

// topology is a node's place among the dependencies.
type topology struct{ Parents, Behind []futago.FacilityID }

// topologyOf leaves out the dependencies by which a node's alerts wait for its own ping.
func (c *console) topologyOf(ctx context.Context, x *node.Index, id futago.FacilityID) (t topology) {
	if !c.reads("dependencies") {
		return t
	}
	around := resource.Referring(resource.ClassFacility, x.Places(id)...)
	dependencies, _ := service.Within(ctx, c.o.Services.Objects, alert.Dependencies, around) // without them, no links are drawn
	nodesOf := func(places []futago.FacilityID) (nodes []futago.FacilityID) {
		for _, place := range places {
			nodes = append(nodes, x.Nodes(place)...)
		}
		return nodes
	}
	for _, d := range dependencies {
		if slices.Equal(d.On, d.Parents) {
			continue
		}
		dependent, parents := nodesOf(d.On), nodesOf(d.Parents)
		if slices.Contains(dependent, id) {
			t.Parents = append(t.Parents, parents...)
		}
		if slices.Contains(parents, id) {
			t.Behind = append(t.Behind, dependent...)
		}
	}
	others := func(nodes []futago.FacilityID) []futago.FacilityID {
		slices.Sort(nodes)
		return slices.DeleteFunc(slices.Compact(nodes), func(node futago.FacilityID) bool { return node == id })
	}
	return topology{others(t.Parents), others(t.Behind)}
}

// splitScopes takes the scopes through which nodes share a template out of the site's own.
func (c *console) splitScopes(ctx context.Context, scopes []*scopeRow) (own, ofTemplates []*scopeRow) {
	var survey templates.Survey
	if c.reads("monitors") {
		survey, _ = c.o.Services.Monitors.TemplateOwners(ctx) // without it, all scopes are listed together
	}
	for _, s := range scopes {
		if s.Scopes == nil && survey.IsScope(s.ID) {
			ofTemplates = append(ofTemplates, s)
		} else {
			own = append(own, s)
		}
	}
	return own, ofTemplates
}
