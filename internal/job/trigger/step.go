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
	"github.com/futago/futago/internal/job/work"
)

// Step is what becomes of a trigger at one moment.
type Step struct {
	// State is the one after it. Step and Session in it are for whoever takes the step.
	State futago.TriggerState
	// Start, unless nil, has a session begin. It is what the trigger knows of the reason.
	Start map[string]string
	// Due is when a schedule had it due, zero for other reasons.
	Due time.Time
	// Left says that there was a reason, and that it starts nothing.
	Left bool
	// Reports are for the event history.
	Reports []string
	// Facts has the fact of each report.
	Facts []*futago.Fact
	// Missed are the reasons that start nothing although they should. A report says if they are too many to list.
	Missed []work.Miss
}

// Worth reports whether the log must have the step. Others only save looking again.
func (s *Step) Worth() bool { return s.Start != nil || s.Left || len(s.Reports) > 0 }

// Now is the moment of a step.
type Now struct {
	time.Time
	// Running says that the session which the trigger started last has not ended. With if_busy: skip, any session of its unit counts.
	Running bool
	// EveryRun says that a late session cannot cover earlier due times, which are then missed.
	EveryRun bool
	// Pauses are those of the trigger's unit.
	Pauses batch.Pauses
}

// Due looks at the schedule. A step has one session at the most, so it is asked again until
// one is not worth the log.
func (x *Trigger) Due(s futago.TriggerState, now Now) Step {
	i := nextChange(s.Changes)
	if i < 0 || s.Changes[i].At.After(now.Time) {
		return x.dueUntil(s, now, now.Time)
	}
	if s.Seen.IsZero() || s.Changes[i].At.Before(s.Seen) {
		return x.dropChange(s, i, "the trigger was disabled, changed or restored at that time")
	}
	step := x.dueUntil(s, now, s.Changes[i].At) // earlier runs come first
	if step.Worth() {
		return step
	}
	return x.changedRun(step.State, nextChange(step.State.Changes), now)
}

// dueUntil handles the unchanged due times up to until.
func (x *Trigger) dueUntil(s futago.TriggerState, now Now, until time.Time) Step {
	since := s.Seen
	if now.Before(since) || since.IsZero() {
		since = now.Time // a clock was set back; what was due by then is in Done
	}
	var late, lost period
	var missed, covered []time.Time
	var paused time.Time
	for t := range x.schedule.Due(since.Add(1), until.Add(1)) {
		isHandled := done(s.Done, t) || batch.IndexOf(s.Changes, t) >= 0
		if !isHandled && now.Pauses.At(t, now.Time) != nil {
			if lost.count+late.count == 0 {
				paused = t
				until = t
			} else { // the earlier ones come first
				until = t.Add(-1)
			}
			break
		}
		switch {
		case isHandled:
		case now.Sub(t) > x.late:
			lost.add(t)
			missed = appendLatest(missed, t)
		default:
			if late.count > 0 {
				covered = appendLatest(covered, late.last)
			}
			late.add(t)
		}
		if x.Each && late.count > 0 {
			until = t
			break
		}
	}
	if lost.count > 0 {
		since = lost.last // these can still be started, should the clock be set back
	}
	s.Seen, s.Done = until, cover(s.Done, futago.Period{From: since, Until: until})
	s.Changes = without(s.Changes, func(c batch.Change) bool { return expired(c, until) })
	step := Step{State: s}
	if !paused.IsZero() {
		step.Due = paused
		step.withhold(x, now, paused, x.dueValues(paused))
	}
	if lost.count > 0 {
		step.missed(x, "it was due %s, but could not be started in time: no session was started", lost)
		step.missDue(x, missed, lost.count, workfact.TooLate.New())
	}
	if late.count > 1 && now.EveryRun {
		step.missed(x, "it was due %s, but could not be started in time", late)
		step.missDue(x, covered, late.count-1, workfact.TooLate.New())
	} else if late.count > 1 {
		step.report(x, "it was due %s, but could not be started in time: one session covers all of them", late)
	}
	if late.count > 0 {
		step.Due = late.last
		step.start(x, now, x.dueValues(late.last))
	}
	if lost.count > 0 {
		step.State.Problem = fmt.Sprintf("it was due %s, but could not be started in time", lost)
	}
	return step
}

