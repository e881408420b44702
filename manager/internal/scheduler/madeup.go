package scheduler

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/store"
)

// RefuseMadeUp refuses an operation that would repeat what another attempt at the same run has
// done, in this session or in those around and within it. A start is deliberate, so only its
// effect on other sessions counts.
func RefuseMadeUp(ctx context.Context, db *store.Store, stored store.Session, op futago.JobOperation) error {
	s := batch.Session(stored)
	whole := batch.WorkOf(&s.Start).Whole
	id := cmp.Or(op.Job, whole)
	resumes, ended := op.Verb == batch.Resume, s.Job(id).State == futago.JobEnded
	starts, ends := op.Verb == futago.JobVerbStart && ended, op.Verb == futago.JobVerbEnd && ended
	if !resumes && !starts && !ends {
		return nil
	}
	if ends && id != whole {
		s.Jobs = slices.Clone(s.Jobs)
		for i := range s.Jobs { // an end retries nothing, and only runs the jobs that had no turn
			j := &s.Jobs[i]
			j.WasSkip = j.WasSkip || j.Job == id || !j.StartedAt.IsZero()
		}
	}
	err := refuseAround(ctx, db, &s)
	if err == nil && (resumes || ends && id != whole) {
		err = refuseRepeat(ctx, db, &s)
	}
	if err == nil && (resumes || starts && !op.Fresh && s.Child(id) != "") {
		if err = refuseWithin(ctx, db, &s, id); err != nil {
			err = cmp.Or(refuseRepeat(ctx, db, &s), err) // the outer session's advice comes first
		}
	}
	return err
}

// readSession returns nil for a session that has expired.
func readSession(ctx context.Context, db *store.Store, id string) (*batch.Session, error) {
	s, err := db.Session(ctx, id)
	if err == nil {
		return new(batch.Session(s)), nil
	}
	if futago.CodeOf(err) == futago.CodeNotFound {
		err = nil
	}
	return nil, err
}

// refuseAround checks the sessions that would continue with the result of s, the outermost first.
func refuseAround(ctx context.Context, db *store.Store, s *batch.Session) error {
	run := strings.Split(s.Start.Trigger.Run, "~")
	if len(run) < 2 {
		return nil
	}
	parent, err := readSession(ctx, db, run[0])
	if parent == nil {
		return err
	}
	caller, whole := parent.Job(futago.JobID(run[1])), parent.Job(batch.WorkOf(&parent.Start).Whole)
	closed := caller.Reason == futago.JobSet || whole.State == futago.JobEnded && whole.Reason != futago.JobRan
	if closed || caller.Status == futago.JobNormal || parent.Child(caller.Job) != s.Start.ID {
		return nil
	}
	return cmp.Or(refuseAround(ctx, db, parent), refuseRepeat(ctx, db, parent))
}

