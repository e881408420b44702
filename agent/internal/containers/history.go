package containers

import (
	"slices"
	"time"
)

const (
	// A container keeps restarting from restartLimit restarts within restartWindow, until it has had none for that long.
	restartLimit  = 3
	restartWindow = 10 * time.Minute
	// lasting is how long a container must have run to be a service, and not a job.
	lasting = 10 * time.Minute
)

// history is what the check remembers of a container that it has seen running. It outlasts the agent,
// because a runtime soon forgets the events that tell a stop from a crash.
type history struct {
	RestartCount int         `json:"restart_count"`
	Restarts     []time.Time `json:"restarts,omitempty"` // the latest, at most restartLimit
	Looping      bool        `json:"looping,omitempty"`
	// Crashed is when the container has exited by a fault, if it is still down.
	Crashed time.Time `json:"crashed,omitzero"`

	// The latest sample of CPU time.
	cpu       time.Duration
	sampledAt time.Time
}

// countRestarts takes the runtime's count of automatic restarts.
func (h *history) countRestarts(count int, now time.Time) {
	if len(h.Restarts) > 0 && now.Sub(h.Restarts[len(h.Restarts)-1]) >= restartWindow {
		h.Restarts, h.Looping = nil, false
	}
	added := min(max(0, count-h.RestartCount), restartLimit)
	h.RestartCount = count
	h.Restarts = append(h.Restarts, slices.Repeat([]time.Time{now}, added)...)
	h.Restarts = h.Restarts[max(0, len(h.Restarts)-restartLimit):]
	if len(h.Restarts) == restartLimit && now.Sub(h.Restarts[0]) <= restartWindow {
		h.Looping = true
	}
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