// period is a number of due times.
type period struct {
	count       int
	first, last time.Time
}

func (p *period) add(t time.Time) {
	if p.count++; p.count == 1 {
		p.first = t
	}
	p.last = t
}

// String tells of them in a report.
func (p period) String() string {
	if p.count == 1 {
		return "at " + clock(p.first)
	}
	return fmt.Sprintf("%d times from %s to %s", p.count, clock(p.first), clock(p.last))
}

func clock(t time.Time) string { return t.Format("2006-01-02 15:04 MST") }

func done(list []futago.Period, t time.Time) bool {
	return slices.ContainsFunc(list, func(p futago.Period) bool { return t.After(p.From) && !t.After(p.Until) })
}

// maxPeriods is how many periods a state keeps. There is one, and another for each time that
// something was lost.
const maxPeriods = 8

// cover returns the periods with another one, the latest of them, in order and apart.
func cover(list []futago.Period, add futago.Period) []futago.Period {
	if !add.From.Before(add.Until) {
		return list
	}
	add.From, add.Until = add.From.UTC(), add.Until.UTC()
	kept := make([]futago.Period, 0, len(list)+1)
	for _, p := range list {
		if p.Until.Before(add.From) || add.Until.Before(p.From) {
			kept = append(kept, p)
			continue
		}
		if p.From.Before(add.From) {
			add.From = p.From
		}
		if p.Until.After(add.Until) {
			add.Until = p.Until
		}
	}
	kept = append(kept, add)
	slices.SortFunc(kept, func(a, b futago.Period) int { return a.From.Compare(b.From) })
	return kept[max(0, len(kept)-maxPeriods):]
}

// Next is when something is to be done for a trigger in this state, if no event and no file
// comes: zero for never.
func (x *Trigger) Next(s futago.TriggerState) (at time.Time) {
	switch {
	case x.schedule != nil && s.Seen.IsZero():
		return time.Unix(0, 0)
	case x.schedule != nil:
		at = x.schedule.Next(s.Seen)
	}
	if i := nextChange(s.Changes); i >= 0 && x.schedule != nil && (at.IsZero() || s.Changes[i].At.Before(at)) {
		at = s.Changes[i].At
	}
	if l := s.LeftOut; l != nil {
		if tell := l.Since.Add(x.pause()); at.IsZero() || tell.Before(at) {
			at = tell
		}
	}
	return at
}

// OnEvent deals with an event that the trigger is for.
func (x *Trigger) OnEvent(s futago.TriggerState, id uint64, at time.Time, values map[string]string, now Now) Step {
	s.Event = id
	step := Step{State: s}
	if step.withhold(x, now, at, values) {
		return step
	}
	if now.Sub(at) > x.late {
		step.leave(x, now, values, fmt.Sprintf("it could not be started within %s", x.late))
		return step
	}
	step.start(x, now, values)
	return step
}

// OnFile deals with a file that was found some time ago. When the step is worth nothing, the
// file has to wait: err, with CodeUnavailable, says for what.
func (x *Trigger) OnFile(s futago.TriggerState, age time.Duration, values map[string]string, now Now) (step Step, err error) {
	step.State = s
	if age > x.late {
		step.leave(x, now, values, fmt.Sprintf("it could not be started within %s for file %s on node %s", x.late, values["path"], values["node"]))
		return step, nil
	}
	if why := x.closed(&step.State, now); why != "" {
		return step, futago.Errorf(futago.CodeUnavailable, "trigger %s: %s", x.Name, why).WithAction("the file waits")
	}
	step.start(x, now, values)
	return step, nil
}

// Turn returns the step that starts the session of a waiting file. It reports false while the file must wait.
func (x *Trigger) Turn(s futago.TriggerState, values map[string]string, now Now) (step Step, ok bool) {
	step.State = s
	if x.closed(&step.State, now) != "" {
		return step, false
	}
	step.start(x, now, values)
	return step, true
}

