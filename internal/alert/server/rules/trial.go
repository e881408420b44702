package rules

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/store"
)

const (
	trialEvents  = 100_000
	trialTimeout = 5 * time.Second
)

var errTrialTimeout = errors.New("the trial timed out")

// Try runs drafts over the newest stored events.
func Try(ctx context.Context, replica *task.Replica, d eventrule.Draft, now time.Time) (eventrule.Report, error) {
	c, err := watchConfig().Get(ctx, replica)
	if err != nil {
		return eventrule.Report{}, err
	}
	trial, err := eventrule.NewTrial(*c, d)
	if err != nil {
		return eventrule.Report{}, err
	}
	next, deadline := replica.Machine.Applied().NextEvent, time.Now().Add(trialTimeout)
	for from := next - min(next, cmp.Or(d.Events, trialEvents)); from < next && err == nil; {
		start := from
		from = next // unless an event follows
		err = replica.Store.Traps(ctx, start, page, func(row *store.EventRow, t *futago.Trap) error {
			if time.Now().After(deadline) {
				return errTrialTimeout
			}
			from = row.ID + 1
			if o := occurrence(row, t); row.Reason != futago.ReasonReplayed && !o.At.Before(d.From) {
				trial.Add(o)
			}
			return nil
		})
	}
	if errors.Is(err, errTrialTimeout) {
		return trial.Report(now, false), nil
	}
	return trial.Report(now, true), err
}
