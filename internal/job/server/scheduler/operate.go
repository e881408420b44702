package scheduler

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/raftfsm/command"
)

// Operate returns the proposal of an operation on a session. It refuses one that would repeat
// what another session has done for the same work, or would run with another file. Resuming a whole
// session that is outdated is a [Scheduler.Repair]. A start is deliberate, so only its effect on other sessions counts.
func (s *Scheduler) Operate(ctx context.Context, r Request, op futago.JobOperation) (_ command.Proposal, err error) {
	if (op.IfUnknown || op.IfFailed) && op.Verb != futago.JobVerbStart {
		return nil, futago.Errorf(futago.CodeInvalid, "if_unknown and if_failed are only for start")
	}
	l := ledger.Ledger{Replica: r.Replica}
	session, err := l.Session(ctx, op.Session)
	if session == nil || err != nil {
		return &command.OperateSession{Operation: op}, err // apply refuses a session that does not exist
	}
	switch op.Verb {
	case futago.JobVerbApprove, futago.JobVerbDeny:
		op.Job, err = approvalOf(session, op.Job)
	case batch.Resume:
		return s.resume(ctx, r, session, op)
	case futago.JobVerbStart, futago.JobVerbEnd:
		if session.Start.ClusterVersion >= clusterversion.V3 {
			err = s.refuseOverruling(ctx, r, session, op)
		}
	default:
	}
	return &command.OperateSession{Operation: op}, err
}

// approvalOf returns the job that an answer is for: the named one, or else the only one that asks.
func approvalOf(s *batch.Session, named futago.JobID) (futago.JobID, error) {
	if named != "" {
		return named, nil
	}
	var asking []futago.JobID
	for _, r := range s.Runs {
		def := batch.Find(&s.Start.Unit.Job, r.Job)
		if r.State == futago.JobRunning && def != nil && def.Approval != nil {
			asking = append(asking, r.Job)
		}
	}
	if len(asking) > 1 {
		return "", workfact.WhichApproval.Error(futago.CodeConflict, s.Start.ID, work.Names(asking))
	}
	return cmp.Or(asking...), nil
}

func (s *Scheduler) resume(ctx context.Context, r Request, session *batch.Session, op futago.JobOperation) (command.Proposal, error) {
	if session.Start.ClusterVersion < clusterversion.V3 {
		return nil, futago.Errorf(futago.CodeConflict, "session %s began before cluster version 3, so it cannot be resumed", op.Session).
			WithAction("use futago job retry %s", op.Session)
	}
	l := ledger.Ledger{Replica: r.Replica}
	e, err := l.Of(ctx, session)
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(refuseReplanned(ctx, l, session, s.env.Now()), refuseResume(ctx, l, e, session), refuseOtherFile(ctx, l, e.Record), refuseUndone(ctx, l, e)); err != nil {
		return nil, err
	}
	whole := cmp.Or(session.Start.Job, session.Start.Unit.ID)
	outdated, err := isOutdated(ctx, l, e, session)
	if outdated && cmp.Or(op.Job, whole) == whole && session.Job(whole).State == futago.JobEnded {
		_, next, err := s.Repair(ctx, r, op.Session, work.WorkOperation{Verb: work.VerbContinue, Comment: op.Comment})
		return next, err
	}
	return &command.OperateSession{Operation: op}, err
}

// refuseOverruling checks the start or end of a job.
func (s *Scheduler) refuseOverruling(ctx context.Context, r Request, session *batch.Session, op futago.JobOperation) (err error) {
	l, whole := ledger.Ledger{Replica: r.Replica}, cmp.Or(session.Start.Job, session.Start.Unit.ID)
	id := cmp.Or(op.Job, whole)
	closes := op.Verb == futago.JobVerbEnd && id == whole
	ended := session.Job(id).State == futago.JobEnded
	repeats := op.Verb == futago.JobVerbStart && (ended || undecided(session) != nil)
	if !closes || session.Start.Trigger.Run != "" {
		err = refuseReplanned(ctx, l, session, s.env.Now())
	}
	if err == nil && op.Verb == futago.JobVerbStart {
		err = refuseStartInDoubt(ctx, l, session)
	}
	if err == nil && (repeats || (ended && !closes)) {
		err = refuseOtherFile(ctx, l, work.New(&session.Start))
	}
	switch {
	case err != nil || !ended:
	case closes:
		err = refuseAround(ctx, l, session)
	case op.Verb == futago.JobVerbEnd:
		err = refuseEnd(ctx, l, session, id)
	default:
		err = refuseAround(ctx, l, session)
		if err == nil && !op.Fresh && session.Child(id) != "" {
			err = refuseWithin(ctx, l, asSettled(session, func(j *futago.SessionJob) bool { return j.Job != id }))
		}
	}
	return err
}

// refuseEnd checks a new result of a job. That retries nothing, and only runs the jobs that had no turn.
func refuseEnd(ctx context.Context, l ledger.Ledger, s *batch.Session, id futago.JobID) error {
	return refuseGoingOn(ctx, l, asSettled(s, func(j *futago.SessionJob) bool { return j.Job == id || !j.StartedAt.IsZero() }))
}

