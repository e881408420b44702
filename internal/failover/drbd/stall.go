package drbd

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// shortestStall is the least that is reported. One reading with pending requests proves nothing.
const shortestStall = 2 * pollInterval

// stallMeter measures for how long the backing device has had requests and completed none.
// It uses DRBD's counters, because a suspended device-mapper device does not count what it queues.
type stallMeter struct {
	completed uint64
	since     time.Time // zero while nothing is pending
}

// observe takes a reading, and returns the length of the stall, or 0.
func (m *stallMeter) observe(s State, now time.Time) futago.Duration {
	switch {
	case s.Pending == 0:
		m.since = time.Time{}
		return 0
	case m.since.IsZero(), s.Completed != m.completed:
		*m = stallMeter{completed: s.Completed, since: now}
	}
	stalled := now.Sub(m.since).Truncate(pollInterval)
	if stalled < shortestStall {
		return 0
	}
	return futago.Duration(stalled)
}
