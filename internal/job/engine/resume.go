package engine

import (
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// maxChecked bounds the jobs and runs of nested sessions that a resume checks in advance.
// Changing it needs a new cluster version.
const maxChecked = 5000

// recovers reports whether the session can be resumed, takes turns, and passes operations to nested sessions.
func (s *session) recovers() bool { return s.ClusterVersion >= clusterversion.V3 }

// unfinished reports whether a job failed or was cut short.
func (j *job) unfinished() bool {
	return j.State == futago.JobEnded && j.Reason != futago.JobSkipped && j.Reason != futago.JobUnmet && (j.Status == futago.JobAbnormal || j.Status == "")
}

// derived reports whether the unit itself skipped a job. It ran nothing, so its result only reflects its conditions.
func (j *job) derived() bool { return j.def.Skip && j.def.Jobs == nil && j.Reason == futago.JobSkipped }

// overruled reports whether an operator has set the job's result.
func (j *job) overruled() bool { return j.Reason == futago.JobSet && j.Status != "" }

func (r *run) succeeded() bool {
	return !r.Interrupted && (r.Status == futago.JobNormal || r.Status == futago.JobWarning)
}

// doubtful reports whether a run neither succeeded nor failed for certain. A command may exit with 0 when it is stopped.
func (r *run) doubtful() bool {
	return !r.succeeded() && (r.End == futago.RunIndeterminate || r.Interrupted && r.Status != futago.JobAbnormal)
}

// resume releases a job, and retries what has not succeeded in it.
func (s *session) resume(i int) *futago.Error {
	j, plan := &s.jobs[i], s.planResume(i)
	if s.jobs[0].HeldBy != "" {
		return s.heldOutside()
	}
	if s.over() && s.origin().IsZero() && cancelled(s.e.wholeOf(s.After)) {
		return refuse("it follows session %s, which was cancelled", s.After).WithAction("if that day is done or not needed, use futago session start %s; otherwise resume it first", s.ID)
	}
	if p := s.newRetries().closedNet(i); p >= 0 && j.State == futago.JobEnded {
		return refuse("net %s was stopped, or does not run now", s.jobs[p].Job).WithAction("%s", s.closedNetHint(p))
	}
	if refused := plan.check(new(maxChecked)); refused != nil {
		return refused
	}
	if plan.empty() && !j.Held {
		title := s.title(i)
		if j.def.ID != s.Unit.ID { // also if the session runs only this job
			title = "job " + string(j.def.ID) + " of session " + s.ID
		}
		return refuse("%s has nothing to resume: no job that it depends on ended abnormal or was stopped", title).
			WithAction("%s", s.insteadOfResume(i))
	}
	plan.apply()
	j.Held, j.WasHeld = false, false
	s.changed(i)
	s.markAll(i)
	return nil
}

// retries is a set of jobs that get another turn. They wait for their conditions and queues again.
type retries struct {
	s      *session
	jobs   []bool
	nested []*retries // of nested sessions that are still open
}

func (s *session) newRetries() *retries { return &retries{s: s, jobs: make([]bool, len(s.jobs))} }

func (s *session) planResume(i int) *retries {
	p := s.newRetries()
	p.collect(i)
	return p
}

func (p *retries) empty() bool { return len(p.nested) == 0 && !slices.Contains(p.jobs, true) }

// collect adds the failures in a job. It leaves out inner nets that have handled theirs.
func (p *retries) collect(i int) {
	s, j := p.s, &p.s.jobs[i]
	if j.State != futago.JobEnded && !j.open() {
		return
	}
	if j.unfinished() && (j.def.Jobs == nil || j.Reason != futago.JobRan) {
		p.add(i)
	}
	if child := s.runningChild(i); child != nil {
		if plan := child.planResume(0); !plan.empty() {
			p.nested = append(p.nested, plan)
		}
	}
	for k := i + 1; k <= j.last; k = s.jobs[k].last + 1 {
		if s.jobs[k].State != futago.JobEnded || s.jobs[k].unfinished() {
			p.collect(k)
		}
	}
}

// add adds a job, the ended nets around it, and the jobs that their results kept from running.
func (p *retries) add(i int) {
	if p.jobs[i] {
		return
	}
	p.jobs[i] = true
	s, j := p.s, &p.s.jobs[i]
	if j.parent >= 0 && s.jobs[j.parent].State == futago.JobEnded {
		p.add(j.parent)
	}
	if t := j.def.Transfer; t != nil && t.Step == futago.JobReceive && i > 0 {
		p.add(i - 1) // the staged files are gone
	}
	for k := i + 1; k <= j.last; k = s.jobs[k].last + 1 {
		if j.Reason != futago.JobRan && s.jobs[k].Reason == futago.JobUnmet {
			p.add(k)
		}
	}
	for _, k := range j.after {
		if next := &s.jobs[k]; (next.Reason == futago.JobUnmet || next.derived() || next.State == futago.JobQueued) && p.closedNet(k) < 0 {
			p.add(k)
		}
	}
}

// closedNet returns a net around a job that neither runs nor ended by itself, or -1.
func (p *retries) closedNet(i int) int {
	for i = p.s.jobs[i].parent; i >= 0; i = p.s.jobs[i].parent {
		net := &p.s.jobs[i]
		if !p.jobs[i] && (net.Stopping || !net.NextAt.IsZero() || net.State == futago.JobEnded && net.Reason != futago.JobRan) {
			break
		}
	}
	return i
}

// check refuses to decide about a run that may have done its work.
func (p *retries) check(allowance *int) *futago.Error {
	for i, retried := range p.jobs {
		j := &p.s.jobs[i]
		if retried && j.child() != "" {
			if refused := p.s.checkChild(i, allowance); refused != nil {
				return refused
			}
			continue
		}
		for n := 0; retried && !j.overruled() && n < len(j.runs); n++ {
			if r := &j.runs[n]; r.doubtful() {
				return refuse("%s may or may not have completed%s", p.s.title(i), where(r)).
					WithAction("%s", p.s.orRepairHint("check there; then futago session start %s %s, or end it with a value, and resume again", p.s.ID, j.Job))
			}
		}
	}
	for _, plan := range p.nested {
		if refused := plan.check(allowance); refused != nil {
			return refused
		}
	}
	return nil
}

func (p *retries) apply() {
	s := p.s
	for i, retried := range p.jobs {
		if !retried {
			continue
		}
		s.retry(i)
		for _, k := range s.jobs[i].after {
			s.jobs[k].Forced = s.jobs[k].Forced && !p.jobs[k] // it must wait for the new result
		}
	}
	s.count()
	for _, plan := range p.nested {
		plan.apply()
	}
}

// retry makes a job wait again. Unlike reset, it keeps what has succeeded and what operators decided.
func (s *session) retry(i int) {
	j := &s.jobs[i]
	before, runs := j.SessionJob, j.runs
	nested, partial, derived := j.child() != "", j.keepsRuns(), j.derived()
	if nested || partial {
		j.runs = nil // so that reset leaves them stored
	}
	s.reset(i)
	j.Held, j.Skip, j.Forced, j.Times = before.Held || before.WasHeld, before.Skip || before.WasSkip || derived, before.Forced, before.Times
	s.setRetried(true)
	switch {
	case nested:
		j.runs = runs
		s.awaitChild(i)
	case partial:
		j.runs, j.Listing = runs, before.Reason != futago.JobRan && j.def.OnNodes() && runs[0].Node != "" // it may not have reached every node, unless all of it is kept
		for n := range runs {
			if runs[n].State == futago.JobEnded && !runs[n].succeeded() {
				s.rewind(i, n)
			}
		}
	}
}

// creditRetry notes who has had jobs run again.
func (s *session) creditRetry(by string) {
	if s.ClusterVersion < clusterversion.V8 {
		return
	}
	s.jobs[0].RetriedBy, s.jobs[0].RetriedAt = by, s.e.now
	s.changed(0)
}

// keepsRuns reports whether a job has runs that a retry must not repeat.
func (j *job) keepsRuns() bool {
	if t := j.def.Transfer; t != nil && t.Step == futago.JobSend {
		return false
	}
	good := 0
	for n := range j.runs {
		if j.runs[n].succeeded() {
			good++
		}
	}
	return good > 0 && (!j.overruled() || good < len(j.runs) && !oneByOne(j.def))
}

// reconsider gives a job another turn after an operator has changed a result that it depends on.
func (s *session) reconsider(i int) {
	switch j := &s.jobs[i]; {
	case !s.recovers():
		s.reset(i)
	case j.State != futago.JobEnded || j.Reason == futago.JobUnmet || j.derived():
		s.retry(i)
	}
}
