package ledger

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
)

// List returns the work of a unit, or of all for "", that is unfinished, is stuck or waits for its trigger. The oldest comes first.
func (l Ledger) List(ctx context.Context, unit futago.JobID) (list []work.UnfinishedWork, _ error) {
	entries, err := l.Unfinished(ctx, unit)
	if err != nil {
		return nil, err
	}
	triggers := sync.OnceValues(func() ([]futago.Trigger, error) { return l.Store.Triggers(ctx) })
	for _, e := range entries {
		if err := l.oweNew(ctx, e.Record); err != nil {
			return nil, err
		}
		w := e.Listed(len(e.Open) > 0)
		stored, err := triggers()
		if err != nil {
			return nil, err
		}
		file, err := l.seenByAny(ctx, stored, e.Record)
		if err != nil {
			return nil, err
		}
		switch {
		case file.state == FileReplaced:
			w.Obstacle = workfact.Replaced.New()
		case file.state == FileChanged:
			w.Obstacle = workfact.Changed.New()
		case e.LostFiles():
			w.Obstacle = workfact.LostFiles.New(e.Cause.By, e.ID)
		case e.Doubted():
			w.Obstacle = e.InDoubt()
		}
		if w.Obstacle == nil && file.state == FileGone {
			w.Obstacle = workfact.Gone.New("")
		}
		if w.Obstacle == nil && (e.IsArrival() || fact.Is(e.Obstacle, workfact.WasPaused)) && e.First == "" {
			w.Obstacle = e.Obstacle
		}
		list = append(list, w)
	}
	if list, err = l.withStuck(ctx, list); err != nil {
		return nil, err
	}
	arrivals, err := l.waitingArrivals(ctx, triggers, unit)
	if err != nil {
		return nil, err
	}
	list = slices.DeleteFunc(slices.Concat(list, arrivals), func(w work.UnfinishedWork) bool { return unit != "" && w.Unit != unit })
	nested, err := l.undecidedUnder(ctx, unit)
	for _, e := range nested {
		list = append(list, e.Listed(true))
	}
	slices.SortStableFunc(list, func(a, b work.UnfinishedWork) int { return a.Due.Compare(b.Due) })
	return list, err
}

// oweNew lists the jobs that a unit has gained, if it has also lost one that was owed, as by a rename.
func (l Ledger) oweNew(ctx context.Context, r *work.Record) error {
	if !slices.ContainsFunc(r.Jobs, func(j work.JobRecord) bool { return j.Why == work.JobRemoved }) {
		return nil
	}
	u, err := l.Store.JobUnit(ctx, r.Unit)
	if err == nil {
		r.OweNew(&u)
	}
	return ignoreNotFound(err)
}

func (l Ledger) withStuck(ctx context.Context, list []work.UnfinishedWork) ([]work.UnfinishedWork, error) {
	stalls, err := work.Stalls.Scan(ctx, l.Records(), record.Range{})
	for _, stall := range stalls {
		s, err := l.Session(ctx, stall.Session)
		if err != nil {
			return nil, err
		}
		if s == nil || s.Job(cmp.Or(s.Start.Job, s.Start.Unit.ID)).State == futago.JobEnded {
			continue
		}
		i := slices.IndexFunc(list, func(w work.UnfinishedWork) bool { return w.ID == s.Start.Work.ID })
		if i < 0 {
			r := work.New(&s.Start)
			r.Add(s)
			if err := l.HideSecrets(ctx, r); err != nil {
				return nil, err
			}
			i = len(list)
			list = append(list, r.Listed(true))
		}
		if list[i].State != "unknown" {
			list[i].State = "stuck"
			list[i].Obstacle = stall.Why
		}
	}
	return list, err
}

// Running returns a session that runs for a trigger, also one that continues its work, or "".
func (l Ledger) Running(ctx context.Context, t *futago.Trigger, except string) (string, error) {
	open, err := Sessions(ctx, l.Replica, futago.SessionQuery{Unit: t.Start.Unit, Open: true})
	for i := range open {
		h := &open[i]
		if h.ID != except && h.Trigger.Values["name"] == t.Name && h.Whole.State != futago.JobWaiting {
			return h.ID, err
		}
	}
	return "", err
}
