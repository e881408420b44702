package monitoring

import (
	"container/heap"
	"hash/crc64"
	"sync"
	"time"
)

// slot is the resolution of start times. Checks that share one also share a wake-up.
const slot = 50 * time.Millisecond

var crcTable = sync.OnceValue(func() *crc64.Table { return crc64.MakeTable(crc64.ECMA) })

func hash(s string) uint64 { return crc64.Checksum([]byte(s), crcTable()) }

// Schedule calls a function at an interval. Calls never overlap: the start times that pass
// during a call are skipped.
type Schedule struct {
	scheduler    *Scheduler
	every, phase time.Duration
	run          func(due time.Time)

	// Scheduler.mu guards these.
	due     time.Time
	place   int // in the scheduler's queue; -1 during a call and after Stop
	stopped bool
}

// Add starts a schedule. Start times are spread over the interval by name, the same way on
// every host. The first call comes no later than after the time given as first.
func (c *Scheduler) Add(name string, every, first time.Duration, run func(due time.Time)) *Schedule {
	return c.add(&Schedule{scheduler: c, every: every, phase: phaseOf(name, every), run: run}, first)
}

// Queries start from queryLag after the history's shared commit, over a time of querySpread.
const (
	queryLag    = 200 * time.Millisecond
	querySpread = 600 * time.Millisecond
)

// AddQuery is Add for a call that reads the history. Its start times follow the shared commits,
// where it finds current samples without a commit of its own.
func (c *Scheduler) AddQuery(name string, every, first time.Duration, run func(due time.Time)) *Schedule {
	phase := phaseOf(name, every)
	if every%SharedInterval == 0 {
		phase = phase.Truncate(SharedInterval) + queryLag + phase%SharedInterval%querySpread
	}
	return c.add(&Schedule{scheduler: c, every: every, phase: phase, run: run}, first)
}

func phaseOf(name string, every time.Duration) time.Duration {
	return time.Duration(hash(name)%uint64(every/slot)) * slot
}

func (c *Scheduler) add(s *Schedule, first time.Duration) *Schedule {
	now := time.Now()
	s.due = s.next(now)
	if first < s.every {
		s.due = now.Add(time.Duration(float64(first) * float64(s.phase) / float64(s.every)))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.schedules++
	heap.Push(&c.queue, s)
	c.summon(now)
	return s
}

// next returns the first start time after t, with t's monotonic clock.
func (s *Schedule) next(t time.Time) time.Time {
	return t.Add(s.every - (time.Duration(t.UnixNano())-s.phase)%s.every)
}

// requeue schedules the call after one that ended now. The caller holds Scheduler.mu.
func (s *Schedule) requeue(now time.Time) {
	if s.stopped {
		return
	}
	// Two samples in quick succession would give a poor rate and confirm nothing.
	rest := max(0, s.every/4-now.Sub(s.due))
	s.due = s.next(now.Add(rest))
	heap.Push(&s.scheduler.queue, s)
}

// Advance has the next call come now. It reports false while one is in progress.
func (s *Schedule) Advance() bool {
	c := s.scheduler
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.place < 0 {
		return false
	}
	s.due = time.Now()
	c.queue[s.place] = waitingOf(s)
	heap.Fix(&c.queue, s.place)
	c.summon(s.due)
	return true
}

// Stop cancels future calls. It does not wait for one in progress.
func (s *Schedule) Stop() {
	c := s.scheduler
	c.mu.Lock()
	defer c.mu.Unlock()
	if s.stopped {
		return
	}
	s.stopped = true
	if s.place >= 0 {
		heap.Remove(&c.queue, s.place)
	}
	c.schedules--
	c.dismissSpareWorker()
}
