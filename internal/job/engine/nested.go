package engine

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// child returns the session that the job started last, or "".
func (j *job) child() string {
	if j.def.Start == nil || len(j.runs) == 0 {
		return ""
	}
	return j.runs[0].Child
}

// runningChild returns the open session that a job waits for, or nil.
func (s *session) runningChild(i int) *session {
	if j := &s.jobs[i]; j.child() != "" && j.runs[0].State == futago.JobRunning {
		return s.e.sessions[j.child()]
	}
	return nil
}

func (e *Engine) stored(id string) (batch.Session, bool) {
	if archive, ok := e.world.(batch.Archive); ok {
		return archive.Session(id)
	}
	return batch.Session{}, false
}

// recall returns a session, which it loads for this input if it has ended. It returns nil if it has expired.
func (e *Engine) recall(id string) *session {
	if !e.Has(id) {
		if s, found := e.stored(id); found {
			e.Load(s.Start, s.Jobs, s.Runs)
			e.recalled = append(e.recalled, e.sessions[id])
		}
	}
	return e.sessions[id]
}

// wholeOf returns the first job of a session without loading it, or zero if it has expired.
func (e *Engine) wholeOf(id string) futago.SessionJob {
	if s := e.sessions[id]; s != nil {
		return s.jobs[0].SessionJob
	}
	s, _ := e.stored(id)
	return s.Job(cmp.Or(s.Start.Job, s.Start.Unit.ID))
}

// passHold holds or releases the sessions nested in a job, according to the jobs that started them.
func (s *session) passHold(i int) {
	for k := i; k <= s.jobs[i].last && s.recovers(); k++ {
		child := s.runningChild(k)
		if child == nil {
			continue
		}
		whole, by := &child.jobs[0], ""
		if s.holder(k) >= 0 && !whole.Stopping {
			by = cmp.Or(s.jobs[0].HeldBy, s.ID)
		}
		if whole.HeldBy == by {
			continue
		}
		whole.HeldBy = by
		if by != "" {
			child.leaveQueues(0)
		}
		child.changed(0)
		child.markAll(0)
		child.passHold(0)
	}
}

func (s *session) heldOutside() *futago.Error {
	return refuse("session %s is held by session %s", s.ID, s.jobs[0].HeldBy).WithAction("release it there")
}

// reopenCaller makes the job that started this session, and failed with it, take its next result.
func (s *session) reopenCaller() {
	id, _, nested := strings.Cut(s.Trigger.Run, "~")
	if !nested || !s.recovers() || s.e.recall(id) == nil {
		return
	}
	parent, i, _ := s.e.find(s.Trigger.Run)
	if parent == nil || !parent.recovers() {
		return
	}
	j, wasOver := &parent.jobs[i], parent.over()
	if r := &j.runs[0]; r.State != futago.JobEnded || r.Status == futago.JobNormal || j.Status == futago.JobNormal {
		return
	}
	plan := parent.newRetries()
	switch {
	case j.Stopping || j.Reason == futago.JobSet || plan.closedNet(i) >= 0:
		s.report(futago.SeverityNotice, 0, fmt.Sprintf("%s does not continue session %s, which no longer waits for it", s.title(0), id))
		return
	case j.State == futago.JobEnded:
		plan.add(i)
		plan.apply()
	default: // it is held, or pauses before its next round
		j.NextAt = time.Time{}
		parent.awaitChild(i)
		parent.changed(i)
		parent.mark(i)
	}
	j.runs[0].Resume = false // the operator has chosen what runs here
	if wasOver {
		parent.reopenCaller()
	}
}

// awaitChild rewinds a job's run, but keeps its session for rejoin.
func (s *session) awaitChild(i int) {
	r := &s.jobs[i].runs[0]
	start, child := r.Start, r.Child
	s.rewind(i, 0)
	r.Start, r.Child, r.Resume = start, child, true
}

// rejoin continues with the session that a job started before, instead of ordering a new one.
func (s *session) rejoin(i int) {
	r := &s.jobs[i].runs[0]
	child, resume := s.e.recall(r.Child), r.Resume
	r.State, r.Resume = futago.JobRunning, false
	s.changedRun(i, 0)
	if child == nil {
		s.fail(i, 0, s.childExpired(i))
		return
	}
	s.e.budget -= len(child.jobs)
	if resume && child.jobs[0].unfinished() {
		plan := child.planResume(0)
		if refused := plan.check(new(0)); refused != nil {
			s.fail(i, 0, refused)
			return
		}
		plan.apply()
	}
	if child.over() {
		s.e.ended(&futago.RunResult{Run: r.Run, End: futago.RunExited, ExitCode: child.jobs[0].Value, Detail: "session " + child.ID})
	}
	s.passHold(i)
}

// checkChild refuses now what rejoin would fail on later. It reads sessions while the allowance lasts.
func (s *session) checkChild(i int, allowance *int) *futago.Error {
	if *allowance <= 0 {
		return nil
	}
	child := s.e.recall(s.jobs[i].child())
	if child == nil {
		return s.childExpired(i)
	}
	for k := range child.jobs {
		*allowance -= 1 + len(child.jobs[k].runs)
	}
	if !child.jobs[0].unfinished() {
		return nil
	}
	return child.planResume(0).check(allowance)
}

func (s *session) childExpired(i int) *futago.Error {
	j := &s.jobs[i]
	return refuse("session %s of job %s has expired", j.child(), j.Job).WithAction("undo what must not happen twice and run all of it again with futago session start %s %s --fresh", s.ID, j.Job)
}
