package configdir

import (
	"context"
	"net/url"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/warning"
	"github.com/futago/futago/internal/site/kinds"
)

// The manager cannot try the write of nodes whose templates the same plan creates. So the plan itself
// says what their templates' scopes mean for them, and the write does not repeat that.

// warnOfScopes names the site's scopes that nodes stay out of, and the stored objects that joining nodes come under.
func (p *Plan) warnOfScopes(ctx context.Context, w *templates.Writes) error {
	t := &p.templates
	if !templates.Recorded(t.Available) {
		return nil
	}
	linksTo := func(scope futago.FacilityID) (links []resource.Link, _ error) {
		err := p.client.Get(ctx, resource.ReferencesPath, url.Values{"to": {kinds.Scopes.Plural + "/" + string(scope)}}, &links)
		if futago.CodeOf(err) == futago.CodeForbidden { // the write still names them
			return nil, nil
		}
		return links, err
	}
	extended, err := w.Extensions(func(scope futago.FacilityID) ([]string, error) {
		return templates.ScopeUsers(t.Index, scope, linksTo, t.ownerOf)
	})
	for _, text := range slices.Concat(w.Beside, extended) {
		warn(ctx, text)
		t.warned = append(t.warned, text)
	}
	return err
}

// ownerOf returns the template of the object that has a link, or "".
func (t *templatePlan) ownerOf(l resource.Link) string {
	monitors, dependencies := t.site.Monitors, t.site.Dependencies
	if i := slices.IndexFunc(monitors, func(m monitoring.Monitor) bool { return m.Name == l.Object }); i >= 0 && l.Kind == monitoring.Monitors.Name {
		return monitors[i].From.Owner()
	}
	if i := slices.IndexFunc(dependencies, func(d alert.Dependency) bool { return d.Name == l.Object }); i >= 0 && l.Kind == alert.Dependencies.Name {
		return dependencies[i].From.Owner()
	}
	return ""
}

// withoutWarned returns a step that does not repeat the warnings of [Plan.warnOfScopes].
func (t *templatePlan) withoutWarned(s step) step {
	run := s.run
	s.run = func(ctx context.Context, key string) error {
		return run(warning.WithReceiver(ctx, func(text string) {
			if !slices.Contains(t.warned, text) {
				warn(ctx, text)
			}
		}), key)
	}
	return s
}
