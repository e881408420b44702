package serve

import (
	"context"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/subject"
	"github.com/futago/futago/manager/internal/ledger"
	"github.com/futago/futago/manager/internal/scheduler"
)

// UnfinishedWork lists the unfinished work of a unit, or of all for "".
func (s Jobs) UnfinishedWork(ctx context.Context, unit futago.JobID) (list []work.UnfinishedWork, _ error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	entries, err := ledger.Ledger{Replica: replica}.Unfinished(ctx, unit)
	for _, e := range entries {
		list = append(list, e.Listed(len(e.Open) > 0))
	}
	return list, err
}

// WorkUnits returns the definitions with which a piece of work may continue.
func (s Jobs) WorkUnits(ctx context.Context, id string) (current futago.JobID, latest *futago.JobUnit, _ error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return "", nil, err
	}
	l := ledger.Ledger{Replica: replica}
	e, err := l.Find(ctx, id)
	if e == nil || err != nil {
		return "", nil, err
	}
	session, err := l.Session(ctx, e.Latest)
	if session != nil {
		latest = &session.Start.Unit
	}
	return e.Unit, latest, err
}

// OperateWork continues or waives a piece of work.
func (s Jobs) OperateWork(ctx context.Context, a subject.Actor, id string, op work.WorkOperation) (out work.WorkOutcome, _ error) {
	r, err := s.request(a)
	switch {
	case err != nil:
		return out, err
	case op.Verb == work.VerbWaive && op.DryRun:
		return s.Scheduler.Waive(ctx, r, id, op.Comment, &record.Batch{})
	case op.Verb == work.VerbWaive:
		err = s.WriteRecords(ctx, a, scheduler.WaiverSequence, func(b *record.Batch) (err error) {
			out, err = s.Scheduler.Waive(ctx, r, id, op.Comment, b)
			return err
		})
		return out, err
	}
	out, p, err := s.Scheduler.Continue(ctx, r, id, op)
	if err == nil && !op.DryRun {
		err = s.Propose(ctx, p, a)
	}
	return out, err
}

func (s Jobs) request(a subject.Actor) (scheduler.Request, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return scheduler.Request{}, err
	}
	return scheduler.Request{Replica: replica, ID: a.Proposal, User: a.Name}, nil
}
