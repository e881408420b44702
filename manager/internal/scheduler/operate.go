package scheduler

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/owed"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/manager/internal/ledger"
	"github.com/futago/futago/raftfsm/command"
)

// Operate returns the proposal of an operation on a session. It refuses one that would repeat
// what another session has done for the same work, except that resuming a whole session that is
// outdated continues the work. A start is deliberate, so only its effect on other sessions counts.
func (s *Scheduler) Operate(ctx context.Context, r Request, op futago.JobOperation) (command.Proposal, error) {
	l, p := ledger.Ledger{Replica: r.Replica}, &command.OperateSession{Operation: op}
	if !slices.Contains([]futago.JobVerb{batch.Resume, futago.JobVerbStart, futago.JobVerbEnd}, op.Verb) {
		return p, nil
	}
	session, err := l.Session(ctx, op.Session)
	if session == nil || err != nil {
		return p, err // apply refuses a session that does not exist
	}
	whole := cmp.Or(session.Start.Job, session.Start.Unit.ID)
	id := cmp.Or(op.Job, whole)
	switch {
	case session.Start.ClusterVersion >= clusterversion.V3:
	case op.Verb == batch.Resume:
		return nil, futago.Errorf(futago.CodeConflict, "session %s began before cluster version 3, so it cannot be resumed", op.Session).
			WithAction("use futago jobs continue %s", op.Session)
	default:
		return p, nil
	}
	closes := op.Verb == futago.JobVerbEnd && id == whole
	if !closes || session.Start.Trigger.Run != "" {
		err = refuseReplanned(ctx, l, session, s.env.Now())
	}
	switch {
	case err != nil:
	case op.Verb == batch.Resume:
		var outdated bool
		if err := refuseResume(ctx, l, session); err != nil {
			return nil, err
		}
		outdated, err = isOutdated(ctx, l, session)
		if outdated && id == whole && session.Job(whole).State == futago.JobEnded {
			_, next, err := s.Continue(ctx, r, op.Session, work.WorkOperation{Comment: op.Comment})
			return next, err
		}
	case session.Job(id).State != futago.JobEnded:
	case closes:
		err = refuseAround(ctx, l, session)
	case op.Verb == futago.JobVerbEnd: // it retries nothing, and only runs the jobs that had no turn
		err = refuseGoingOn(ctx, l, asSettled(session, func(j *futago.SessionJob) bool { return j.Job == id || !j.StartedAt.IsZero() }))
	default:
		err = refuseAround(ctx, l, session)
		if err == nil && !op.Fresh && session.Child(id) != "" {
			err = refuseWithin(ctx, l, asSettled(session, func(j *futago.SessionJob) bool { return j.Job != id }))
		}
	}
	return p, err
}

// isOutdated reports whether a session no longer knows what is done and owed: another has done
// some of its jobs, or owes them again. The error is that of [refuseGoingOn].
func isOutdated(ctx context.Context, l ledger.Ledger, s *batch.Session) (bool, error) {
	err := refuseGoingOn(ctx, l, s)
	if err != nil || !keepsResults(l.Replica) {
		return isOvertaken(err), err
	}
	e, err := l.Of(ctx, s)
	return err == nil && isUndone(e.Record, s), err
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

func isOvertaken(err error) bool { return err != nil && fact.Is(fact.Of(err), owed.Overtaken) }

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
	err = refuseOpen(e, s.Start.ID)
	job, by := e.Overtaken(s)
	if err == nil && job != "" {
		err = owed.Overtaken.Error(futago.CodeConflict, job, by, s.Start.ID, e.ID)
	}
	return err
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
		err = owed.Overtaken.Error(futago.CodeConflict, job, by, s.Start.ID, s.Start.Work.ID)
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
