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

// maxWaiting bounds the bytes of the texts that wait. Above it, the slowest search is dropped.
const maxWaiting = 64 << 20

// searches has a slot for each CPU. Hundreds of runnable searches would starve heartbeats.
var searches = queue{free: runtime.GOMAXPROCS(0)}

// queue gives its slots to the patterns that have been quickest, and to their searches in the
// order of arrival. A slow search pauses while a quicker one waits.
type queue struct {
	mu       sync.Mutex
	free     int
	arrivals uint64
	waiting  []*turn
	bytes    int // of waiting
}

// turn is one search in the queue.
type turn struct {
	pattern *Pattern
	bytes   int // of the text; 0 if it must not be dropped
	arrival uint64
	called  chan struct{} // closed when it gets a slot or is dropped
	dropped bool
	running bool          // guarded by the queue's mutex
	since   time.Time     // when it got its slot
	ran     time.Duration // before that
}

func (t *turn) rank() int { return bits.Len64(uint64(t.pattern.took.Load() / int64(quickSearch))) }

func byTurn(a, b *turn) int { return cmp.Or(a.rank()-b.rank(), cmp.Compare(a.arrival, b.arrival)) }

// remove ends a wait. The caller holds mu.
func (q *queue) remove(t *turn) {
	if i := slices.Index(q.waiting, t); i >= 0 {
		q.waiting, q.bytes = slices.Delete(q.waiting, i, i+1), q.bytes-t.bytes
		close(t.called)
	}
}

// enter waits for a slot, and reports false if ctx ends first or the search is dropped.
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
	t.called, q.waiting, q.bytes = make(chan struct{}), append(q.waiting, t), q.bytes+t.bytes
	for q.bytes > maxWaiting {
		last := slices.MaxFunc(q.waiting, func(a, b *turn) int { return cmp.Or(min(a.bytes, 1)-min(b.bytes, 1), byTurn(a, b)) })
		last.dropped = true
		q.remove(last)
	}
	q.mu.Unlock()
	select {
	case <-t.called:
		t.since = time.Now()
		return !t.dropped
	case <-ctx.Done():
		q.leave(t)
		return false
	}
}

// leave gives up a slot or a place in the queue, if the search has one.
func (q *queue) leave(t *turn) {
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case !t.running:
		q.remove(t)
	case len(q.waiting) == 0:
		t.running, q.free = false, q.free+1
	default:
		next := slices.MinFunc(q.waiting, byTurn)
		t.running, next.running = false, true
		q.remove(next)
	}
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