// refuseWithin checks the nested sessions that a resume of a job would reach.
func refuseWithin(ctx context.Context, db *store.Store, s *batch.Session, id futago.JobID) error {
	net := batch.Find(&s.Start.Unit.Job, id)
	for i := range s.Runs {
		r := &s.Runs[i]
		if r.Child == "" || s.Job(r.Job).Status == futago.JobNormal || batch.Find(net, r.Job) == nil {
			continue
		}
		child, err := readSession(ctx, db, r.Child)
		if child != nil && child.Job(batch.WorkOf(&child.Start).Whole).Status != futago.JobNormal {
			err = cmp.Or(refuseRepeat(ctx, db, child), refuseWithin(ctx, db, child, ""))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// refuseRepeat checks one session against the other attempts since its start. Earlier ones do not
// count, because it was started in spite of them.
func refuseRepeat(ctx context.Context, db *store.Store, s *batch.Session) error {
	work := batch.WorkOf(&s.Start)
	others, err := attempts(ctx, db, work, s.Start.StartedAt)
	if err != nil {
		return err
	}
	var toEnd error // comes last, because the successors must be skipped first
	for i := range others {
		if last, err := refuseAttempt(ctx, db, s, &others[i]); last {
			toEnd = cmp.Or(toEnd, err)
		} else if err != nil {
			return err
		}
	}
	return cmp.Or(refuseUnstarted(ctx, db, s), toEnd)
}

// refuseAttempt checks a session against one other attempt. It also reports whether its advice concerns a job that failed.
func refuseAttempt(ctx context.Context, db *store.Store, s *batch.Session, h *futago.SessionHead) (failed bool, _ error) {
	id, whole := s.Start.ID, s.Job(batch.WorkOf(&s.Start).Whole)
	if h.Whole.State != futago.JobEnded && whole.State == futago.JobEnded {
		return false, stillOpen(h)
	}
	other, errOther := readSession(ctx, db, h.ID)
	left, err := leftOut(ctx, db, s, other)
	if err := cmp.Or(errOther, err); err != nil {
		return false, err
	}
	job := repeatedJob(s, other, left)
	complete := batch.Succeeded(&h.Whole) && h.Whole.Job == whole.Job && len(left) == 0 && (job != "" || replaces(h, other, s))
	switch refused := runsAgain(cmp.Or(job, whole.Job), h.ID, id); {
	case complete && whole.Reason == futago.JobSet:
		return false, refused.WithAction("it is already closed")
	case complete:
		return false, refused.WithAction("close it with futago session end %s --value 0", id)
	case job != "" && s.Job(job).StartedAt.IsZero():
		return false, refused.WithAction("leave it out with futago session skip %s %s", id, job)
	}
	if err := refusePartly(ctx, db, s, other); err != nil {
		return false, err
	} else if job != "" {
		return true, runsAgain(job, h.ID, id).WithAction("to continue without it, use futago session end %s %s --value 0", id, job)
	}
	if r := repeatedNode(s, other); r != nil {
		return true, futago.Errorf(futago.CodeConflict, "%s has succeeded on node %s in session %s, and session %s would run it there again", r.Job, r.Node, h.ID, id).
			WithAction("finish it with futago session resume %s", h.ID)
	}
	return false, nil
}

// refuseUnstarted checks the units that a session has yet to start. If several of its jobs start
// one unit, a make-up run belongs to one that has.
func refuseUnstarted(ctx context.Context, db *store.Store, s *batch.Session) error {
	starters := map[futago.JobID][]futago.JobID{}
	batch.First(batch.Find(&s.Start.Unit.Job, s.Start.Job), func(j *futago.Job) bool {
		if j.Start != nil {
			starters[j.Start.Unit] = append(starters[j.Start.Unit], j.ID)
		}
		return false
	})
	for unit, ids := range starters {
		j := s.Job(ids[0])
		if len(ids) > 1 || !owed(&j) || !j.StartedAt.IsZero() {
			continue
		}
		list, err := nestedMakeUps(ctx, db, batch.Find(&s.Start.Unit.Job, j.Job), s.Start.Day, s.Start.Due(), map[futago.JobID]bool{})
		if err != nil {
			return err
		}
		for _, h := range list {
			if h.Whole.State != futago.JobEnded {
				return stillOpen(&h)
			} else if batch.Succeeded(&h.Whole) && h.Whole.Job == unit && h.Whole.EndedAt.After(s.Start.StartedAt) {
				return runsAgain(unit, h.ID, s.Start.ID).WithAction("leave it out with futago session skip %s %s", s.Start.ID, j.Job)
			}
			if did, err := didWork(ctx, db, h.ID, s.Start.StartedAt); did || err != nil {
				return cmp.Or(err, partRunsAgain(j.Job, h.ID, s.Start.ID))
			}
		}
	}
	return nil
}

func runsAgain(job futago.JobID, done, session string) *futago.Error {
	return futago.Errorf(futago.CodeConflict, "%s has succeeded for this run in session %s, and session %s would run it again", job, done, session)
}

// leftOut returns the jobs that s still owes, and that another session has skipped or had ended by
// an operator, wholly or within their nested session.
func leftOut(ctx context.Context, db *store.Store, s, other *batch.Session) (list []futago.JobID, _ error) {
	if s == nil || other == nil {
		return nil, nil
	}
	theirs := other.States()
	for i := range s.Jobs {
		switch j, done := &s.Jobs[i], theirs[s.Jobs[i].Job]; {
		case done == nil || !owed(j):
		case done.Reason == futago.JobSkipped || done.Reason == futago.JobSet:
			list = append(list, j.Job)
		case !j.StartedAt.IsZero() && s.Child(j.Job) != "":
			child, errChild := readSession(ctx, db, s.Child(j.Job))
			twin, errTwin := readSession(ctx, db, other.Child(j.Job))
			inner, err := leftOut(ctx, db, child, twin)
			if err := cmp.Or(errChild, errTwin, err); err != nil {
				return nil, err
			} else if len(inner) > 0 {
				list = append(list, j.Job)
			}
		}
	}
	return list, nil
}

// repeatedJob returns a job that s still owes, and that has succeeded in another session since s began.
// One that has not had its turn comes first, because it must be skipped before the others are ended.
func repeatedJob(s, other *batch.Session, except []futago.JobID) (id futago.JobID) {
	if other == nil {
		return ""
	}
	mine, theirs := s.States(), other.States()
	for i := range other.Runs {
		j, done := mine[other.Runs[i].Job], theirs[other.Runs[i].Job]
		if j != nil && done != nil && owed(j) && batch.Succeeded(done) && done.EndedAt.After(s.Start.StartedAt) && !slices.Contains(except, j.Job) {
			id = j.Job
			if j.StartedAt.IsZero() {
				break
			}
		}
	}
	return id
}

// replaces reports whether a session has succeeded with an edited unit that lacks a job which s still owes.
func replaces(h *futago.SessionHead, other, s *batch.Session) bool {
	if other == nil || !batch.Succeeded(&h.Whole) || h.Whole.Job != batch.WorkOf(&s.Start).Whole {
		return false
	}
	theirs := other.States()
	return slices.ContainsFunc(s.Jobs, func(j futago.SessionJob) bool { return owed(&j) && theirs[j.Job] == nil })
}

// owed reports whether a repair may run a job.
func owed(j *futago.SessionJob) bool {
	return !j.Skip && !j.WasSkip && j.State != futago.JobRunning && j.Reason != futago.JobSkipped &&
		(j.Reason == futago.JobUnmet || j.Status == futago.JobAbnormal || j.Status == "")
}
