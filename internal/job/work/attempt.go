package work

import (
	"cmp"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/run/found"
)

// attempt is a stored session as a tree.
type attempt struct {
	*batch.Session
	jobs []*job // each before those within it
	byID map[futago.JobID]*job
}

// job is a job of a session with its definition.
type job struct {
	futago.SessionJob
	def   *futago.Job
	runs  []futago.SessionRun
	outer *job
	inner []*job

	blocker futago.JobID // see attempt.blockerOf
	judged  bool
}

func newAttempt(s *batch.Session) *attempt {
	a := &attempt{Session: s, byID: map[futago.JobID]*job{}}
	top := batch.Find(&s.Start.Unit.Job, s.Start.Job)
	if top != nil {
		a.grow(top, nil, s.States())
	}
	for _, r := range s.Runs {
		j := a.byID[r.Job]
		if j != nil {
			j.runs = append(j.runs, r)
		}
	}
	return a
}

func (a *attempt) grow(def *futago.Job, outer *job, states map[futago.JobID]*futago.SessionJob) *job {
	j := &job{def: def, outer: outer}
	if states[def.ID] != nil {
		j.SessionJob = *states[def.ID]
	}
	j.Job = def.ID
	a.jobs, a.byID[def.ID] = append(a.jobs, j), j
	for i := range def.Jobs {
		j.inner = append(j.inner, a.grow(&def.Jobs[i], j, states))
	}
	return j
}

func (j *job) ended() bool { return j.State == futago.JobEnded }

// around returns the job itself or the nearest net around it that matches, or nil.
func (j *job) around(matches func(*job) bool) *job {
	for j != nil && !matches(j) {
		j = j.outer
	}
	return j
}

// kept reports whether the session took all of the job's result from an earlier one.
func (j *job) kept() bool { return len(j.runs) == 1 && j.runs[0].From != "" && j.runs[0].Node == "" }

// skipper returns the job or net whose skip applies to a job that has not begun, or nil.
func (j *job) skipper() *job {
	if !j.StartedAt.IsZero() && j.Reason != futago.JobSkipped {
		return nil
	}
	var outermost *job // the jobs in a skipped net only repeat its reason
	for k := j; k != nil; k = k.outer {
		if k.Skip || k.WasSkip || k.Reason == futago.JobSkipped {
			outermost = k
		}
	}
	return outermost
}

// overruler returns the job or net around it that an operator has ended or stopped as normal, or nil.
func (j *job) overruler() *job {
	return j.around(func(k *job) bool {
		return k.ended() && k.Status == futago.JobNormal && (k.Reason == futago.JobSet || k.Reason == futago.JobStopped)
	})
}

func rank(s futago.JobStatus) int {
	return slices.Index([]futago.JobStatus{futago.JobWarning, futago.JobAbnormal}, s) + 1
}

// hadTurn reports whether a job's status is its own, and not the value of a skip or an unmet condition.
func (j *job) hadTurn() bool {
	return j.ended() && (j.outer == nil || (j.Reason != futago.JobUnmet && j.Reason != futago.JobSkipped))
}

// worstWithin returns the rank of the worst end of the jobs in a net.
func (j *job) worstWithin() (worst int) {
	for _, k := range j.inner {
		worst = max(worst, k.worstWithin())
		if k.hadTurn() {
			worst = max(worst, rank(k.Status))
		}
	}
	return worst
}

// blockerOf returns the job whose end kept one from its turn. It returns "" for a branch that a
// session without failures would not have taken either.
func (a *attempt) blockerOf(j *job) futago.JobID {
	if j.judged {
		return j.blocker
	}
	j.judged = true
	cut := j.around(func(k *job) bool {
		return k.Status != "" && (k.Reason == futago.JobStopped || k.Reason == futago.JobSet)
	})
	switch {
	case j.Reason != futago.JobUnmet && cut != nil:
		j.blocker = cut.Job
	case j.outer != nil && j.outer.Reason == futago.JobUnmet:
		j.blocker = a.blockerOf(j.outer)
	default:
		j.def.When.Each(func(c *futago.JobCondition) {
			if j.blocker == "" && c.Job != "" && c.Unit == "" && acceptsSuccess(c) {
				j.blocker = a.failureBehind(c.Job)
			}
		})
		j.blocker = cmp.Or(j.blocker, a.failedFinder(j))
	}
	return j.blocker
}

// failedFinder returns the job to blame if one lacks the success of a job whose value it uses, or "".
func (a *attempt) failedFinder(j *job) (blocker futago.JobID) {
	if !a.Start.SafeDefaults {
		return ""
	}
	for _, id := range a.Start.Unit.Finders(j.def) {
		isNamed := false
		j.def.When.Each(func(c *futago.JobCondition) { isNamed = isNamed || c.Job == id && c.Unit == "" })
		if finder := a.byID[id]; finder != nil && !isNamed && finder.Status != futago.JobWarning {
			blocker = cmp.Or(blocker, a.failureBehind(id))
		}
	}
	return blocker
}

// failureBehind returns the job to blame if one has not ended normal, or "".
func (a *attempt) failureBehind(id futago.JobID) futago.JobID {
	j := a.byID[id]
	switch {
	case j == nil: // it is outside the part that was started
		return id
	case !j.ended(), j.Reason == futago.JobSkipped:
		return ""
	case j.Reason == futago.JobUnmet, j.Status == "":
		return a.blockerOf(j)
	case j.Status == futago.JobNormal:
		return ""
	}
	for _, k := range j.inner {
		if k.hadTurn() && k.Status == j.Status {
			return a.failureBehind(k.Job)
		}
	}
	return id
}

