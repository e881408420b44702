// Package crashloop decides when a systemd unit or a container keeps crashing.
package crashloop

import "time"

// A service keeps crashing from Limit crashes within Window, until it has had none for that long.
const (
	Limit  = 3
	Window = 10 * time.Minute
)

// Counter has the latest crashes of one service. Containers store it, so its JSON must not change.
type Counter struct {
	Times   []time.Time `json:"restarts,omitempty"` // at most Limit, the oldest first
	Looping bool        `json:"looping,omitempty"`
}

// Add counts a crash.
func (c *Counter) Add(at time.Time) {
	c.Expire(at)
	c.Times = append(c.Times[max(0, len(c.Times)+1-Limit):], at)
	if len(c.Times) == Limit && at.Sub(c.Times[0]) <= Window {
		c.Looping = true
	}
}

// Last returns the time of the latest crash, or the zero time.
func (c *Counter) Last() time.Time {
	if len(c.Times) == 0 {
		return time.Time{}
	}
	return c.Times[len(c.Times)-1]
}

// Recent reports whether the service has crashed within the window.
func (c *Counter) Recent(now time.Time) bool { return len(c.Times) > 0 && now.Sub(c.Last()) < Window }

// Expire forgets all crashes once none is recent.
func (c *Counter) Expire(now time.Time) {
	if len(c.Times) > 0 && !c.Recent(now) {
		*c = Counter{}
	}
}
