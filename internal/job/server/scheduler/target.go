package scheduler

import (
	"context"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
)

// Target returns the work that an operation means: by its ID, by one of its sessions, or by a unit
// that has exactly one unfinished piece.
func Target(ctx context.Context, l ledger.Ledger, name string) (*ledger.Entry, error) {
	e, err := l.Find(ctx, name)
	if e != nil && err == nil && len(e.Troubles()) == 0 { // it may only wait for a decision in nested work
		within, err := l.UndecidedWithin(ctx, e.Open...)
		if len(within) == 1 {
			e = within[0]
		}
		return e, err
	}
	if e != nil || err != nil {
		return e, err
	}
	_, err = l.Store.JobUnit(ctx, futago.JobID(name))
	if futago.CodeOf(err) == futago.CodeNotFound {
		return nil, workfact.NotFound.Error(futago.CodeNotFound, name)
	}
	list, err := l.List(ctx, futago.JobID(name))
	if err != nil {
		return nil, err
	}
	list = work.Repairable(list)
	if len(list) > 1 {
		return nil, workfact.Choose.Error(futago.CodeConflict, name, len(list), work.Pieces(list))
	}
	if len(list) == 1 {
		e, err = l.Load(ctx, list[0].Unit, list[0].Day, list[0].ID)
	}
	if e == nil && err == nil {
		err = noneOpen(ctx, l, futago.JobID(name))
	}
	return e, err
}

// noneOpen refuses a unit that owes nothing, and names a session of it that may hang.
func noneOpen(ctx context.Context, l ledger.Ledger, unit futago.JobID) error {
	page, err := l.Store.Sessions(ctx, futago.SessionQuery{Unit: unit, Open: true, Limit: 1})
	if err != nil {
		return err
	}
	open := ""
	if len(page.Sessions) > 0 {
		open = page.Sessions[0].ID
	}
	return workfact.NoneOpen.Error(futago.CodeConflict, unit, open)
}

// WaiverSequence orders the operators' waivers.
const WaiverSequence = "work waivers"

// Waive adds the waiver of a [Target] to a batch of [WaiverSequence].
func (s *Scheduler) Waive(ctx context.Context, r Request, target, comment string, b *record.Batch) (out work.WorkOutcome, _ error) {
	e, err := Target(ctx, ledger.Ledger{Replica: r.Replica}, target)
	if err != nil {
		return out, err
	}
	out.Work, out.Unit = e.ID, e.Unit
	if !e.Unfinished() {
		if err := refuseOpen(e, ""); err != nil {
			return out, err
		}
		return out, workfact.Finished.Error(futago.CodeConflict, e.ID)
	}
	said := fact.All(workfact.Failed.New(e.Unit), e.Subject(), e.Listed(false).Left(), workfact.Waived.New(r.User, comment))
	b.Events = append(b.Events, record.Event{Topic: "work", Severity: futago.SeverityNotice, Message: fact.Text(said)})
	out.Say(e.Subject(), e.Listed(false).Left())
	if e.Parent != "" {
		out.Say(workfact.WaivedPart.New(e.Parent))
	}
	at := s.env.Now().UTC()
	last := e.Last().At
	if last.After(at) { // the clock has been set back
		at = last
	}
	return out, work.Waivers.Put(b, e.ID, work.Waiver{Work: e.ID, Why: work.ByOperator, By: r.User, Comment: comment, At: at})
}
