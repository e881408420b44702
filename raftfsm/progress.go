package raftfsm

import (
	"runtime"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// spinLimit is how long CPU time alone counts as progress. Beyond it, apply is in a loop.
const spinLimit = time.Minute

// progress distinguishes a long transaction from a stuck one. Killing a long one would
// only replay it, on both managers.
type progress struct {
	mu      sync.Mutex
	clock   int32 // CPU clock of the applying thread; 0 when idle
	cpu     unix.Timespec
	steps   uint64
	stepped time.Time // when steps last changed
	at      time.Time // when steps or cpu last changed
}

// watch measures the calling goroutine's CPU time until end is called.
func (p *progress) watch() (end func()) {
	const perThreadScheduler = 6 // as pthread_getcpuclockid(3) encodes it
	runtime.LockOSThread()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.clock, p.stepped = ^int32(unix.Gettid())<<3|perThreadScheduler, time.Now()
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.clock = 0
		runtime.UnlockOSThread()
	}
}

// since returns when the transaction that began at a time last made progress.
func (p *progress) since(began time.Time, steps uint64) time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	if steps != p.steps {
		p.steps, p.stepped, p.at = steps, now, now
	}
	// A blocked thread that only wakes for signals uses microseconds.
	var cpu unix.Timespec
	if p.clock != 0 && now.Sub(p.stepped) < spinLimit && unix.ClockGettime(p.clock, &cpu) == nil &&
		time.Duration(cpu.Nano()-p.cpu.Nano()).Abs() >= 10*time.Millisecond {
		p.cpu, p.at = cpu, now
	}
	if began.IsZero() || began.After(p.at) {
		return began
	}
	return p.at
}
