package manager

import (
	"context"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/manager/internal/ledger"
	"github.com/futago/futago/manager/internal/scheduler"
)

// UnfinishedWork lists the unfinished work of a unit, or of all for "".
func (s batchService) UnfinishedWork(ctx context.Context, unit futago.JobID) (list []work.UnfinishedWork, _ error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	entries, err := ledger.Ledger{Replica: ses.replica}.Unfinished(ctx, unit)
	for _, e := range entries {
		list = append(list, e.Listed(len(e.Open) > 0))
	}
	return list, err
}

// WorkUnits returns the definitions with which a piece of work may continue.
func (s batchService) WorkUnits(ctx context.Context, id string) (current futago.JobID, latest *futago.JobUnit, _ error) {
	ses, err := s.m.session()
	if err != nil {
		return "", nil, err
	}
	l := ledger.Ledger{Replica: ses.replica}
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
func (s batchService) OperateWork(ctx context.Context, a httpapi.Actor, id string, op work.WorkOperation) (out work.WorkOutcome, _ error) {
	r, err := s.request(a)
	switch {
	case err != nil:
		return out, err
	case op.Verb == work.VerbWaive && op.DryRun:
		return s.m.jobScheduler().Waive(ctx, r, id, op.Comment, &record.Batch{})
	case op.Verb == work.VerbWaive:
		err = s.writeRecords(ctx, a, scheduler.WaiverSequence, func(b *record.Batch) (err error) {
			out, err = s.m.jobScheduler().Waive(ctx, r, id, op.Comment, b)
			return err
		})
		return out, err
	}
	out, p, err := s.m.jobScheduler().Continue(ctx, r, id, op)
	if err == nil && !op.DryRun {
		err = s.propose(ctx, p, a)
	}
	return out, err
}

func (s batchService) request(a httpapi.Actor) (scheduler.Request, error) {
	ses, err := s.m.session()
	if err != nil {
		return scheduler.Request{}, err
	}
	return scheduler.Request{Replica: ses.replica, ID: a.Proposal, User: a.Name}, nil
}
