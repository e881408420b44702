package jobservice

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/filecheck"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
)

// UnfinishedWork lists the unfinished work of a unit, or of all for "".
func (s Service) UnfinishedWork(ctx context.Context, unit futago.JobID) (list []work.UnfinishedWork, _ error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return ledger.Ledger{Replica: replica}.List(ctx, unit)
}

// PastDays visits the rows of expired sessions, and one for each missed start that was superseded.
func (s Service) PastDays(ctx context.Context, p futago.Period, visit func(*work.Day)) ([]futago.Period, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	if err := visitSuperseded(ctx, replica.Records(), visit); err != nil {
		return nil, err
	}
	page := record.Range{After: p.From.UTC().Format(time.DateOnly), Before: p.Until.UTC().AddDate(0, 0, 1).Format(time.DateOnly), Limit: futago.MaxPage}
	for {
		days, err := work.Days.Scan(ctx, replica.Records(), page)
		if err != nil {
			return nil, err
		}
		for i := range days {
			visit(&days[i])
			page.After = work.DayName(days[i].Day, days[i].Unit)
		}
		if len(days) < page.Limit {
			return work.Gaps(ctx, replica.Records(), s.Env.Now().UTC())
		}
	}
}

func visitSuperseded(ctx context.Context, r record.Reader, visit func(*work.Day)) error {
	for page := (record.Range{Limit: futago.MaxPage}); ; {
		closed, err := work.Closed.Scan(ctx, r, page)
		for i := range closed {
			x := &closed[i]
			page.After = x.ID
			if x.Start == work.Owed && x.First == "" && x.Superseded() {
				visit(&work.Day{Unit: x.Unit, Day: x.Day, Hours: []work.Tally{{At: x.Due, NotRun: 1}}})
			}
		}
		if err != nil || len(closed) < page.Limit {
			return err
		}
	}
}

// SessionOutcomes visits the results of the stored sessions.
func (s Service) SessionOutcomes(ctx context.Context, p futago.Period, unit futago.JobID, visit func(futago.JobID, uint64, *futago.SessionJob)) error {
	replica, err := s.Env.Replica()
	if err != nil {
		return err
	}
	return replica.Store.SessionOutcomes(ctx, p, unit, visit)
}

// LastExpired returns the newest expired session of a unit.
func (s Service) LastExpired(ctx context.Context, unit futago.JobID) (futago.SessionHead, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return futago.SessionHead{}, err
	}
	last, _, err := work.LastSessions.Get(ctx, replica.Records(), string(unit))
	return last, err
}

// WorkUnits returns the definitions with which a piece of work may continue.
func (s Service) WorkUnits(ctx context.Context, id string) (current futago.JobID, latest *futago.JobUnit, _ error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return "", nil, err
	}
	l := ledger.Ledger{Replica: replica}
	e, err := scheduler.Target(ctx, l, id)
	switch futago.CodeOf(err) {
	case "":
	case futago.CodeNotFound:
		return "", nil, nil
	case futago.CodeConflict: // it names a unit without exactly one piece of work
		return futago.JobID(id), nil, nil
	default:
		return "", nil, err
	}
	session, err := l.Session(ctx, e.Latest)
	if session != nil {
		latest = &session.Start.Unit
	}
	return e.Unit, latest, err
}

// OperateWork retries, accepts or waives a piece of work.
func (s Service) OperateWork(ctx context.Context, a service.Actor, id string, op work.WorkOperation) (out work.WorkOutcome, _ error) {
	if first, repeated := service.FirstReply[work.WorkOutcome](a); repeated {
		return first, nil
	}
	r, err := s.request(a)
	switch {
	case err != nil:
		return out, err
	case op.Verb != work.VerbWaive && len(op.Also) > 0:
		return s.startSeries(ctx, a, r, id, op)
	case op.Verb == work.VerbWaive && op.DryRun:
		return s.waive(ctx, r, id, &op, &record.Batch{})
	case op.Verb == work.VerbWaive:
		if out, err = s.waive(ctx, r, id, &op, &record.Batch{}); err != nil {
			return out, err
		}
		err = s.WriteRecords(ctx, service.Replying(a, out), scheduler.WaiverSequence, func(b *record.Batch) (err error) {
			out, err = s.waive(ctx, r, id, &op, b)
			return err
		})
		return out, err
	}
	out, p, err := s.Scheduler.Repair(ctx, r, id, op)
	if out.FileNode != "" {
		agents, _ := s.AgentList(ctx) // without a leader, the repair fails by itself
		old := filecheck.FindOld(agents).Warning(out.FileNode)
		if old != nil {
			out.Say(old)
		}
	}
	if err != nil || op.DryRun {
		return out, err
	}
	err = s.Propose(ctx, p, service.Replying(a, out))
	term := s.Term()
	if err == nil && op.AsIs && term != nil {
		term.Triggers.ReviewChanges(ctx, out.Session)
	}
	return out, err
}

// waive adds the waivers of an operation to a batch, and returns the outcome of the first.
func (s Service) waive(ctx context.Context, r scheduler.Request, id string, op *work.WorkOperation, b *record.Batch) (work.WorkOutcome, error) {
	first, err := s.Scheduler.Waive(ctx, r, id, op.Comment, b)
	waived := map[string]bool{first.Work: true}
	for i := 0; err == nil && i < len(op.Also); i++ {
		var next work.WorkOutcome
		var own record.Batch
		next, err = s.Scheduler.Waive(ctx, r, op.Also[i], op.Comment, &own)
		if !waived[next.Work] { // several IDs can name one piece
			waived[next.Work] = true
			b.Writes = append(b.Writes, own.Writes...)
			b.Events = append(b.Events, own.Events...)
		}
	}
	return first, err
}

func (s Service) request(a service.Actor) (scheduler.Request, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return scheduler.Request{}, err
	}
	r := scheduler.Request{Replica: replica, ID: a.Proposal, User: a.Name}
	if term := s.Term(); term != nil {
		r.Survives = term.Survivors.Survives
	}
	return r, nil
}

// AlertWork lists the unfinished work that keeps some alerts open, which resolving them gives up.
func (s Service) AlertWork(ctx context.Context, ids []uint64) (list []work.UnfinishedWork, _ error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	return ledger.Ledger{Replica: replica}.AlertWork(ctx, ids)
}