// acceptsSuccess is false for the condition of an error handler or of a branch for another end value.
func acceptsSuccess(c *futago.JobCondition) bool {
	byValue := c.Values == "" || c.Values.Has(0)
	return byValue && (c.Ended == nil || slices.Contains(c.Ended, futago.JobNormal))
}

// onEachNode reports whether a job must succeed on each of its nodes.
func onEachNode(def *futago.Job) bool {
	return def.OnNodes() && (def.Nodes == "" || def.Nodes == futago.JobOnAll)
}

// resultOfRun returns what a run says about its node.
func (a *attempt) resultOfRun(r *futago.SessionRun) Result {
	result := Result{State: Owed, Status: r.Status, Value: r.Value, Session: a.Start.ID}
	good := r.Status == futago.JobNormal || r.Status == futago.JobWarning
	switch {
	case r.From != "":
		result.State, result.Session = Done, r.From
	case r.Accepted != "":
		result.State, result.Why, result.By = Waived, ResultSet, r.Accepted
	case r.End == futago.RunNotStarted && r.Status == futago.JobNormal:
		result.State, result.Why = Waived, NodeRemoved
	case r.End == futago.RunIndeterminate && r.Status == futago.JobNormal:
		result.State, result.Why = Waived, Assumed
	case r.Interrupted && good: // a command may exit with 0 when it is stopped
		result.State, result.Status = Unknown, futago.JobAbnormal
	case good:
		result.State = Done
	case r.End == futago.RunIndeterminate:
		result.State = Unknown
	}
	return result
}

// observe returns what the session says about a job that is no net. It reports false if it says
// nothing: the job is marked to be skipped in this session, or its result was kept.
func (a *attempt) observe(j *job) (seen JobRecord, _ bool) {
	seen = JobRecord{Job: j.Job, At: j.EndedAt, State: Owed, Session: a.Start.ID}
	if !j.ended() {
		seen.At = a.Start.StartedAt
	}
	closed := j.around(func(k *job) bool { return slices.Contains(a.Start.Closed, k.def.Calendar) }) != nil
	skipper, overruler := j.skipper(), j.overruler()
	switch {
	case j.kept():
		return seen, false
	case len(j.runs) == 1 && j.runs[0].Accepted != "": // also if its turn does not come
		seen.Result = Result{State: Waived, Why: ResultSet, By: j.runs[0].Accepted, Value: j.runs[0].Value, Session: a.Start.ID}
		seen.At = a.Start.StartedAt
	case j.outer == nil && j.Reason == futago.JobSkipped && rank(j.Status) > 0:
		a.observeEnd(j, &seen)
	case closed && j.StartedAt.IsZero():
		seen.State = Unneeded
	case skipper != nil && skipper.def.Skip:
		seen.State = Unneeded
		return seen, false
	case skipper != nil:
		seen.State, seen.Why, seen.By = Waived, Skipped, skipper.Detail
		if skipper.WasSkip {
			seen.By = skipper.SkipDetail
		}
	case !j.ended():
		seen.Pending = true
		seen.begun = !j.StartedAt.IsZero()
		if slices.ContainsFunc(j.runs, func(r futago.SessionRun) bool {
			return r.State == futago.JobRunning && r.End == futago.RunIndeterminate
		}) {
			seen.State = Unknown
		}
	case j.Reason == futago.JobUnmet && a.blockerOf(j) == "":
		seen.State = Unneeded
	case overruler != nil && (j.Reason != futago.JobRan || j.Status != futago.JobNormal):
		seen.State, seen.Why, seen.By, seen.At = Waived, ResultSet, overruler.Detail, overruler.EndedAt
		seen.Value = overruler.Value
	case j.Reason == futago.JobUnmet, j.StartedAt.IsZero() && j.Status == "":
		seen.Blocker = a.blockerOf(j)
	default:
		a.observeEnd(j, &seen)
	}
	seen.Output = found.Merged(&a.Start, j.def, j.runs)
	return seen, true
}

// observeEnd enters the end of a job that has had its turn.
func (a *attempt) observeEnd(j *job, seen *JobRecord) {
	seen.Status, seen.Value = j.Status, j.Value
	switch j.Status {
	case futago.JobNormal, futago.JobWarning:
		seen.State = Done
	case "": // its net was ended while it ran
		seen.Status = futago.JobAbnormal
	default:
	}
	for i := range j.runs {
		run := &j.runs[i]
		switch result := a.resultOfRun(run); {
		case result.State == Unknown && seen.State == Owed && (j.Reason != futago.JobSet || j.Status == ""):
			seen.State = Unknown
		case result.State == Waived && seen.Status == futago.JobNormal:
			seen.State, seen.Why, seen.By = Waived, result.Why, result.By
		}
		if run.Child != "" && run.Value != 0 && seen.Failed() {
			seen.Nested = j.def.Start.Unit
		}
	}
}

// observeNet returns the failure of a net that ended worse than its jobs, or else how it has ended.
func (a *attempt) observeNet(j *job) (seen JobRecord, failed bool) {
	seen = JobRecord{Job: j.Job, Net: true, At: j.EndedAt, State: Unneeded, Session: a.Start.ID}
	overruler := j.overruler()
	switch {
	case overruler != nil:
		seen.State, seen.Why, seen.By, seen.At = Waived, ResultSet, overruler.Detail, overruler.EndedAt
	case j.hadTurn() && rank(j.Status) > j.worstWithin():
		seen.State, seen.Status, seen.Value = Owed, j.Status, j.Value
		if j.Status == futago.JobWarning {
			seen.State = Done
		}
		return seen, true
	}
	return seen, false
}
