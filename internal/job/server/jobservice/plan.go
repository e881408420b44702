package jobservice

import (
	"cmp"
	"context"
	"maps"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/job/jobtext"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/text/credential"
	"github.com/futago/futago/store"
)

// PlanJobs returns what a session that starts at a time would do.
func (s Service) PlanJobs(ctx context.Context, start futago.JobStart, at time.Time) ([]futago.JobStep, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	u, err := replica.ZonedUnit(ctx, start.Unit)
	if err != nil {
		return nil, err
	}
	x, err := replica.Repository(ctx)
	if err != nil {
		return nil, err
	}
	calendars, err := replica.ZonedCalendars(ctx)
	if err != nil {
		return nil, err
	}
	if err := scheduler.CheckSize(x, &u, start.Job); err != nil {
		return nil, err
	}
	resource.Mask(&u)
	start.Variables = maps.Clone(start.Variables)
	for _, v := range u.Variables {
		if v.Type == futago.JobTypeSecret && start.Variables[v.Name] != "" {
			start.Variables[v.Name] = futago.Masked
		}
	}
	manual, err := scheduler.Unscheduled(&u, start, at)
	if err != nil {
		return nil, err
	}
	planned := futago.JobSession{ID: "plan", Unit: u, Job: start.Job, Given: manual.Variables, StartedAt: at, Trigger: manual.Cause, SafeDefaults: true}
	if home, err := zone.Load(cmp.Or(u.TimeZone, "UTC")); err == nil {
		filled := planned
		filled.Day = at.In(home).Format(time.DateOnly)
		if jobtext.FormatDates(&filled) == nil { // otherwise the plan shows the variables
			planned.Unit = filled.Unit
		}
	}
	w := planWorld{index: x, store: replica.Store, ctx: ctx}
	steps, err := engine.Plan(&w, planned, calendars)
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
