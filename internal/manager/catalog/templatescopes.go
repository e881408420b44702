package catalog

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// usersOfScope is [templates.ScopeUsers] for the stored configuration.
func (e Editor) usersOfScope(ctx context.Context, template futago.FacilityID) ([]string, error) {
	linksTo := func(scope futago.FacilityID) ([]resource.Link, error) {
		return e.catalog().Users(ctx, kinds.Scopes, string(scope))
	}
	ownerOf := func(l resource.Link) string { return e.ownerOf(ctx, l) }
	return templates.ScopeUsers(e.Replica.Machine.Index(), template, linksTo, ownerOf)
}

// ownerOf returns the template of the object that has a link, or "". An unreadable one counts as the site's own.
func (e Editor) ownerOf(ctx context.Context, l resource.Link) string {
	switch l.Kind {
	case monitoring.Monitors.Name:
		m, _, _ := monitoring.Monitors.Records().Get(ctx, e.Replica.Records(), l.Object)
		return m.From.Owner()
	case alert.Dependencies.Name:
		d, _, _ := alert.Dependencies.Records().Get(ctx, e.Replica.Records(), l.Object)
		return d.From.Owner()
	}
	return ""
}

// inUse is [templates.Site.InUse]. What cannot be read counts as in use, so that it is left alone.
func (e Editor) inUse(ctx context.Context) func(resource.Target) bool {
	return func(t resource.Target) bool {
		if t.Class == resource.ClassFacility {
			users, err := e.usersOfScope(ctx, futago.FacilityID(t.Name))
			return err != nil || len(users) > 0
		}
		links, err := e.catalog().Users(ctx, monitoring.Monitors, t.Name)
		return err != nil || slices.ContainsFunc(links, func(l resource.Link) bool { return !l.Pattern && e.ownerOf(ctx, l) == "" })
	}
}

// extensions names what applies to further nodes because they join the scopes of templates.
func (e Editor) extensions(ctx context.Context, w *templates.Writes) ([]string, error) {
	if len(w.Joined) == 0 {
		return nil, nil
	}
	return w.Extensions(func(scope futago.FacilityID) ([]string, error) { return e.usersOfScope(ctx, scope) })
}
