package scheduler

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/batch"
	"github.com/futago/futago/manager/internal/task"
)

// nestedOrOwn returns the start that makes up a run which another unit started on a day, or else the unit's own.
func (p *makeUp) nestedOrOwn(ctx context.Context, replica *task.Replica, day, now time.Time) (none Manual, _ error) {
	if p.req.Trigger != "" {
		return p.start(day)
	}
	date := day.Format(time.DateOnly)
	runs, err := allSessions(ctx, replica.Store, futago.SessionQuery{Unit: p.unit.ID, Day: date}, p.selects)
	if err != nil {
		return none, err
	}
	scheduled := len(p.schedules) > 0 && p.req.Time == ""
	settled := func(h futago.SessionHead) bool { return h.Whole.Status == futago.JobNormal || h.MadeUpBy != "" }
	if owing := slices.DeleteFunc(slices.Clone(runs), settled); len(owing) > 0 || scheduled {
		runs = owing
	} else if p.req.Time == "" {
		if err := p.refuseCallers(ctx, replica, day, now); err != nil {
			return none, err
		}
	}
	if len(runs) == 0 {
		return p.start(day)
	}
	h := &runs[0]
	due, by := h.Trigger.Due.In(p.home), batch.StartedBy(h.Trigger)
	other := func(o futago.SessionHead) bool {
		return p.clockOf(&o) != p.clockOf(h) || !maps.Equal(o.Given, h.Given)
	}
	switch {
	case scheduled || slices.ContainsFunc(runs, other):
		return none, futago.Errorf(futago.CodeInvalid, "unit %s has several runs on %s, such as that of %s at %s", p.unit.ID, date, by, p.clockOf(h)).
			WithAction("choose one with --time, --set or --trigger")
	case due.Format(time.DateOnly) != date:
		return none, futago.Errorf(futago.CodeInvalid, "the run of %s was due on another day in the time zone of unit %s", by, p.unit.ID).
			WithAction("resume that session, or start its job with --fresh")
	}
	m, err := p.startAt("manual", due)
	for _, v := range p.unit.Variables {
		if value, given := h.Given[v.Name]; given && value != futago.Masked {
			m.Variables[v.Name] = value
		}
	}
	m.Note += ", for " + by
	return m, err
}

func (p *makeUp) clockOf(h *futago.SessionHead) string {
	return h.Trigger.Due.In(p.home).Format("15:04")
}

// selects reports whether a session is nested, and has the requested time and variables.
func (p *makeUp) selects(h *futago.SessionHead) bool {
	for name, value := range p.req.Variables {
		if was, given := h.Given[name]; given && was != value && was != futago.Masked {
			return false
		}
	}
	return h.Trigger.Run != "" && (p.req.Time == "" || p.clockOf(h) == p.clock.Format("15:04"))
}

// refuseCallers keeps a unit from running for a day on which another may still start it.
func (p *makeUp) refuseCallers(ctx context.Context, replica *task.Replica, day, now time.Time) (err error) {
	if p.units == nil {
		if p.units, err = replica.Store.JobUnits(ctx); err != nil {
			return err
		}
	}
	for _, u := range callers(p.units, p.unit) {
		open, errOpen := replica.Store.Sessions(ctx, futago.SessionQuery{Unit: u.ID, Day: day.Format(time.DateOnly), Open: true, Limit: 1})
		schedules, err := schedulesOf(ctx, replica, u, batch.BusinessDays{})
		if err := cmp.Or(errOpen, err); err != nil {
			return err
		}
		if len(open.Sessions) > 0 {
			return futago.Errorf(futago.CodeConflict, "session %s of %s is open for that day, and starts unit %s too", open.Sessions[0].ID, u.ID, p.unit.ID).
				WithAction("wait for that session; for an additional run, choose a --time")
		}
		for _, x := range schedules {
			due, _ := p.due(x, day)
			if err := (&makeUp{schedules: schedules}).refusePlanned(ctx, replica, due, now); err != nil {
				return err
			}
		}
	}
	return nil
}

// callers returns the units that start one, directly or through others.
func callers(all []futago.JobUnit, first *futago.JobUnit) []*futago.JobUnit {
	list, seen := []*futago.JobUnit{first}, map[futago.JobID]bool{first.ID: true}
	for n := 0; n < len(list); n++ {
		starts := func(j *futago.Job) bool { return j.Start != nil && j.Start.Unit == list[n].ID }
		for i := range all {
			if u := &all[i]; !seen[u.ID] && batch.First(&u.Job, starts) != nil {
				list, seen[u.ID] = append(list, u), true
			}
		}
	}
	return list[1:]
}
