package monitoring

import (
	"hash/crc64"
	"sync"
	"time"
)

// slot is the resolution of start times. Checks that share one also share a wake-up.
const slot = 50 * time.Millisecond

var crcTable = sync.OnceValue(func() *crc64.Table { return crc64.MakeTable(crc64.ECMA) })

func hash(s string) uint64 { return crc64.Checksum([]byte(s), crcTable()) }

// Schedule calls a function at an interval. Calls never overlap: the start times that pass
// during a call are skipped. An idle schedule has no goroutine.
type Schedule struct {
	every, phase time.Duration
	run          func(due time.Time)

	mu      sync.Mutex
	timer   *time.Timer
	due     time.Time
	stopped bool
}

// NewSchedule spreads start times over the interval by name, the same way on every host.
// The first call comes no later than after the time given as first.
func NewSchedule(name string, every, first time.Duration, run func(due time.Time)) *Schedule {
	s := &Schedule{every: every, phase: time.Duration(hash(name)%uint64(every/slot)) * slot, run: run}
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	s.due = s.next(now)
	if first < every {
		s.due = now.Add(time.Duration(float64(first) * float64(s.phase) / float64(every)))
	}
	s.timer = time.AfterFunc(s.due.Sub(now), s.fire)
	return s
}

// next returns the first start time after t, with t's monotonic clock.
func (s *Schedule) next(t time.Time) time.Time {
	return t.Add(s.every - (time.Duration(t.UnixNano())-s.phase)%s.every)
}

func (s *Schedule) fire() {
	s.mu.Lock()
	due := s.due
	s.mu.Unlock()
	s.run(due)
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.stopped {
		// Two samples in quick succession would give a poor rate and confirm nothing.
		now := time.Now()
		s.due = s.next(now.Add(max(0, s.every/4-now.Sub(due))))
		s.timer.Reset(s.due.Sub(now))
	}
}

// Advance has the next call come now. It reports false while one is in progress.
func (s *Schedule) Advance() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.timer.Stop() {
		return false
	}
	s.due = time.Now()
	s.timer.Reset(0)
	return true
}

// Stop cancels future calls. It does not wait for one in progress.
func (s *Schedule) Stop() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stopped = true
	s.timer.Stop()
}
