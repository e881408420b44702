package history

import (
	"context"
	"time"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task"
)

const (
	// maxSharedBytes of queued sets fill several entries, so waiting for more would save nothing.
	maxSharedBytes = 2 << 20
	// MaxCatchUp is how long a query waits for a commit. Without a quorum, it then reads what is stored.
	MaxCatchUp = 250 * time.Millisecond
)

// sharing holds back samples that nothing waits for. Every entry costs each manager some flushed
// pages, which is more than a second of samples takes at most sites.
type sharing struct {
	// until is the next multiple of [monitoring.SharedInterval] after the last commit.
	until time.Time
	// urgent says that a verdict waits for a queued set.
	urgent bool
	// held and setsHeld are the recorder's counts of added samples and sets at its last round without a commit.
	held, setsHeld uint64
}

// beginRound reports whether the recorder commits in this round.
func (r *Recorder) beginRound(woken bool) (commits bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s, now := &r.sharing, time.Now()
	crowded := r.added-r.handled >= batchSamples || r.setBytes.Total() >= maxSharedBytes
	if woken || s.urgent || crowded || !now.Before(s.until) {
		s.until, s.urgent = now.Add(task.Beat(monitoring.SharedInterval)), false
		return true
	}
	s.held, s.setsHeld = r.added, r.setsAdded
	r.progressAt = now // this wait is not a stall
	return false
}

// CatchUp commits the samples that have been held back.
func (r *Recorder) CatchUp(ctx context.Context) {
	r.mu.Lock()
	held := r.sharing
	current := func() bool { return r.handled >= held.held && r.setsHandled >= held.setsHeld }
	waits := !current()
	r.mu.Unlock()
	if waits {
		ctx, cancel := context.WithTimeout(ctx, MaxCatchUp)
		defer cancel()
		_ = r.await(ctx, current) // the query reads what has been stored
	}
}

// Flush commits all queued samples before a term ends on purpose. It waits no longer than a query,
// because the term must end without a quorum too.
func (r *Recorder) Flush(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, MaxCatchUp)
	defer cancel()
	err := r.AwaitQueued(ctx)
	if err != nil {
		r.env.Log.Warn("the newest samples may be lost: they were not committed before the leader stepped down", "err", err)
	}
}
