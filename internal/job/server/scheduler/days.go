package scheduler

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/task"
)

// ManualStarts returns a start for each requested day, as the unit's schedule would have made it.
// At least one is not left out.
func ManualStarts(ctx context.Context, replica *task.Replica, req batch.BusinessDays, now time.Time) (list []Manual, _ error) {
	u, err := replica.ZonedUnit(ctx, req.Unit)
	if err != nil {
		return nil, err
	}
	nodes, err := Narrowing(replica, &u, req)
	if err != nil {
		return nil, err
	}
	if req.Day == "" {
		m, err := Unscheduled(&u, req.JobStart, now)
		m.Cause.Nodes = nodes
		return []Manual{m}, cmp.Or(err, m.checkValues(&u))
	}
	days, errDays := req.Days()
	home, errZone := zone.Load(cmp.Or(u.TimeZone, "UTC"))
	schedules, err := schedulesOf(ctx, replica, &u, req)
	if err := cmp.Or(errDays, errZone, err); err != nil {
		return nil, err
	}
	p := makeUp{req: req, unit: &u, home: home, schedules: schedules, usesDay: usageOf(&u.Job)["session.day"] > 0}
	if p.clock, err = time.Parse("15:04", cmp.Or(req.Time, "12:00")); err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "%q is not a valid time of day", req.Time).WithAction("write it like 23:30")
	}
	for _, day := range days {
		m, err := p.nestedOrOwn(ctx, replica, day)
		if err == nil && !m.LeftOut {
			err = m.refusePlanned(ctx, replica.Store, schedules, now, "; for an additional run, choose another --time")
		}
		if err != nil {
			return nil, err
		}
		m.Day = day.Format(time.DateOnly)
		if nodes != nil {
			m.Cause.Nodes = nodes
		}
		list = append(list, m)
	}
	if !slices.ContainsFunc(list, func(m Manual) bool { return !m.LeftOut }) {
		return nil, futago.Errorf(futago.CodeInvalid, "no schedule of unit %q is due on these days", u.ID).WithAction("start the days one by one")
	}
	return list, nil
}

// schedulesOf returns the schedules that start the requested job. Disabled ones count if there is no other.
func schedulesOf(ctx context.Context, replica *task.Replica, u *futago.JobUnit, req batch.BusinessDays) (list []*trigger.Trigger, _ error) {
	all, errTriggers := replica.ZonedTriggers(ctx)
	definitions, errCalendars := replica.ZonedCalendars(ctx)
	calendars, err := calendar.Compile(definitions)
	if err := cmp.Or(errTriggers, errCalendars, err); err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(t futago.Trigger) bool {
		return t.Schedule == nil || t.Temporary || t.Start.Unit != u.ID || req.Trigger != "" && t.Name != req.Trigger ||
			batch.Find(batch.Find(&u.Job, t.Start.Job), cmp.Or(req.Job, u.ID)) == nil
	})
	if req.Trigger != "" && len(all) == 0 {
		return nil, futago.Errorf(futago.CodeInvalid, "no schedule named %q starts %s", req.Trigger, cmp.Or(req.Job, u.ID)).WithAction("see futago triggers")
	}
	enabled := slices.ContainsFunc(all, func(t futago.Trigger) bool { return !t.Disabled })
	for _, t := range all {
		if t.Disabled && enabled {
			continue
		}
		t.Disabled = false
		x, err := trigger.New(t, calendars)
		if err != nil {
			return nil, fmt.Errorf("trigger %s: %w", t.Name, err)
		}
		list = append(list, x)
	}
	return list, nil
}

// makeUp works out the runs of other days than today.
type makeUp struct {
	req       batch.BusinessDays
	unit      *futago.JobUnit
	home      *time.Location
	schedules []*trigger.Trigger
	clock     time.Time // the requested time of day
	usesDay   bool
	units     []futago.JobUnit // all, once they are needed
}

func at(day, clock time.Time, in *time.Location) time.Time {
	return time.Date(day.Year(), day.Month(), day.Day(), clock.Hour(), clock.Minute(), 0, 0, in)
}

// due returns a schedule's time on a day, and whether it is due then 0, 1 or more times.
// The day is session.day if the jobs use that, and otherwise trigger.date.
func (p *makeUp) due(x *trigger.Trigger, day time.Time) (due time.Time, count int) {
	own := x.Zone()
	in := own
	if p.usesDay {
		in = p.home
	}
	from := at(day, time.Time{}, in)
	times := x.Plan(from, at(day.AddDate(0, 0, 1), time.Time{}, in), 2)
	if p.req.Time != "" {
		return at(day, p.clock, in).In(own), min(len(times), 1)
	}
	if len(times) > 0 {
		return times[0], len(times)
	}
	return at(day, cmp.Or(x.After(from), at(day, p.clock, in)).In(in), in).In(own), 0
}

const dueLayout = "2006-01-02 15:04 MST"

func (p *makeUp) start(day time.Time) (Manual, error) {
	if len(p.schedules) == 0 {
		return p.startAt("manual", at(day, p.clock, p.home))
	}
	candidates := slices.DeleteFunc(slices.Clone(p.schedules), func(x *trigger.Trigger) bool {
		_, count := p.due(x, day)
		return count == 0
	})
	if len(candidates) == 0 && p.req.LastDay != "" {
		return Manual{LeftOut: true, Note: "left out: no schedule is due on this day"}, nil
	} else if len(candidates) == 0 {
		candidates = p.schedules
	}
	x := candidates[0]
	if len(candidates) > 1 {
		return Manual{}, futago.Errorf(futago.CodeInvalid, "the run of %s could be that of trigger %s or %s", day.Format(time.DateOnly), x.Name, candidates[1].Name).
			WithAction("choose one with --trigger")
	}
	due, count := p.due(x, day)
	m, err := p.startAt(x.Name, due)
	given := x.Variables(m.Cause.Values)
	maps.Copy(given, m.Variables)
	m.Variables, m.schedule = given, x
	m.Cause.Nodes = x.Cause(nil, due).Nodes
	m.Note += " by trigger " + x.Name + []string{", which has no run on this day", "", ", which has further runs on this day (see --time)"}[count]
	if own := due.In(p.home).Format(time.DateOnly); own != due.Format(time.DateOnly) {
		m.Note += "; in the unit's time zone that is " + own
	}
	return m, err
}

func (p *makeUp) startAt(name string, due time.Time) (Manual, error) {
	m, err := manual(p.unit, p.req.JobStart, dueValues(name, due))
	m.Cause.Due, m.Note = due, "as if due at "+due.Format(dueLayout)
	return m, cmp.Or(err, m.checkValues(p.unit))
}
