package trigger

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/resource/tzdata/zone"
)

// Warnings says what an operator may not expect of a schedule that is being set. before is the
// trigger that it replaces, or nil.
func (x *Trigger) Warnings(before *Trigger, u *futago.JobUnit, now time.Time) (list []string) {
	if x.schedule == nil || x.Disabled {
		return nil
	}
	own := x.Zone()
	name := cmp.Or(u.TimeZone, "UTC")
	home, err := zone.Load(name)
	if err == nil && slices.Contains(work.Uses(u), work.DayInput) {
		for _, due := range x.Plan(now, now.AddDate(1, 0, 0), 366) {
			day := due.In(home).Format(time.DateOnly)
			if day != due.In(own).Format(time.DateOnly) {
				list = append(list, fmt.Sprintf("its run at %s has the business day %s, because unit %s is in %s; give both the same time_zone", clock(due.In(own)), day, u.ID, name))
				break
			}
		}
	}
	for _, f := range x.EarlyClocks(u, now) {
		list = append(list, fact.Text(f))
	}
	if before == nil || before.schedule == nil || before.Disabled {
		return list
	}
	year, month, day := now.In(own).Date()
	midnight := time.Date(year, month, day, 0, 0, 0, 0, own)
	was, next := before.Plan(midnight, midnight.AddDate(0, 0, 1), 2), x.Plan(midnight, midnight.AddDate(0, 0, 1), 2)
	switch {
	case len(was) != 1 || len(next) != 1 || was[0].After(now) == next[0].After(now):
	case next[0].After(now):
		list = append(list, fmt.Sprintf("it was due at %s, and now runs again today; to prevent that, use futago trigger cancel %s next", clock(was[0]), x.Name))
	default:
		list = append(list, fmt.Sprintf("it no longer runs today, because %s has passed; to make that up, use futago jobs run %s --day %s --missing", clock(next[0]), u.ID, midnight.Format(time.DateOnly)))
	}
	return list
}

// EarlyClocks warns of the times of day in a unit that have always passed when the schedule starts
// it in the afternoon or evening. They most likely mean the next morning.
func (x *Trigger) EarlyClocks(u *futago.JobUnit, now time.Time) (list []*futago.Fact) {
	home, err := zone.Load(cmp.Or(u.TimeZone, "UTC"))
	next := x.After(now)
	if err != nil || next.IsZero() {
		return nil
	}
	year, month, day := next.In(home).Date()
	midnight := time.Date(year, month, day, 0, 0, 0, 0, home)
	start := cmp.Or(append(x.Plan(midnight, next, 1), next)...).In(home) // the first of that day
	if start.Hour() < 12 {
		return nil
	}
	check := func(job futago.JobID, t futago.ClockTime) {
		at, err := t.On(start)
		if err == nil && at.Before(start) {
			list = append(list, jobfact.EarlyClock.New(t, job, start.Format("15:04"), fmt.Sprintf("%d:%02d", at.Hour()+24, at.Minute())))
		}
	}
	batch.First(batch.Find(&u.Job, x.Start.Job), func(j *futago.Job) bool {
		j.When.Each(func(c *futago.JobCondition) { check(j.ID, c.Time) })
		for _, d := range j.Deadlines {
			check(j.ID, d.Time)
		}
		return false
	})
	return list
}