// isOutdated reports whether a session no longer knows what is done and owed: another has done
// some of its jobs, or they are owed again. The error is that of [refuseGoingOn].
func isOutdated(ctx context.Context, l ledger.Ledger, e *ledger.Entry, s *batch.Session) (bool, error) {
	err := refuseGoingOn(ctx, l, s)
	if err != nil {
		return isOvertaken(err), err
	}
	return isUndone(e.Record, s) || e.Undone(&s.Start.Unit) != nil, nil
}

// isUndone reports whether a later attempt at a session's work owes something that the session has done.
func isUndone(r *work.Record, s *batch.Session) bool {
	return r.Latest != s.Start.ID && slices.ContainsFunc(r.Runnable(), func(j work.JobRecord) bool {
		state := s.Job(j.Job)
		if j.Net || j.Session == s.Start.ID || state.Reason == futago.JobSkipped {
			return false
		}
		return slices.ContainsFunc(s.Runs, func(run futago.SessionRun) bool {
			good := run.Status == futago.JobNormal || run.Status == futago.JobWarning
			return run.Job == j.Job && (good || run.Child != "") // a nested session may have done a part
		})
	})
}

// isOvertaken reports whether a session was refused because it would run a job that is done or was given up.
func isOvertaken(err error) bool {
	return err != nil && fact.Is(fact.Of(err), workfact.Overtaken, workfact.NeedsWaived, workfact.KnownToAgents)
}

// asSettled returns a copy of a session in which some jobs count as ended normal.
func asSettled(s *batch.Session, settled func(*futago.SessionJob) bool) *batch.Session {
	next := *s
	next.Jobs = slices.Clone(s.Jobs)
	for i := range next.Jobs {
		j := &next.Jobs[i]
		if settled(j) {
			j.State, j.Reason, j.Status = futago.JobEnded, futago.JobRan, futago.JobNormal
		}
	}
	return &next
}

// refuseGoingOn checks a session that is to run what it has left, with those around and within it.
func refuseGoingOn(ctx context.Context, l ledger.Ledger, s *batch.Session) error {
	err := refuseOvertaken(ctx, l, s)
	if err == nil {
		err = refuseWithin(ctx, l, s)
	}
	if err == nil {
		err = refuseAround(ctx, l, s)
	}
	return err
}

// refuseOvertaken checks one session against the record of its work.
func refuseOvertaken(ctx context.Context, l ledger.Ledger, s *batch.Session) error {
	e, err := l.Of(ctx, s)
	if err != nil {
		return err
	}
	if err := refuseAfterLoss(e); err != nil {
		return err
	}
	err = refuseOpen(e, s.Start.ID)
	job, by := e.Overtaken(s)
	switch {
	case err != nil || job == "":
		return err
	case e.Job(job).GivenUp():
		return needsWaived(e, job)
	}
	return workfact.Overtaken.Error(futago.CodeConflict, job, by, s.Start.ID, e.ID)
}

// refuseWithin checks the nested work that a repair of a session would reach.
func refuseWithin(ctx context.Context, l ledger.Ledger, s *batch.Session) error {
	for _, n := range work.NestedLeft(s) {
		child, err := l.Session(ctx, n.Session)
		switch {
		case err != nil:
		case child != nil:
			err = refuseOvertaken(ctx, l, child)
			if err == nil {
				err = refuseWithin(ctx, l, child)
			}
		default: // the job would start the unit from its beginning
			err = refuseBegun(ctx, l, s, n)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func refuseBegun(ctx context.Context, l ledger.Ledger, s *batch.Session, n work.Nested) error {
	outer, err := l.Of(ctx, s)
	if err != nil || outer.Nested[n.Job] == nil {
		return err
	}
	e := outer.Nested[n.Job]
	err = refuseOpen(e, "")
	job, by := e.Progress()
	if err == nil && job != "" {
		err = workfact.Overtaken.Error(futago.CodeConflict, job, by, s.Start.ID, s.Start.Work.ID)
	}
	return err
}

// refuseAround checks the sessions that would continue with the result of a nested one.
func refuseAround(ctx context.Context, l ledger.Ledger, s *batch.Session) error {
	run := strings.Split(s.Start.Trigger.Run, "~")
	if len(run) < 2 {
		return nil
	}
	parent, err := l.Session(ctx, run[0])
	if parent == nil || err != nil {
		return err
	}
	caller, whole := parent.Job(futago.JobID(run[1])), parent.Job(cmp.Or(parent.Start.Job, parent.Start.Unit.ID))
	closed := caller.Reason == futago.JobSet || (whole.State == futago.JobEnded && whole.Reason != futago.JobRan)
	if closed || caller.Status == futago.JobNormal || parent.Child(caller.Job) != s.Start.ID {
		return nil
	}
	return refuseGoingOn(ctx, l, asSettled(parent, func(j *futago.SessionJob) bool { return j.Job == caller.Job || !j.StartedAt.IsZero() }))
}
