package supervise

import (
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// Backoff decides when a process that has ended starts again: at once after a good
// run, then after pauses that double. It reads no clock and is for one goroutine.
type Backoff struct {
	// First is the pause after the second bad run in a row, Max the longest one.
	First, Max time.Duration
	// Good is how long a run must last to count as good.
	Good time.Duration
	// Failures is how many ends within Window, of good runs too, are too many; 0
	// to go on for ever.
	Failures int
	Window   time.Duration

	bad  int                      // runs in a row
	ends []controllerlink.Instant // the last ones, Failures at the most
}

// DefaultBackoff outlasts what mends itself within some five minutes.
func DefaultBackoff() Backoff {
	return Backoff{
		First: 100 * time.Millisecond, Max: 30 * time.Second, Good: time.Minute,
		Failures: 20, Window: 15 * time.Minute,
	}
}

// Ended takes note of a run that ended, and returns how long to wait before the
// next one. An error is the reason to give up.
func (b *Backoff) Ended(started, ended controllerlink.Instant) (pause time.Duration, err error) {
	if b.Failures > 0 {
		b.ends = append(b.ends, ended)
		b.ends = b.ends[max(0, len(b.ends)-b.Failures):]
		if len(b.ends) == b.Failures && ended.Sub(b.ends[0]) <= b.Window {
			return 0, futago.Errorf(futago.CodeUnavailable, "it exited %d times within %s", b.Failures, ended.Sub(b.ends[0]).Round(time.Second)).
				WithAction("find the cause in its log, then restart it")
		}
	}
	if ended.Sub(started) >= b.Good {
		b.bad = 0
		return 0, nil
	}
	b.bad++
	if b.bad == 1 {
		return 0, nil
	}
	pause = b.First
	for range b.bad - 2 {
		if pause >= b.Max/2 {
			return b.Max, nil
		}
		pause *= 2
	}
	return min(pause, b.Max), nil
}

// Reset forgets all ends: a person has looked at it.
func (b *Backoff) Reset() { b.bad, b.ends = 0, nil }
