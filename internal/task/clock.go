package task

import (
	"context"
	"time"

	"github.com/futago/futago/internal/manager/clock"
)

// Expiry returns the time from which ages are counted. Whatever deletes by age uses it
// instead of Now.
func (e Env) Expiry() time.Time {
	if e.Clock == nil {
		return e.Now()
	}
	return e.Clock.Expiry()
}

// ReviewClock compares the clocks until ctx is done. Every member calls it.
func (e Env) ReviewClock(ctx context.Context) {
	e.loop(ctx, "clock review", memberWait, func(ctx context.Context, r *Replica) error {
		if err := e.Clock.Review(ctx, r.Records()); err != nil {
			return err
		}
		select {
		case <-time.After(clock.ReviewInterval):
		case <-e.Clock.Stepped():
		case <-ctx.Done():
		}
		return nil
	})
}

// StoreClock is the leader task that keeps the log's time current.
func (e Env) StoreClock(ctx context.Context) {
	e.Loop(ctx, "confirmed time", func(ctx context.Context, r *Replica) error {
		err := e.Clock.Store(ctx, e.RecordLog(r), r.Machine.Applied().NextEvent)
		Sleep(ctx, clock.ReviewInterval)
		return err
	})
}
