package catalog

import (
	"context"
	"encoding/json"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// earlierTemplates has the replaced definitions of the site's templates, while monitors come from them.
const earlierTemplates record.Class[templates.Template] = "template version"

// templateSite is the stored configuration that the templates' plans build on.
type templateSite struct {
	templates.Site
	all     []templates.Available
	library templates.Library
}

// readSite reads the templates with their monitors and dependencies. Secrets are masked.
func (e Editor) readSite(ctx context.Context, x *node.Index) (templateSite, error) {
	r := e.Replica
	shared, err := sharedMonitors.Of(r).Get(ctx, r)
	if err != nil {
		return templateSite{}, err
	}
	monitors, err := unshared(ctx, e.records(), shared)
	if err != nil {
		return templateSite{}, err
	}
	return siteWith(ctx, r.Records(), x, monitors)
}

// viewSite is [Editor.readSite] for a caller that changes no monitor, and so can share them with others.
func viewSite(ctx context.Context, r *task.Replica, x *node.Index) (templateSite, error) {
	monitors, err := sharedMonitors.Of(r).Get(ctx, r)
	if err != nil {
		return templateSite{}, err
	}
	return siteWith(ctx, r.Records(), x, monitors)
}

func siteWith(ctx context.Context, r record.Reader, x *node.Index, monitors []monitoring.Monitor) (s templateSite, err error) {
	if s.library, err = readLibrary(ctx, r); err != nil {
		return s, err
	}
	s.Index, s.Monitors = x, monitors
	if s.Dependencies, err = alert.Dependencies.All(ctx, r); err != nil {
		return s, err
	}
	s.all = s.library.Available(s.Monitors)
	return s, nil
}

func readLibrary(ctx context.Context, r record.Reader) (l templates.Library, err error) {
	if l.Own, err = templates.Templates.All(ctx, r); err != nil {
		return l, err
	}
	docs, err := r.Scan(ctx, string(earlierTemplates), record.Range{})
	if err != nil {
		return l, err
	}
	l.Earlier = map[string]*templates.Template{}
	for _, d := range docs {
		l.Earlier[d.Name] = new(templates.Template)
		if err := json.Unmarshal(d.Value, l.Earlier[d.Name]); err != nil {
			return l, err
		}
	}
	return l, nil
}

// Survey returns the survey as of the last commit.
var sharedSurvey = &task.Shared[*task.View[templates.Survey]]{New: func() *task.View[templates.Survey] {
	return task.Watch(func(ctx context.Context, r *task.Replica, _ templates.Survey) (none templates.Survey, _ error) {
		s, err := viewSite(ctx, r, r.Machine.Index())
		if err != nil {
			return none, err
		}
		return templates.NewSurvey(s.all, s.Site), nil
	}, task.Nodes, task.Class(monitoring.Monitors.Class), task.Class(alert.Dependencies.Class), task.Class(templates.Templates.Class), task.Class(earlierTemplates))
}}

// Survey returns the templates and their nodes as of the last commit.
func Survey(ctx context.Context, r *task.Replica) (templates.Survey, error) {
	return sharedSurvey.Of(r).Get(ctx, r)
}
