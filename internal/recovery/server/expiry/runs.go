package expiry

import (
	"context"
	"time"

	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

const (
	runsInterval = time.Second
	runsPause    = 20 * time.Millisecond // while more are due
)

// Runs is the leader task that ends expired orders, and removes old runs and job sessions.
type Runs struct {
	Env task.Env
	// Keep applies if the retention policy does not say how long runs are kept.
	Keep time.Duration
}

// Run works until ctx is done.
func (r Runs) Run(ctx context.Context) {
	task.Sleep(ctx, runsInterval)
	r.Env.Loop(ctx, "pruning runs", func(ctx context.Context, replica *task.Replica) error {
		more, err := r.prune(ctx, replica)
		switch {
		case err != nil:
		case more:
			task.Sleep(ctx, runsPause)
		default:
			task.Sleep(ctx, task.Beat(runsInterval))
		}
		return err
	})
}

// prune commits one entry for runs and one for sessions, if any are due.
func (r Runs) prune(ctx context.Context, replica *task.Replica) (due bool, _ error) {
	policy, _, err := Policy(ctx, replica)
	if err != nil {
		return false, err
	}
	runAge, sessionAge := policy.Runs.Ages(r.Keep)
	before := r.Env.Expiry().UTC().Add(-runAge)
	runs, err := replica.Store.RunsDue(ctx, r.Env.Now().UTC(), before)
	if err == nil && runs {
		err = r.pruneRuns(ctx, replica, before)
	}
	if err != nil {
		return false, err
	}
	before = r.Env.Expiry().UTC().Add(-sessionAge)
	sessions, err := replica.Store.SessionsDue(ctx, before)
	if err == nil && sessions {
		err = r.pruneSessions(ctx, replica, before)
	}
	return runs || sessions, err
}

// pruneRuns ends the expired orders, and deletes the runs before a time, if there are any.
func (r Runs) pruneRuns(ctx context.Context, replica *task.Replica, before time.Time) error {
	deletes, err := replica.Store.RunsDue(ctx, time.Unix(0, 0), before)
	if err != nil {
		return err
	}
	if deletes {
		if err := r.Env.Announce(ctx, replica, retention.Deletion{History: retention.Runs, Through: before}); err != nil {
			return err
		}
	}
	return r.Env.Propose(ctx, replica, task.NewID(), &command.TidyRuns{Before: before, Limit: runsPerEntry})
}

func (r Runs) pruneSessions(ctx context.Context, replica *task.Replica, before time.Time) error {
	if err := r.Env.Announce(ctx, replica, retention.Deletion{History: retention.Sessions, Through: before}); err != nil {
		return err
	}
	return r.Env.Propose(ctx, replica, task.NewID(), &command.TidySessions{Before: before, Limit: sessionsPerEntry})
}
