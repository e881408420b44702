package trigger

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/text/lazy"
)

// shellPattern finds the alternatives and ranges that a shell expands in a file name, and an agent does not.
var shellPattern = lazy.MustCompile(`\{[^{}/\\]*,[^{}/\\]*\}|\[[!^]?(?:\w-\w)+\]`)

// Mistakes returns why a schedule would run its unit at the wrong time or for the wrong day, or a watch would find no file.
// written is the trigger without the site's zone, as is the unit.
func (x *Trigger) Mistakes(written *futago.Trigger, u futago.JobUnit, site sitezone.Zone, now time.Time) (list []*futago.Fact) {
	if x.File != nil && !x.Disabled {
		if pattern := shellPattern().FindString(x.File.Path); pattern != "" {
			return []*futago.Fact{jobfact.ShellPattern.New(pattern)}
		}
	}
	if x.schedule == nil || x.Disabled || x.Temporary {
		return nil
	}
	fallback := cmp.Or(string(site), "UTC")
	namesNoZone := written.Schedule.TimeZone == "" && written.Schedule.Calendar == ""
	switch {
	case namesNoZone && u.TimeZone != "" && x.differsFrom(u.TimeZone, now, time.DateTime):
		list = append(list, jobfact.ScheduleLacksZone.New(u.ID, u.TimeZone, fallback))
	case u.TimeZone == "" && slices.Contains(work.Uses(&u), work.DayInput) && x.differsFrom(fallback, now, time.DateOnly):
		list = append(list, jobfact.UnitLacksZone.New(u.ID, x.Zone().String(), fallback))
	}
	u.TimeZone = site.Or(u.TimeZone)
	return append(list, x.EarlyClocks(&u, now)...)
}

// differsFrom reports whether a due time of the coming year reads otherwise in another zone.
func (x *Trigger) differsFrom(name string, now time.Time, layout string) bool {
	other, err := zone.Load(name)
	return err == nil && slices.ContainsFunc(x.Plan(now, now.AddDate(1, 0, 0), 366), func(due time.Time) bool {
		return due.In(other).Format(layout) != due.In(x.Zone()).Format(layout)
	})
}

// CarryOver keeps today's one run from being repeated or lost by an edit of the schedule. It returns the change
// of the plan and a note, or nil. lastDue is that of the trigger's last session, if it must not run twice a day.
func (x *Trigger) CarryOver(before *Trigger, s futago.TriggerState, lastDue, now time.Time) (*batch.Change, *futago.Fact) {
	if x.schedule == nil || x.Disabled || before.schedule == nil || before.Disabled {
		return nil, nil
	}
	midnight, tomorrow := x.dayAround(now)
	was, next := before.Plan(midnight, tomorrow, 2), x.Plan(midnight, tomorrow, 2)
	if len(was) != 1 || len(next) != 1 || was[0].Equal(next[0]) || batch.IndexOf(s.Changes, next[0]) >= 0 {
		return nil, nil
	}
	isToday := func(t time.Time) bool { return !t.Before(midnight) && t.Before(tomorrow) }
	stillPlanned := slices.ContainsFunc(s.Changes, func(c batch.Change) bool { return moved(c) && !c.Done && !c.Cancel && isToday(c.Due) })
	covered := stillPlanned || isToday(lastDue)
	old := changeOf(s, was[0])
	switch {
	case covered && next[0].After(now):
		return &batch.Change{Due: next[0].UTC(), At: next[0].UTC(), Cancel: true}, jobfact.BeginsTomorrow.New(x.Name)
	case !covered && !next[0].After(now) && was[0].After(now) && !old.Cancel:
		old.Due = next[0].UTC()
		return &old, jobfact.KeepsToday.New(x.Name, clock(x.local(old.At)))
	}
	return nil, nil
}

// dayAround returns the midnights before and after a time, in the schedule's zone.
func (x *Trigger) dayAround(t time.Time) (from, until time.Time) {
	year, month, day := x.local(t).Date()
	from = time.Date(year, month, day, 0, 0, 0, 0, x.Zone())
	return from, from.AddDate(0, 0, 1)
}

// IsOnlyRunOfDay reports whether the schedule has no other due time on the day of one.
func (x *Trigger) IsOnlyRunOfDay(due time.Time) bool {
	from, until := x.dayAround(due)
	return len(x.Plan(from, until, 2)) == 1
}

// EarlyClocks finds the times of day in a unit that have always passed when the schedule starts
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
