package scheduler

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/unixscript"
)

// nestedOrOwn returns the start that makes up a run which another unit started on a day, or else the unit's own.
func (p *makeUp) nestedOrOwn(ctx context.Context, replica *task.Replica, day time.Time) (none Manual, _ error) {
	if p.req.Trigger != "" {
		return p.start(day)
	}
	date := day.Format(time.DateOnly)
	runs, err := allSessions(ctx, replica, futago.SessionQuery{Unit: p.unit.ID, Day: date}, p.selects)
	if err == nil {
		err = ledger.Ledger{Replica: replica}.MarkMadeUp(ctx, runs)
	}
	if err != nil {
		return none, err
	}
	scheduled := len(p.schedules) > 0 && p.req.Time == ""
	settled := func(h futago.SessionHead) bool { return h.Whole.Status == futago.JobNormal || h.MadeUpBy != "" }
	if owing := slices.DeleteFunc(slices.Clone(runs), settled); len(owing) > 0 || scheduled {
		runs = owing
	} else if len(runs) == 0 {
		if err := p.refuseCallers(ctx, replica, day); err != nil {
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
		return none, futago.Errorf(futago.CodeInvalid, "unit %s has several runs on %s", p.unit.ID, date).WithAction("choose one with %s", p.choices(runs))
	case due.Format(time.DateOnly) != date:
		return none, futago.Errorf(futago.CodeInvalid, "the run of %s was due on another day in the time zone of unit %s", by, p.unit.ID).
			WithAction("use futago job retry with that session")
	}
	m, err := p.startAt("manual", due)
	for _, v := range p.unit.Variables {
		if value, given := h.Given[v.Name]; given && value != futago.Masked {
			m.Variables[v.Name] = value
		}
	}
	m.Note, m.nested = m.Note+", for "+by, h.ID
	return m, err
}

// choices lists the flags that select each of the first runs.
func (p *makeUp) choices(runs []futago.SessionHead) string {
	var list []string
	for _, x := range p.schedules {
		list = append(list, "--trigger "+x.Name)
	}
	for _, h := range runs {
		words := []string{"--time", p.clockOf(&h)}
		for _, name := range slices.Sorted(maps.Keys(h.Given)) {
			if h.Given[name] != futago.Masked {
				words = append(words, "--set", unixscript.Assignment(name, h.Given[name]))
			}
		}
		if flags := strings.Join(words, " "); len(list) < 10 && !slices.Contains(list, flags) {
			list = append(list, flags)
		}
	}
	return strings.Join(list, ", or ")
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

// refuseCallers keeps a unit from running ahead of the run of another that starts it, which would repeat it.
func (p *makeUp) refuseCallers(ctx context.Context, replica *task.Replica, day time.Time) (err error) {
	if p.units == nil {
		if p.units, err = replica.Store.JobUnits(ctx); err != nil {
			return err
		}
	}
	for _, c := range callers(p.units, p.unit) {
		u := c.unit
		sessions, errSessions := allSessions(ctx, replica, futago.SessionQuery{Unit: u.ID, Day: day.Format(time.DateOnly)}, func(h *futago.SessionHead) bool {
			return p.req.Time == "" || p.clockOf(h) == p.clock.Format("15:04")
		})
		schedules, err := schedulesOf(ctx, replica, u, batch.BusinessDays{})
		if err := cmp.Or(errSessions, err); err != nil {
			return err
		}
		due := at(day, p.clock, p.home)
		selected := func(x *trigger.Trigger) bool {
			return p.req.Time == "" || len(x.Plan(due, due.Add(time.Minute), 1)) > 0
		}
		// A unit's own schedule may be due at the same time.
		if (len(sessions) > 0 || slices.ContainsFunc(schedules, selected)) && !slices.ContainsFunc(p.schedules, selected) {
			if i := slices.IndexFunc(sessions, func(h futago.SessionHead) bool { return h.Whole.State != futago.JobEnded }); i >= 0 {
				return stillOpen(&sessions[i])
			}
			return futago.Errorf(futago.CodeConflict, "unit %s runs as part of %s, which has not started it for %s", p.unit.ID, u.ID, day.Format(time.DateOnly)).
				WithAction("retry %s if it has failed, or use futago jobs run %[1]s %s --day %s; for an additional run, choose a --time at which it is not due",
					u.ID, c.job, day.Format(time.DateOnly))
		}
	}
	return nil
}

// caller is a unit and its first job that starts another unit.
type caller struct {
	unit *futago.JobUnit
	job  futago.JobID
}

// callers returns the units that start one, directly or through others.
func callers(all []futago.JobUnit, first *futago.JobUnit) []caller {
	list, seen := []caller{{unit: first}}, map[futago.JobID]bool{first.ID: true}
	for n := 0; n < len(list); n++ {
		starts := func(j *futago.Job) bool { return j.Start != nil && j.Start.Unit == list[n].unit.ID }
		for i := range all {
			if u, j := &all[i], batch.First(&all[i].Job, starts); j != nil && !seen[u.ID] {
				list, seen[u.ID] = append(list, caller{u, j.ID}), true
			}
		}
	}
	return list[1:]
}

// allSessions returns all sessions that a query and a function select, the newest first.
func allSessions(ctx context.Context, replica *task.Replica, q futago.SessionQuery, keep func(*futago.SessionHead) bool) ([]futago.SessionHead, error) {
	list, err := ledger.Sessions(ctx, replica, q)
	return slices.DeleteFunc(list, func(h futago.SessionHead) bool { return !keep(&h) }), err
}

func stillOpen(h *futago.SessionHead) error {
	return workfact.StillOpen.Error(futago.CodeConflict, h.ID)
}
