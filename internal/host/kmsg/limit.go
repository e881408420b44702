package kmsg

import (
	"time"

	"github.com/futago/futago/internal/host/controllerlink"
)

// A failing disk says so hundreds of times a second. Of each class the first burst
// messages in a period are handed on, and the last one with the number of the rest.
const (
	burst  = 10
	period = time.Minute
)

// limiter holds back what is too much. It reads no clock but the events' own.
type limiter struct {
	period  time.Duration
	classes map[Class]*window
}

type window struct {
	end    controllerlink.Instant
	passed int
	// last of those that were held back, with the number of the others.
	last *Event
}

func newLimiter(period time.Duration) *limiter {
	return &limiter{period: period, classes: map[Class]*window{}}
}

// take returns whether the event is handed on now. What expired by then must have
// been taken by expire.
func (l *limiter) take(e Event) bool {
	w := l.classes[e.Class]
	if w == nil {
		w = &window{end: e.At.After(l.period)}
		l.classes[e.Class] = w
	}
	if w.passed < burst {
		w.passed++
		return true
	}
	if w.last != nil {
		e.More = w.last.More + 1
	}
	w.last = &e
	return false
}

// expire ends the periods that are over, and returns what they held back.
func (l *limiter) expire(now controllerlink.Instant) (held []Event) {
	for c, w := range l.classes {
		if now < w.end {
			continue
		}
		if w.last != nil {
			held = append(held, *w.last)
		}
		delete(l.classes, c)
	}
	return held
}

// next returns when expire has something to return, 0 for never.
func (l *limiter) next() (at controllerlink.Instant) {
	for _, w := range l.classes {
		if w.last != nil && (at == 0 || w.end < at) {
			at = w.end
		}
	}
	return at
}
