// Package clock looks whether the wall clock was set, or the host stood still.
package clock

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
)

// DefaultLeast is Probe.Least where none is given: time daemons make smaller
// steps, and nothing that is recorded suffers from them.
const DefaultLeast = 100 * time.Millisecond

// Probe compares the wall clock with clocks that nobody can set. What happened
// before the first look is not known.
type Probe struct {
	// Least is the smallest step, and the shortest suspension, that is told of.
	Least time.Duration

	read func() reading // for tests; the host's clocks when nil

	mu   sync.Mutex // guards last
	last reading
}

// reading is what the clocks showed at one moment. Adjustments of their speed
// change wall and running alike, steps only wall. Running does not count the time
// for which the host was suspended, passed does.
type reading struct{ wall, running, passed time.Duration }

// Look tells of what happened since the look before: each step, and each
// suspension, is an error once.
func (p *Probe) Look(context.Context) error {
	read := p.read
	if read == nil {
		read = host
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	before := p.last
	p.last = read()
	if before == (reading{}) {
		return nil
	}
	least := p.Least
	if least <= 0 {
		least = DefaultLeast
	}
	return compare(before, p.last, least)
}

func compare(before, now reading, least time.Duration) error {
	passed := now.passed - before.passed
	step := now.wall - before.wall - passed
	pause := passed - (now.running - before.running)
	stepped := step.Abs() >= least
	switch {
	case pause >= least && stepped:
		return futago.Errorf(futago.CodeUnavailable, "this host was suspended for %s, and its clock was set %s", round(pause), direction(step)).
			WithAction("a manager's host must not sleep: check the hypervisor, or the host's power settings")
	case pause >= least:
		return futago.Errorf(futago.CodeUnavailable, "this host was suspended for %s", round(pause)).
			WithAction("a manager's host must not sleep: check the hypervisor, or the host's power settings")
	case stepped:
		return futago.Errorf(futago.CodeUnavailable, "the clock of this host was set %s", direction(step)).
			WithAction("check that the time service is running and synchronised")
	}
	return nil
}

func direction(step time.Duration) string {
	if step < 0 {
		return "back by " + round(-step).String()
	}
	return "forward by " + round(step).String()
}

func round(d time.Duration) time.Duration { return d.Round(time.Millisecond) }

// host reads the host's clocks. They cannot be read at one moment, and this
// thread may be held up in between; the quickest of some tries is taken.
func host() reading {
	var best reading
	for quickest, try := time.Duration(1<<62), 0; try < 5 && quickest > 20*time.Microsecond; try++ {
		start := now(unix.CLOCK_MONOTONIC)
		r := reading{wall: now(unix.CLOCK_REALTIME), passed: now(unix.CLOCK_BOOTTIME)}
		r.running = now(unix.CLOCK_MONOTONIC)
		if took := r.running - start; took < quickest {
			quickest, best = took, r
		}
	}
	return best
}

func now(clock int32) time.Duration {
	var t unix.Timespec
	// These clocks exist on every Linux; the call has no other way to fail.
	_ = unix.ClockGettime(clock, &t)
	return time.Duration(t.Nano())
}
