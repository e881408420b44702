package compiled

import (
	"cmp"
	"context"
	"math/bits"
	"runtime"
	"slices"
	"sync"
	"time"
)

// quickSearch is the running time of the first rank. Each further rank doubles it.
const quickSearch = 5 * time.Millisecond

// searches has a slot for each CPU. Hundreds of runnable searches would starve heartbeats.
var searches = queue{free: runtime.GOMAXPROCS(0)}

// queue gives its slots to the patterns that have been quickest, and to their searches in the
// order of arrival. A slow search pauses while a quicker one waits.
type queue struct {
	mu       sync.Mutex
	free     int
	arrivals uint64
	waiting  []*turn
}

// turn is one search in the queue.
type turn struct {
	pattern *Pattern
	arrival uint64
	granted chan struct{}
	running bool          // guarded by the queue's mutex
	since   time.Time     // when it got its slot
	ran     time.Duration // before that
}

func (t *turn) rank() int { return bits.Len64(uint64(t.pattern.took.Load() / int64(quickSearch))) }

// enter waits for a slot, and reports false if ctx ends first.
func (q *queue) enter(ctx context.Context, t *turn) bool {
	if ctx.Err() != nil {
		return false
	}
	q.mu.Lock()
	if t.arrival == 0 {
		q.arrivals++
		t.arrival = q.arrivals
	}
	if q.free > 0 {
		q.free--
		t.running, t.since = true, time.Now()
		q.mu.Unlock()
		return true
	}
	t.granted, q.waiting = make(chan struct{}), append(q.waiting, t)
	q.mu.Unlock()
	select {
	case <-t.granted:
		t.since = time.Now()
		return true
	case <-ctx.Done():
		q.leave(t)
		return false
	}
}

// leave gives up a slot or a place in the queue, if the search has one.
func (q *queue) leave(t *turn) {
	q.mu.Lock()
	defer q.mu.Unlock()
	gone := t
	if t.running {
		if t.running = false; len(q.waiting) == 0 {
			q.free++
			return
		}
		gone = slices.MinFunc(q.waiting, func(a, b *turn) int { return cmp.Or(a.rank()-b.rank(), cmp.Compare(a.arrival, b.arrival)) })
		gone.running = true
		close(gone.granted)
	}
	q.waiting = slices.DeleteFunc(q.waiting, func(w *turn) bool { return w == gone })
}

// proceed lets quicker searches go first, and reports false once ctx has ended.
func (q *queue) proceed(ctx context.Context, t *turn) bool {
	ran := t.ran + time.Since(t.since)
	if int64(ran) > t.pattern.took.Load() {
		t.pattern.took.Store(int64(ran))
	}
	q.mu.Lock()
	rank := t.rank()
	outranked := slices.ContainsFunc(q.waiting, func(w *turn) bool { return w.rank() < rank })
	q.mu.Unlock()
	if !outranked {
		return ctx.Err() == nil
	}
	t.ran = ran
	q.leave(t)
	return q.enter(ctx, t)
}
