package scheduler

import (
	"cmp"
	"context"
	"maps"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/credential"
	"github.com/futago/futago/store"
)

// Plan returns what a session would do. It masks the secrets of the session's unit, which then cannot start.
func Plan(ctx context.Context, replica *task.Replica, js futago.JobSession) ([]futago.JobStep, error) {
	nodes, errNodes := replica.Repository(ctx)
	calendars, err := replica.ZonedCalendars(ctx)
	if err := cmp.Or(errNodes, err); err != nil {
		return nil, err
	}
	resource.Mask(&js.Unit)
	js.Given = maps.Clone(js.Given)
	for _, v := range js.Unit.Variables {
		if v.Type == futago.JobTypeSecret && js.Given[v.Name] != "" {
			js.Given[v.Name] = futago.Masked
		}
	}
	w := planWorld{index: nodes, store: replica.Store, ctx: ctx}
	steps, err := engine.Plan(&w, js, calendars)
	if w.err != nil {
		return nil, w.err
	}
	for i := range steps {
		steps[i].Text = credential.MaskSealed(steps[i].Text)
	}
	return steps, err
}

// planWorld is the [engine.World] as of the last commit, where nobody else is in a queue.
type planWorld struct {
	index *node.Index
	store *store.Store
	ctx   context.Context //nolint:containedctx // the life of one plan
	err   error
}

func (w *planWorld) Nodes(id futago.FacilityID) []*futago.Node { return w.index.Members(id) }

func (*planWorld) Places(string) int { return 0 }

func (w *planWorld) Ended(unit, job futago.JobID, since time.Time) []futago.SessionJob {
	ends, err := w.store.JobEnds(w.ctx, unit, job, since)
	if w.err == nil {
		w.err = err
	}
	return ends
}
