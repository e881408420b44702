package machine

import (
	"sync"
	"time"

	"github.com/futago/futago/internal/job/engine"
)

// Agenda is what the leader has to do for sessions of jobs.
type Agenda struct {
	// Next is when an AdvanceJobs is due, zero for never.
	Next time.Time
	// Starts are sessions that jobs have ordered and nobody has started yet.
	Starts []engine.Order
}

// agenda is the one of the last commit.
type agenda struct {
	mu      sync.Mutex // guards what follows
	now     Agenda
	changed chan struct{} // closed when there is another one
}

// Agenda returns the present one, and a channel that is closed when there is another.
func (m *Machine) Agenda() (Agenda, <-chan struct{}) {
	a := &m.agenda
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.now, a.changed
}

// put takes over what the engine has to say. It looks for starts only when there may be
// other ones, for that takes a look at every job.
func (a *agenda) put(e *engine.Engine, starts bool) {
	next := e.Next()
	a.mu.Lock()
	defer a.mu.Unlock()
	immediate := next.Unix() == 0 // deferred jobs: wake the scheduler after each step
	if next.Equal(a.now.Next) && !immediate && !starts && a.changed != nil {
		return
	}
	a.now.Next = next
	if starts {
		a.now.Starts = e.Starts()
	}
	if a.changed != nil {
		close(a.changed)
	}
	a.changed = make(chan struct{})
}
