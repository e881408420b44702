package expiry

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/futago/futago/internal/task"
)

// settledAfter exceeds the longest deduplication window. Older events only change when a
// manager catches up, which updates them in order and so rewrites few blocks.
const settledAfter = 25 * time.Hour

// After a round without work, the next one waits for idlePause or for idleEvents new events.
const (
	idlePause  = 2 * time.Second
	idleEvents = 256
)

// Compact compresses closed events and returns free pages to the file system, until ctx is
// done. It leaves the database to apply for three quarters of the time.
func Compact(ctx context.Context, env task.Env, r *task.Replica, lowSpace func() bool) {
	history := r.Store.History()
	var idleAt time.Time
	var idleEvent uint64
	for ctx.Err() == nil {
		start, event := time.Now(), r.Machine.Applied().NextEvent
		if start.Sub(idleAt) < idlePause && event-idleEvent < idleEvents && !lowSpace() {
			task.Sleep(ctx, task.Beat(sizeInterval))
			continue
		}
		horizon, before := r.Machine.Applied().Horizon, int64(math.MaxInt64)
		if r.Machine.Stats().Dedup.Spilled > 0 { // some events below the horizon are open
			before = env.Now().Add(-settledAfter).UnixNano()
		}
		packed, err1 := history.Pack(ctx, horizon, before)
		freed, err2 := history.Reclaim(ctx)
		if (packed || freed) && err2 == nil && lowSpace() { // keeps the WAL short
			err2 = r.Store.Checkpoint(ctx)
		}
		pause := sizeInterval
		if err := errors.Join(err1, err2); err != nil && ctx.Err() == nil {
			env.Log.Warn("the history cannot be compacted", "err", err)
			pause = task.MaxWait
		} else if packed || freed {
			pause = min(3*time.Since(start), pause)
		} else {
			idleAt, idleEvent = start, event
		}
		task.Sleep(ctx, pause)
	}
}
