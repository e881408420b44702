package manager

import (
	"context"
	"time"

	"github.com/futago/futago/internal/task"
)

// The results of job sessions are indexed once a start has settled, and then at an interval.
const (
	outcomesDelay    = 30 * time.Second
	outcomesInterval = time.Hour
)

// indexOutcomes keeps the job report fast, until ctx is done.
func indexOutcomes(ctx context.Context, env task.Env, r *task.Replica) {
	for sleep(ctx, outcomesDelay); ctx.Err() == nil; sleep(ctx, outcomesInterval) {
		err := r.Store.IndexOutcomes(ctx)
		if err != nil && ctx.Err() == nil {
			env.Log.Warn("the results of job sessions cannot be indexed", "err", err)
		}
	}
}
