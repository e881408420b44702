package trigger

import (
	"cmp"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

const makeUpAdvice = "to make up a cancelled run, use futago jobs run with --day, and --skip to leave out jobs"

// Operate changes one planned run. It returns the transition to commit, and the run as it is planned then.
func (x *Trigger) Operate(s futago.TriggerState, op batch.PlanOperation, by string, now time.Time) (step Step, run futago.PlannedStart, _ error) {
	if x.schedule == nil || x.Disabled {
		return step, run, invalid("trigger %s is not an enabled schedule, so it has no planned runs", x.Name)
	}
	if s.Seen.After(now) { // the leader's clock is ahead of this one
		now = s.Seen
	}
	c, err := x.selectRun(s, op, now)
	if err == nil {
		err = edit(&c, op, now)
	}
	if err != nil {
		return step, run, err
	}
	c.By, c.Comment = by, cmp.Or(op.Comment, c.Comment)
	run = x.planned(c)
	s.Changes = without(s.Changes, func(old batch.Change) bool { return old.Due.Equal(c.Due) })
	if run.Change != "" {
		s.Changes = append(s.Changes, c)
	}
	if len(s.Changes) > batch.MaxChanges || len(c.Hold)+len(c.Skip) > batch.MaxMarks {
		return step, run, invalid("a trigger has at most %d changed runs, each with %d held or skipped jobs", batch.MaxChanges, batch.MaxMarks).WithAction("use a calendar")
	}
	step.State = s
	step.report(x, "the run of %s was changed: %s", clock(x.local(c.Due)), cmp.Or(run.Change, "restored by "+by))
	return step, run, nil
}

// selectRun returns the one future run that an operation means. A moved run has two times.
func (x *Trigger) selectRun(s futago.TriggerState, op batch.PlanOperation, now time.Time) (none batch.Change, _ error) {
	from, until := op.At, cmp.Or(op.Until, op.At.Add(1))
	if horizon := now.Add(batch.MaxAhead); op.At.IsZero() || until.After(horizon) {
		until = horizon
	}
	within := func(t time.Time) bool { return !t.Before(from) && t.Before(until) }
	runs := without(s.Changes, func(c batch.Change) bool {
		return c.Done || !c.At.After(now) || !within(c.At) && !within(c.Due) || op.Verb != "restore" && x.obsolete(c)
	})
	if !from.After(now) {
		from = now.Add(1)
	}
	for _, due := range x.Plan(from, until, len(s.Changes)+2) {
		if batch.IndexOf(s.Changes, due) < 0 {
			runs = append(runs, changeOf(s, due))
		}
	}
	switch {
	case len(runs) == 0:
		return none, x.noRunAt(s, op.At, now).
			WithAction("see futago trigger plan; for a run that has started, use futago session; %s", makeUpAdvice)
	case len(runs) > 1 && !op.At.IsZero():
		return none, invalid("trigger %s has several runs then", x.Name).WithAction("give the date and time from futago trigger plan")
	}
	c := slices.MinFunc(runs, func(a, b batch.Change) int { return a.At.Compare(b.At) })
	if op.Verb == "move" && !op.To.Equal(c.At) && !op.To.Equal(c.Due) && len(x.Starts(s, op.To, op.To.Add(1), 1)) > 0 {
		return none, invalid("trigger %s already has a run at %s", x.Name, clock(x.local(op.To))).WithAction("choose another time, or cancel this run")
	}
	return c, nil
}

// noRunAt shows both times with their offsets, because the caller's zone may not be the trigger's.
func (x *Trigger) noRunAt(s futago.TriggerState, at, now time.Time) *futago.Error {
	const layout = "2006-01-02 15:04 -07:00"
	if !at.IsZero() {
		next, err := x.selectRun(s, batch.PlanOperation{}, now)
		if err == nil {
			return futago.Errorf(futago.CodeNotFound, "trigger %s has no run to come at %s, within 400 days; its next run is at %s",
				x.Name, at.Format(layout), x.local(next.At).Format(layout))
		}
	}
	return futago.Errorf(futago.CodeNotFound, "trigger %s has no run to come at that time, within 400 days", x.Name)
}

func checkOperation(c *batch.Change, op batch.PlanOperation, now time.Time) error {
	switch {
	case op.Verb == "skip" && op.Job == "":
		return invalid("skip needs a job").WithAction("to leave out the whole run, cancel it")
	case op.Job != "" && !slices.Contains([]string{"hold", "skip", "release"}, op.Verb), !op.To.IsZero() && op.Verb != "move":
		return invalid("job is only for hold, skip and release, and to only for move")
	case op.Verb == "move" && (!op.To.After(now) || op.To.Sub(now) > batch.MaxAhead):
		return invalid("the new time must be within the next 400 days")
	case c.Cancel && !slices.Contains([]string{"cancel", "restore", "move"}, op.Verb):
		return invalid("this run is cancelled").WithAction("restore it first; %s", makeUpAdvice)
	case op.Verb == "restore" && !c.Due.After(now) && c.Cancel:
		return invalid("the original time of this run has passed").WithAction(makeUpAdvice)
	case op.Verb == "restore" && !c.Due.After(now):
		return invalid("the original time of this run has passed").WithAction("move it again, or cancel it")
	case op.Verb == "restore" && c.By == "":
		return invalid("this run has no changes").WithAction("see futago trigger plan")
	case op.Verb == "release" && !slices.Contains(slices.Concat(c.Hold, c.Skip), op.Job):
		return invalid("%s is neither held nor skipped", cmp.Or(string(op.Job), "this run")).WithAction("for a run that has started, use futago session release")
	}
	return nil
}

func edit(c *batch.Change, op batch.PlanOperation, now time.Time) error {
	if err := checkOperation(c, op, now); err != nil {
		return err
	}
	named := func(id futago.JobID) bool { return id == op.Job }
	switch op.Verb {
	case "hold":
		c.Hold = append(without(c.Hold, named), op.Job)
	case "skip":
		c.Skip = append(without(c.Skip, named), op.Job)
	case "release":
		if !slices.Contains(c.Hold, op.Job) {
			c.Skip = without(c.Skip, named)
		}
		c.Hold = without(c.Hold, named)
	case "cancel":
		c.Cancel, c.Comment = true, ""
	case "move":
		c.At = op.To.UTC()
		if c.Cancel {
			c.Cancel, c.Comment = false, ""
		}
	case "restore":
		*c = batch.Change{Due: c.Due, At: c.Due}
	default:
		return invalid("%.20q is not an operation on a planned run", op.Verb)
	}
	return nil
}
