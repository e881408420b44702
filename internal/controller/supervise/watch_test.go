package supervise_test

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/host/controllerlink"
)

const (
	limit    = 200 * time.Millisecond
	interval = 20 * time.Millisecond
	pulse    = 40 * time.Millisecond
)

// clock is a synthetic one, in a world of a watcher and a process.
type clock struct {
	now controllerlink.Instant
	w   *supervise.Watch
}

func newClock() *clock {
	return &clock{now: controllerlink.Instant(time.Hour), w: supervise.NewWatch(limit, interval)}
}

// run lets time go on, with a look at each interval. alive: the process pulses.
func (c *clock) run(d time.Duration, alive bool) (since controllerlink.Instant, hung bool) {
	for end := c.now.After(d); c.now < end; {
		c.now = c.now.After(interval)
		if alive && c.now%controllerlink.Instant(pulse) == 0 {
			c.w.Alive(c.now)
		}
		if since, hung = c.w.Hung(c.now); hung {
			return since, true
		}
	}
	return since, false
}

func TestWatch(t *testing.T) {
	c := newClock()
	if _, hung := c.run(time.Minute, false); hung {
		t.Error("blamed before its first sign of life")
	}
	if _, hung := c.run(time.Minute, true); hung {
		t.Error("blamed while it pulses")
	}
	last := c.now
	since, hung := c.run(time.Minute, false)
	if !hung || last.Sub(since) > pulse || c.now.Sub(since) < limit || c.now.Sub(since) > limit+interval {
		t.Errorf("hung: %v, found after %s, since %s before the silence", hung, c.now.Sub(since), last.Sub(since))
	}
	c.w.Alive(c.now)
	if _, hung := c.run(time.Minute, true); hung {
		t.Error("blamed after it came back")
	}
}

// Neither runs for a while: the host or the virtual machine stood still.
func TestWatch_BothStopped(t *testing.T) {
	for _, stop := range []time.Duration{limit / 2, limit, 10 * limit, time.Hour} {
		c := newClock()
		for range 100 {
			c.run(time.Second, true)
			c.now = c.now.After(stop)
			if _, hung := c.w.Hung(c.now); hung {
				t.Fatalf("blamed for a stop of %s", stop)
			}
			// The process gets going later than the watcher.
			if _, hung := c.run(limit/2, false); hung {
				t.Fatalf("no time to come back after a stop of %s", stop)
			}
		}
		if _, hung := c.run(time.Minute, false); !hung {
			t.Errorf("a process that hangs after a stop of %s is not found", stop)
		}
	}
}

// An overloaded host: each look is late. A process that hangs is found all the same.
func TestWatch_EachLookLate(t *testing.T) {
	w := supervise.NewWatch(limit, interval)
	now := controllerlink.Instant(time.Hour)
	w.Alive(now)
	for looks := 1; looks < 100; looks++ {
		now = now.After(10 * limit)
		if _, hung := w.Hung(now); hung {
			if looks < int(limit/interval/2) {
				t.Errorf("blamed after %d looks", looks)
			}
			return
		}
	}
	t.Error("it is never found")
}

// Whatever the clock does, nobody is blamed who was silent for less than the limit
// or in too few looks, and everybody who was silent for the limit with the watcher on time.
func TestWatch_Rules(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := supervise.NewWatch(limit, interval)
		now := controllerlink.Instant(time.Hour)
		last, looks, onTime := now, 0, time.Duration(0)
		w.Alive(now)
		for range rapid.IntRange(1, 200).Draw(t, "steps") {
			gap := time.Duration(rapid.OneOf(rapid.Int64Range(0, int64(2*interval)), rapid.Int64Range(0, int64(time.Hour))).Draw(t, "gap"))
			now = now.After(gap)
			if rapid.IntRange(0, 9).Draw(t, "sign") == 0 {
				w.Alive(now)
				last, looks, onTime = now, 0, 0
				continue
			}
			looks++
			if gap <= 2*interval {
				onTime += gap
			}
			since, hung := w.Hung(now)
			switch {
			case since != last:
				t.Fatalf("since %d, not %d", since, last)
			case hung && (now.Sub(last) < limit || looks < int(limit/interval/2)):
				t.Fatalf("blamed after %s and %d looks", now.Sub(last), looks)
			case !hung && onTime >= limit:
				t.Fatalf("not found in %s", onTime)
			}
		}
	})
}
