package expiry

import (
	"context"
	"time"

	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task"
)

// purgeBudget is how long one request works before it returns a cursor.
const purgeBudget = 2 * time.Second

// Purge deletes or counts events for an operator.
func (e Enforcer) Purge(ctx context.Context, r *task.Replica, req retention.PurgeRequest) (res retention.PurgeResult, err error) {
	w := e.on(r)
	if _, err := w.loadPolicy(ctx); err != nil {
		return res, err
	}
	q := w.query(req.EventClass.Before(req.Before.UnixNano()))
	q.From, q.WithEvents = max(req.From, 1), q.WithEvents && !req.DryRun && !req.NoArchive
	step := func(ctx context.Context, q retention.Query) (retention.Selection, error) {
		return w.deleteEvents(ctx, q, false)
	}
	if req.DryRun {
		step = w.history.Expired
	}
	for start := time.Now(); q.From != 0 && time.Since(start) < purgeBudget; {
		sel, err := step(ctx, q)
		if err != nil {
			return res, err
		}
		res.Events += sel.Count
		q.From = sel.Next
	}
	res.Next = q.From
	return res, nil
}
