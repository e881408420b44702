package containers

import (
	"time"

	"github.com/futago/futago/agent/internal/crashloop"
)

// lasting is how long a container must have run to be a service, and not a job.
const lasting = 10 * time.Minute

// history is what the check remembers of a container that it has seen running. It outlasts the agent,
// because a runtime soon forgets the events that tell a stop from a crash.
type history struct {
	RestartCount int `json:"restart_count"`
	crashloop.Counter
	// Crashed is when the container has exited by a fault, if it is still down.
	Crashed time.Time `json:"crashed,omitzero"`

	// The latest sample of CPU time.
	cpu       time.Duration
	sampledAt time.Time
}

// countRestarts takes the runtime's count of automatic restarts.
func (h *history) countRestarts(count int, now time.Time) {
	h.Expire(now)
	for range min(count-h.RestartCount, crashloop.Limit) {
		h.Add(now)
	}
	h.RestartCount = count
}

// cpuPercent takes a sample, and returns the use of one CPU since the previous one, if there is one.
func (h *history) cpuPercent(used time.Duration, now time.Time) (percent float64, known bool) {
	before, since := h.cpu, h.sampledAt
	h.cpu, h.sampledAt = used, now
	if since.IsZero() || used < before || !now.After(since) {
		return 0, false
	}
	return 100 * float64(used-before) / float64(now.Sub(since)), true
}
