package forwarding

import (
	"context"
	"sync"
	"time"

	"github.com/futago/futago/internal/task"
)

const (
	// drainedFor is how long samples wait for a handover, which may fail.
	drainedFor = 10 * time.Second
	drainPoll  = 2 * time.Millisecond
)

// Gate keeps a term from ending between a page of samples and its cursor. The next leader would
// send that page again, and Prometheus would reject it as out of order. Its zero value is open.
type Gate struct {
	mu          sync.Mutex
	closedUntil time.Time
	inFlight    int
}

// Drain lets no page of samples start for a while, and waits for those in flight or until ctx is done.
// It reports whether none is left.
func (g *Gate) Drain(ctx context.Context) bool {
	g.mu.Lock()
	g.closedUntil = time.Now().Add(drainedFor)
	g.mu.Unlock()
	for ctx.Err() == nil && g.busy() {
		task.Sleep(ctx, drainPoll)
	}
	return !g.busy()
}

func (g *Gate) busy() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.inFlight > 0
}

// enter reports whether a page may start. If so, leave must follow.
func (g *Gate) enter() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if time.Now().Before(g.closedUntil) {
		return false
	}
	g.inFlight++
	return true
}

func (g *Gate) leave() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.inFlight--
}
