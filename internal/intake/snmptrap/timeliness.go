package snmptrap

import (
	"math"
	"sync"
	"time"
)

const (
	trapWindowSeconds = 150
	maxEngineClocks   = 100_000
)

// engineClock is the latest time that a sender's engine reported, and when it arrived.
type engineClock struct{ boots, seconds, arrival int64 }

// engineClocks implements RFC 3414 section 3.2, step 7b, for authenticated traps.
type engineClocks struct {
	mu       sync.Mutex
	byEngine map[string]engineClock
}

// timely uses the arrival time, because a trap may have waited in the spool.
func (e *engineClocks) timely(m *message, arrival int64) bool {
	if m.boots == math.MaxInt32 {
		return false
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	c, known := e.byEngine[string(m.engineID)]
	switch {
	case !known || m.boots > c.boots || m.boots == c.boots && m.time > c.seconds:
		if e.byEngine == nil || len(e.byEngine) > maxEngineClocks {
			e.byEngine = map[string]engineClock{}
		}
		e.byEngine[string(m.engineID)] = engineClock{m.boots, m.time, arrival}
		return true
	case m.boots < c.boots:
		return arrival < c.arrival // decoded out of order, or again
	default:
		return m.time >= c.seconds+(arrival-c.arrival)/int64(time.Second)-trapWindowSeconds
	}
}
