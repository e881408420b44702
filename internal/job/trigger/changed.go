package trigger

import (
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/runfact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// nextChange returns the index of the earliest changed run that is still to come, or -1.
func nextChange(changes []batch.Change) int {
	first := -1
	for i, c := range changes {
		if !c.Done && (first < 0 || c.At.Before(changes[first].At)) {
			first = i
		}
	}
	return first
}

// without returns a filtered copy, which is nil if it is empty.
func without[T any](list []T, drop func(T) bool) (kept []T) {
	for _, v := range list {
		if !drop(v) {
			kept = append(kept, v)
		}
	}
	return kept
}

func moved(c batch.Change) bool { return !c.At.Equal(c.Due) }

// local returns a time in the schedule's time zone.
func (x *Trigger) local(t time.Time) time.Time { return t.In(x.schedule.Zone()) }

// obsolete reports whether the schedule or its calendar no longer has a changed run. A moved run stays.
func (x *Trigger) obsolete(c batch.Change) bool {
	return !moved(c) && len(x.Plan(c.Due, c.Due.Add(1), 1)) == 0
}

func handled(s futago.TriggerState, i int) Step {
	s.Changes = slices.Clone(s.Changes)
	s.Changes[i].Done = true
	return Step{State: s}
}

func (x *Trigger) dropChange(s futago.TriggerState, i int, why string) Step {
	step := handled(s, i)
	step.report(x, "the run of %s is left out: %s", clock(x.local(s.Changes[i].Due)), why)
	return step
}

// changedRun handles a changed run whose time has come.
func (x *Trigger) changedRun(s futago.TriggerState, i int, now Now) Step {
	c, step := s.Changes[i], handled(s, i)
	switch {
	case c.Cancel:
		return x.dropChange(s, i, fact.Text(x.describe(c)))
	case x.obsolete(c):
		return x.dropChange(s, i, "it is no longer in the schedule")
	case now.Pauses.At(c.At, now.Time) != nil:
		step.Due = x.local(c.Due)
		step.withhold(x, now, c.At, x.dueValues(step.Due))
	case now.Sub(c.At) > x.late:
		step.State.Problem = fmt.Sprintf("it was due at %s, but could not be started in time", clock(x.local(c.At)))
		step.missDue(x, []time.Time{x.local(c.Due)}, 1, workfact.TooLate.New())
		step.missed(x, "%s: no session was started", step.State.Problem)
	default:
		step.Due = x.local(c.Due)
		step.start(x, now, x.dueValues(step.Due))
	}
	return step
}

// describe says what an operator has changed about a run, or returns nil.
func (x *Trigger) describe(c batch.Change) *futago.Fact {
	var changes []*futago.Fact
	if c.Cancel {
		changes = append(changes, runfact.Cancelled.New())
	} else if moved(c) {
		changes = append(changes, runfact.Moved.New(clock(x.local(c.Due)), clock(x.local(c.At))))
	}
	for _, id := range c.Hold {
		if id != "" || !c.Cancel {
			changes = append(changes, runfact.Held.New(id))
		}
	}
	for _, id := range c.Skip {
		changes = append(changes, runfact.Skipped.New(id))
	}
	if changes == nil {
		return nil
	}
	return runfact.Changed.New(changes, c.By, c.Comment)
}

func (x *Trigger) planned(c batch.Change) futago.PlannedStart {
	p := futago.PlannedStart{At: x.local(c.At), Trigger: x.Name, Unit: x.Start.Unit, Job: x.Start.Job, ChangeFact: x.describe(c)}
	p.Change = fact.Text(p.ChangeFact)
	if moved(c) {
		p.Due, p.MovedTo = x.local(c.Due), x.local(c.At)
	}
	if c.Cancel {
		p.Problem = "cancelled"
	}
	return p
}

// Starts is Plan with the operators' changes. A moved run appears at both of its times.
func (x *Trigger) Starts(s futago.TriggerState, from, until time.Time, most int) (list []futago.PlannedStart) {
	if x.schedule == nil || x.Disabled {
		return nil
	}
	for _, due := range x.Plan(from, until, most) {
		p := x.planned(changeOf(s, due))
		if !p.Due.IsZero() {
			p.At, p.Problem = due, "moved"
		}
		list = append(list, p)
	}
	for _, c := range s.Changes {
		if moved(c) && !c.At.Before(from) && c.At.Before(until) {
			list = append(list, x.planned(c))
		}
	}
	slices.SortStableFunc(list, func(a, b futago.PlannedStart) int { return a.At.Compare(b.At) })
	return list[:min(len(list), most)]
}

func changeOf(s futago.TriggerState, due time.Time) batch.Change {
	if i := batch.IndexOf(s.Changes, due); i >= 0 {
		return s.Changes[i]
	}
	return batch.Change{Due: due.UTC(), At: due.UTC()}
}

// Outlook returns when the trigger next starts a session, and warns of changes that no longer apply.
func (x *Trigger) Outlook(s futago.TriggerState, now time.Time) (next time.Time, warnings []string) {
	if len(s.Changes) == 0 || x.schedule == nil || x.Disabled {
		return x.After(now), nil
	}
	for _, c := range s.Changes {
		if !c.Done && x.obsolete(c) {
			warnings = append(warnings, fmt.Sprintf("it is no longer due at %s, so this has no effect: %s", clock(x.local(c.Due)), fact.Text(x.describe(c))))
		}
	}
	for _, p := range x.Starts(s, now.Add(1), now.AddDate(10, 0, 0), 2*len(s.Changes)+1) {
		if p.Problem == "" {
			return p.At, warnings
		}
	}
	return next, warnings
}

// Zone returns the time zone of a trigger that has a schedule.
func (x *Trigger) Zone() *time.Location { return x.schedule.Zone() }

// expired reports whether a change is no longer needed. A cancelled run keeps its skips and holds for a make-up run.
func expired(c batch.Change, now time.Time) bool {
	if c.Cancel && len(c.Skip)+len(c.Hold) > 0 {
		now = now.Add(-batch.MakeUpWindow)
	}
	return c.Done && !c.Due.After(now)
}
