package jobservice

import (
	"cmp"
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/jobtext"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/resource/tzdata/zone"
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
	if err := scheduler.CheckSize(x, &u, start.Job); err != nil {
		return nil, err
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
	return scheduler.Plan(ctx, replica, planned)
}
