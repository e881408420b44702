package configdir

import (
	"context"
	"net/url"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// The manager cannot try the write of nodes whose templates the same plan creates. So the plan itself
// says what their templates' scopes mean for them, and the write does not repeat that.

// ownerWrite is the write of some nodes with their templates.
type ownerWrite struct {
	nodes []futago.Node
	// writes are its effects on the site then.
	writes templates.Writes
	then   templates.Site
	// departures are the nodes that leave the scopes of the templates which they drop.
	departures []resource.Departure
}

// scopeWarnings names the site's scopes that nodes stay out of, and the stored objects that joining nodes come under.
// x has the scopes that are stored at present.
func (p *Plan) scopeWarnings(ctx context.Context, x *node.Index, w *ownerWrite) ([]string, error) {
	linksTo := func(scope futago.FacilityID) ([]resource.Link, error) { return p.linksTo(ctx, scope) }
	extended, err := w.writes.Extensions(func(scope futago.FacilityID) ([]string, error) {
		return templates.ScopeUsers(x, scope, linksTo, w.ownerOf)
	})
	return slices.Concat(w.writes.Beside, extended), err
}

// linksTo returns the stored references to a scope, or none if the role cannot read them.
func (p *Plan) linksTo(ctx context.Context, scope futago.FacilityID) (links []resource.Link, _ error) {
	err := p.client.Get(ctx, resource.ReferencesPath, url.Values{"to": {kinds.Scopes.Plural + "/" + string(scope)}}, &links)
	if code := futago.CodeOf(err); code == futago.CodeForbidden || code == futago.CodeNotFound {
		return nil, nil
	}
	return links, err
}

// departureWarnings returns what the manager would say now of the nodes that leave their templates' scopes.
func (p *Plan) departureWarnings(ctx context.Context, w *ownerWrite) (warnings []string, _ error) {
	for _, d := range w.departures {
		links, err := p.linksTo(ctx, d.Scope)
		if err != nil {
			return nil, err
		}
		if users := resource.AppliedToMembers(links); len(users) > 0 {
			warnings = append(warnings, d.Describe(users))
		}
	}
	return warnings, nil
}

// leavesRemovedTemplate reports whether one of a write's nodes has a template that the plan removes or renames, or whose scope it prunes.
func (p *Plan) leavesRemovedTemplate(w *ownerWrite) bool {
	t := &p.templates
	for i := range w.nodes {
		for name := range t.Stored.Of(w.nodes[i].ID) {
			losesScope := p.pruned[resource.Target{Class: resource.ClassFacility, Name: name}]
			if losesScope || !templates.Lookup(t.Available, name).Exists() {
				return true
			}
		}
	}
	return false
}

// ownerOf returns the template of the object that has a link, or "".
func (w *ownerWrite) ownerOf(l resource.Link) string {
	switch l.Kind {
	case monitoring.Monitors.Name:
		all := slices.Concat(w.writes.Monitors, w.then.Monitors)
		if i := slices.IndexFunc(all, func(m monitoring.Monitor) bool { return m.Name == l.Object }); i >= 0 {
			return all[i].From.Owner()
		}
	case alert.Dependencies.Name:
		all := slices.Concat(w.writes.Dependencies, w.then.Dependencies)
		if i := slices.IndexFunc(all, func(d alert.Dependency) bool { return d.Name == l.Object }); i >= 0 {
			return all[i].From.Owner()
		}
	}
	return ""
}

// withoutScopeWarnings returns a step that omits the manager's warnings about scopes. The plan has given
// those of the stored objects that stay, and the others are about objects that the same files add or remove.
func (p *Plan) withoutScopeWarnings(s step, w *ownerWrite) step {
	run := s.run
	s.run = func(ctx context.Context, c *client.Client, key string) error {
		if p.leavesRemovedTemplate(w) { // the manager sees only a part of that change, and the plan has named what it ends
			return run(ctx, c.WithoutWarnings(), key)
		}
		joining, err := p.scopeWarnings(ctx, w.then.Index, w)
		if err != nil {
			return err
		}
		leaving, err := p.departureWarnings(ctx, w)
		if err != nil {
			return err
		}
		return run(ctx, c.WithWarnings(func(text string) {
			if !slices.Contains(joining, text) && !slices.Contains(leaving, text) {
				c.Warn(text)
			}
		}), key)
	}
	return s
}
