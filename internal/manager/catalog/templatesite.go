package catalog

import (
	"context"
	"encoding/json"
	"sync/atomic"

	"github.com/futago/futago/internal/alert"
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
func readSite(ctx context.Context, r record.Reader, x *node.Index) (templateSite, error) {
	return readSiteWith(ctx, r, x, decodeMonitor)
}

// viewSite is [readSite] for a caller that changes nothing inside a monitor, and so can share it with others.
func viewSite(ctx context.Context, r record.Reader, x *node.Index) (templateSite, error) {
	reading := newSharedReading()
	s, err := readSiteWith(ctx, r, x, reading.decode)
	if err == nil {
		reading.publish()
	}
	return s, err
}

func readSiteWith(ctx context.Context, r record.Reader, x *node.Index, decode monitorDecoder) (s templateSite, err error) {
	if s.library, err = readLibrary(ctx, r); err != nil {
		return s, err
	}
	s.Index = x
	if s.Monitors, err = readMonitors(ctx, r, decode); err != nil {
		return s, err
	}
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

// Owners surveys the templates and their nodes, and keeps the survey until the configuration changes.
// The zero value is ready for use.
type Owners struct{ last atomic.Pointer[ownersAt] }

type ownersAt struct {
	templates.Survey
	index *node.Index
	step  uint64
}

// Survey returns the survey as of the last commit.
func (o *Owners) Survey(ctx context.Context, r *task.Replica) (none templates.Survey, _ error) {
	b, err := record.Begin(ctx, r.Records(), record.Configuration)
	if err != nil {
		return none, err
	}
	x, last := r.Machine.Index(), o.last.Load()
	if last != nil && last.index == x && last.step == b.Step {
		return last.Survey, nil
	}
	s, err := viewSite(ctx, r.Records(), x)
	if err != nil {
		return none, err
	}
	last = &ownersAt{templates.NewSurvey(s.all, s.Site), x, b.Step}
	o.last.Store(last)
	return last.Survey, nil
}
