package scheduler

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
)

// refuseUnsafe refuses to continue work that may be done, that is no longer needed, or whose trigger runs alone and is busy.
func refuseUnsafe(ctx context.Context, l ledger.Ledger, e *ledger.Entry, op work.WorkOperation) error {
	switch {
	case e.LostFiles():
		return workfact.LostFiles.Error(futago.CodeConflict, e.Cause.By, e.ID)
	case op.Again:
	case e.Superseded() && len(e.Open) == 0:
		return workfact.Outdated.Error(futago.CodeConflict, e.ID, e.Waiver.Session)
	case e.Doubted() && !op.Unknown && op.Verb != work.VerbAccept:
		return refuseDoubted(e)
	}
	return refuseOverlap(ctx, l, e)
}

func refuseDoubted(e *ledger.Entry) error {
	if failed := e.FailedBeforeDoubt(); failed != nil {
		return workfact.DoubtedAfter.Error(futago.CodeConflict, e.ID, work.Names(failed))
	}
	return workfact.Doubted.Error(futago.CodeConflict, e.ID, e.Whole())
}

// refuseRenamed refuses a plan that may repeat a job under its new name.
func refuseRenamed(e *ledger.Entry, js *futago.JobSession, plan work.Plan) error {
	added, gone := e.Renamed(js, plan)
	if gone == nil {
		return nil
	}
	return workfact.Renamed.Error(futago.CodeConflict, work.Names(added), work.Names(gone), e.ID)
}

// finishedWhole reports whether work has nothing left, and has had a session of its whole unit or
// of the requested part. Jobs that the unit has gained since are not owed.
func finishedWhole(ctx context.Context, l ledger.Ledger, e *ledger.Entry, part futago.JobID) (bool, error) {
	if len(e.Runnable()) > 0 {
		return false, nil
	}
	heads, err := ledger.Sessions(ctx, l.Replica, futago.SessionQuery{Unit: e.Unit, Day: e.Day})
	covers := func(h futago.SessionHead) bool {
		own := h.Work == e.ID || h.ID == e.First
		return own && (h.Whole.Job == e.Unit || h.Whole.Job == part)
	}
	expired := len(heads) == 0 && e.Part == ""
	return expired || slices.ContainsFunc(heads, covers), err
}

// refuseOverlap applies the alone of the trigger whose work this is.
func refuseOverlap(ctx context.Context, l ledger.Ledger, e *ledger.Entry) error {
	t, err := l.Store.Trigger(ctx, e.Cause.Values["name"])
	if futago.CodeOf(err) == futago.CodeNotFound {
		return nil
	}
	if err != nil || !t.Alone || len(e.Open) > 0 {
		return err
	}
	other, err := l.Running(ctx, &t, e.Latest)
	if other != "" {
		return workfact.Alone.Error(futago.CodeConflict, t.Name, other)
	}
	return err
}

// refuseResume is [refuseUnsafe] for a session. One that takes turns waits by itself.
func refuseResume(ctx context.Context, l ledger.Ledger, e *ledger.Entry, s *batch.Session) error {
	err := refuseUnsafe(ctx, l, e, work.WorkOperation{})
	if err != nil && s.Start.Alone && fact.Is(fact.Of(err), workfact.Alone) {
		return nil
	}
	return err
}

// refuseUndone refuses to repeat a failed job if a later one may have undone its predecessor, also in the work around and within.
func refuseUndone(ctx context.Context, l ledger.Ledger, e *ledger.Entry) error {
	r, err := l.Stored(ctx, e.Parent)
	for r != nil && err == nil {
		if err = refuseUndoneIn(ctx, l, r); err == nil {
			r, err = l.Stored(ctx, r.Parent)
		}
	}
	for within := []*ledger.Entry{e}; len(within) > 0 && err == nil; within = within[1:] {
		err = refuseUndoneIn(ctx, l, within[0].Record)
		for _, job := range slices.Sorted(maps.Keys(within[0].Nested)) {
			within = append(within, within[0].Nested[job])
		}
	}
	return err
}

func refuseUndoneIn(ctx context.Context, l ledger.Ledger, r *work.Record) error {
	ranAfter := r.StandingCleanups()
	if len(ranAfter) == 0 {
		return nil
	}
	latest, err := l.Session(ctx, r.Latest)
	if latest == nil || err != nil {
		return err
	}
	for _, j := range r.Jobs {
		if j.Net || !j.Failed() || j.State == work.Done {
			continue
		}
		if earlier := work.Predecessor(&latest.Start.Unit, j.Job); earlier != "" {
			return workfact.NeedsFrom.Error(futago.CodeInvalid, work.Names(ranAfter), j.Job, earlier, r.ID)
		}
	}
	return nil
}

// cautions names the jobs that have run after the failure of some work, or of that around it.
func cautions(ctx context.Context, l ledger.Ledger, r *work.Record) (list []*futago.Fact, err error) {
	for r != nil && err == nil {
		list = append(list, r.Caution())
		r, err = l.Stored(ctx, r.Parent)
	}
	return list, err
}

// pastRun is what is left of a day's run whose sessions have expired, or were lost with their cluster.
type pastRun struct {
	doneIn  string // the session
	unknown bool
}

// past looks for the run that a session with --day is for.
func (k *knownWork) past(ctx context.Context, js *futago.JobSession, start *Manual) (p pastRun, _ error) {
	day, _, err := work.Days.Get(ctx, k.Records(), work.DayName(js.Day, js.Unit.ID))
	if err != nil {
		return p, err
	}
	p.unknown = day.More
	for _, run := range day.Runs {
		if run.Work == js.Work.ID && run.DoneIn != "" {
			return pastRun{doneIn: run.DoneIn}, nil
		}
		another := !run.Due.Equal(js.Due()) && (k.req.Time != "" || (!run.Due.IsZero() && start.planned(run.Due)))
		p.unknown = p.unknown || !another
	}
	for _, date := range work.Dates(start.inputsOfDay(js)) {
		named, _, err := work.Days.Get(ctx, k.Records(), work.DayName(date, js.Unit.ID))
		if err != nil {
			return p, err
		}
		p.unknown = p.unknown || named.Named
	}
	from, until := js.Due(), js.Due()
	if start.schedule == nil { // it could have run at any time of its day
		from, until = from.Add(-12*time.Hour), until.Add(12*time.Hour)
	}
	gaps, err := work.Gaps(ctx, k.Records(), js.StartedAt)
	p.unknown = p.unknown || slices.ContainsFunc(gaps, func(g futago.Period) bool { return g.From.Before(until) && g.Until.After(from) })
	return p, err
}

// note says so in the answer, and reports whether the day runs.
func (p pastRun) note(req *batch.BusinessDays, day *batch.StartedDay) (runs bool) {
	switch {
	case p == pastRun{}:
		return true
	case p.unknown && req.Missing:
		day.Note = fact.Text(workfact.LeftUnknown.New())
	case p.unknown:
		day.Note += "; " + fact.Text(workfact.NotKnown.New())
	case req.Missing:
		day.Note = fact.Text(workfact.LeftOut.New())
	default:
		day.Repeats = true
	}
	return !req.Missing
}
