package timeline

import (
	"context"
	"fmt"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// readJobs adds the site's sessions and single commands, or else each run on the chosen nodes.
func (b *builder) readJobs(ctx context.Context) error {
	if !b.wants(Job) {
		return nil
	}
	if b.Sessions != nil && b.members == nil {
		if err := b.readSessions(ctx); err != nil {
			return err
		}
	}
	if b.Runs == nil {
		return nil
	}
	return b.readRuns(ctx)
}

func (b *builder) readSessions(ctx context.Context) error {
	q := futago.SessionQuery{From: b.From, To: b.To, Limit: b.firstPage()}
	return b.pages(func() (bool, error) {
		q.From = b.floor
		page, err := b.Sessions(ctx, q)
		for i := range page.Sessions {
			s := &page.Sessions[i]
			e := Entry{At: s.StartedAt, Kind: Job, Who: batch.StartedBy(s.Trigger), Subject: string(s.Unit), State: "running", Session: s.ID}
			if s.Whole.State == futago.JobEnded {
				e.State = SessionResult(&s.Whole)
			}
			if b.within(s.Whole.EndedAt) {
				e.At = s.Whole.EndedAt
			} else if s.Whole.State == futago.JobEnded {
				e.State = "started"
			}
			if s.Whole.RetriedBy != "" {
				retry := e
				retry.At, retry.State, retry.Who = s.Whole.RetriedAt, "retried", s.Whole.RetriedBy
				b.add(retry)
				if !e.At.Before(retry.At) {
					e.Who = retry.Who
				}
			}
			b.add(e)
		}
		q.Before, q.Limit = page.Next, futago.MaxPage
		return page.Next != 0, err
	}, Job)
}

// SessionResult returns succeeded, failed or skipped, or "" for a session that is open.
func SessionResult(whole *futago.SessionJob) string {
	switch {
	case whole.State != futago.JobEnded:
		return ""
	case whole.Status != futago.JobNormal:
		return "failed"
	case whole.Reason == futago.JobSkipped:
		return "skipped"
	}
	return "succeeded"
}

func (b *builder) readRuns(ctx context.Context) (err error) {
	q := futago.RunQuery{Limit: b.firstPage()}
	if b.single {
		q.Facility = b.on
	}
	q.Before, err = b.runsBefore(ctx, q)
	if err != nil {
		return err
	}
	return b.pages(func() (bool, error) {
		if err := b.skipWideJobs(ctx, &q); err != nil {
			return false, err
		}
		page, err := b.Runs(ctx, q)
		for i := range page.Runs {
			r := &page.Runs[i]
			if r.Batch.OrderedAt.Before(b.floor) {
				return false, err
			}
			ofSession := r.Batch.Order.Session != "" && b.Sessions != nil
			if b.members[r.Facility] || b.members == nil && !ofSession {
				b.add(runEntry(r))
			}
		}
		q.Before, q.Limit = page.Next, futago.MaxPage
		return page.Next != 0, err
	}, Job)
}

// skipWideJobs moves a cursor past the next jobs with many runs, if their sessions stand for them. It reads one run of each.
func (b *builder) skipWideJobs(ctx context.Context, q *futago.RunQuery) error {
	const wide, maxSkips = 20, 200
	if b.Sessions == nil || b.members != nil {
		return nil
	}
	for range maxSkips {
		page, err := b.Runs(ctx, futago.RunQuery{Before: q.Before, Limit: 1})
		if err != nil || len(page.Runs) == 0 {
			return err
		}
		r := &page.Runs[0]
		isOfOneEntry := r.Batch.First > 0 && r.Batch.First/futago.RunsPerEntry == r.ID/futago.RunsPerEntry
		isWideJob := r.Batch.Order.Session != "" && isOfOneEntry && r.ID-r.Batch.First >= wide
		if !isWideJob || r.Batch.OrderedAt.Before(b.floor) {
			return nil
		}
		q.Before = r.Batch.First
	}
	q.Limit = 1 // more of them probably follow
	return nil
}

// runsBefore returns a cursor that skips the runs after the period. IDs rise with time.
func (b *builder) runsBefore(ctx context.Context, q futago.RunQuery) (uint64, error) {
	q.Limit = 1
	var low, high uint64 // no run below low is too new, and the one at high is
	for {
		page, err := b.Runs(ctx, q)
		if err != nil {
			return 0, err
		}
		if len(page.Runs) > 0 && !page.Runs[0].Batch.OrderedAt.Before(b.To) {
			high = page.Runs[0].ID
		} else {
			low = q.Before
		}
		if high <= low+1 {
			return high, nil
		}
		q.Before = low + (high-low+1)/2
	}
}

func runEntry(r *futago.Run) Entry {
	e := Entry{
		At: r.Batch.OrderedAt, Kind: Job, Node: string(r.Facility), Who: r.Batch.OrderedBy, Subject: r.Batch.Order.Session,
		State: string(r.State), Text: r.Batch.Order.Command, Session: r.Batch.Order.Session, Run: r.Name,
	}
	switch {
	case r.State == futago.RunStateGranted:
		e.State = "running"
	case r.State == futago.RunStateIndeterminate:
		e.State = "outcome unknown"
	case r.State != futago.RunStateEnded:
	case r.Result != nil && r.Result.End == futago.RunExited:
		e.State = fmt.Sprint("exit ", r.Result.ExitCode)
	default:
		e.State = "failed"
	}
	return e
}