// TooLate reports whether a file that was found some time ago may no longer start a session by itself.
func (x *Trigger) TooLate(age time.Duration) bool { return age > x.late }

// start begins a session, or counts a reason that comes at the wrong time.
func (s *Step) start(x *Trigger, now Now, values map[string]string) {
	if x.IfBusy == batch.SkipIfBusy && now.Running && !now.EveryRun {
		s.Left = true
		return
	}
	if why := x.closed(&s.State, now); why != "" {
		s.leave(x, now, values, why)
		return
	}
	s.Start, s.State.Problem, s.State.Withheld = values, "", 0
	if x.limit.Sessions > 0 {
		s.State.Started = append(s.State.Started, now.UTC())
	}
}

// closed says why no session can be started now, "" when one can.
func (x *Trigger) closed(s *futago.TriggerState, now Now) string {
	// Those that seem to come later were started before a clock was set back.
	s.Started = slices.DeleteFunc(slices.Clone(s.Started), func(t time.Time) bool {
		return now.Sub(t) >= x.limit.Within.D() || t.After(now.Time)
	})
	switch {
	case x.IfBusy == batch.SkipIfBusy && now.Running:
		return "a session of unit " + string(x.Start.Unit) + " has not ended"
	case x.Alone && now.Running && (x.IfBusy == "" || x.File != nil):
		return "session " + s.Session + " has not ended"
	case x.limit.Sessions > 0 && len(s.Started) >= x.limit.Sessions:
		return fmt.Sprintf("it has started %d sessions within %s", len(s.Started), x.limit.Within.D())
	}
	return ""
}

// leave counts a reason that starts nothing. The first one is reported at once, the others
// together, see [Trigger.Tell].
func (s *Step) leave(x *Trigger, now Now, values map[string]string, why string) {
	l := futago.TriggerLeftOut{Since: now.UTC(), Why: why}
	if s.State.LeftOut == nil {
		s.missed(x, "skipping starts: %s. Further skipped starts are counted", why)
	} else {
		l = *s.State.LeftOut
	}
	l.Count++
	if l.Count <= work.MaxSkipped {
		s.miss(x, values, s.Due, fact.Sentence(why))
	} else if l.Count == work.MaxSkipped+1 {
		s.Add(workfact.Unrecorded.New(x.Name, fact.Sentence(why)))
	}
	s.State.LeftOut, s.State.Problem, s.Left = &l, "a start was skipped: "+why, true
}

// pause is how long a report of what was left out waits for more.
func (x *Trigger) pause() time.Duration {
	if x.limit.Sessions > 0 {
		return x.limit.Within.D()
	}
	return futago.DefaultTriggerLimit().Within.D()
}

// Tell reports what was left out, when it is time.
func (x *Trigger) Tell(s futago.TriggerState, now Now) Step {
	step := Step{State: s}
	l := s.LeftOut
	if l == nil || !now.Before(l.Since) && now.Sub(l.Since) < x.pause() {
		return step
	}
	step.State.LeftOut = nil
	reasons := map[string]string{"schedule": "due times", "event": "events", "file": "files"}[x.Kind()]
	step.report(x, "%d %s were skipped since %s: %s", l.Count, reasons, clock(l.Since), l.Why)
	if l.Count > work.MaxSkipped+1 { // the alert may have ended since the first of them
		step.Add(workfact.Unrecorded.New(x.Name, fact.Sentence(l.Why)))
	}
	return step
}

func (s *Step) report(x *Trigger, format string, args ...any) {
	s.Add(runfact.TriggerReport.New(x.Name, fact.Sentence(fmt.Sprintf(format, args...))))
}

// missed reports that a start did not take place.
func (s *Step) missed(x *Trigger, format string, args ...any) {
	s.Add(runfact.StartMissed.New(x.Name, fact.Sentence(fmt.Sprintf(format, args...))))
}

// Add adds a report.
func (s *Step) Add(report *futago.Fact) {
	s.Reports, s.Facts = append(s.Reports, fact.Text(report)), append(s.Facts, report)
}
