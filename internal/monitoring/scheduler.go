package monitoring

import (
	"container/heap"
	"sync"
	"time"

	"github.com/futago/futago/internal/host/cpuqueue"
)

// maxIdleWorkers limits the goroutines that wait for a call, and so the memory of their stacks.
const maxIdleWorkers = 256

// startsPerTurn is how many calls start before the process's other goroutines, such as
// those of heartbeats, get a turn.
const startsPerTurn = 32

// Scheduler runs the calls of many schedules from one timer. Its zero value is ready for use,
// and it has no goroutine once all schedules are stopped.
//
// Calls run on long-lived workers, because growing a new goroutine's stack costs more than most
// checks. A worker that takes a call summons one more for the next, so a slow call delays no other.
type Scheduler struct {
	mu        sync.Mutex
	queue     dueQueue
	schedules int // that are not stopped
	timer     *time.Timer
	alarm     time.Time   // when the timer fires; zero if it does not
	summoned  bool        // a worker is on its way to the queue
	started   int         // calls since the last turn of the others
	yielding  bool        // a worker waits for that turn to end, and no call starts
	idle      []chan bool // true summons the worker, and false dismisses it
}

// summon has a worker come when the next call is due. The caller holds mu.
func (c *Scheduler) summon(now time.Time) {
	if c.summoned || c.yielding || len(c.queue) == 0 {
		return
	}
	if due := c.queue[0].schedule.due; due.After(now) {
		c.setAlarm(due, now)
		return
	}
	c.summoned = true
	if len(c.idle) == 0 {
		go c.work()
		return
	}
	c.takeIdle() <- true
}

func (c *Scheduler) setAlarm(due, now time.Time) {
	if !c.alarm.IsZero() && !due.Before(c.alarm) {
		return
	}
	c.alarm = due
	if c.timer == nil {
		c.timer = time.AfterFunc(due.Sub(now), c.ring)
	} else {
		c.timer.Reset(due.Sub(now))
	}
}

func (c *Scheduler) ring() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.alarm = time.Time{}
	c.summon(time.Now())
}

// takeIdle returns the worker that has waited least, whose stack is least likely to have shrunk.
func (c *Scheduler) takeIdle() chan<- bool {
	last := len(c.idle) - 1
	worker := c.idle[last]
	c.idle = c.idle[:last]
	return worker
}

// dismissSpareWorker keeps the idle workers fewer than the schedules. The caller holds mu.
func (c *Scheduler) dismissSpareWorker() {
	if len(c.idle) > min(c.schedules, maxIdleWorkers) {
		c.takeIdle() <- false
	}
}

func (c *Scheduler) work() {
	summons := make(chan bool, 1)
	for summoned := true; summoned; summoned = <-summons {
		c.mu.Lock()
		c.summoned = false
		c.runDue()
		c.idle = append(c.idle, summons)
		c.dismissSpareWorker()
		c.mu.Unlock()
	}
}

// runDue makes calls until none is due. The caller holds mu, which is released during each call.
func (c *Scheduler) runDue() {
	now := time.Now()
	for !c.yielding && len(c.queue) > 0 && !c.queue[0].schedule.due.After(now) {
		if c.started == startsPerTurn {
			c.yield()
			now = time.Now()
			continue
		}
		c.started++
		s := c.queue[0].schedule
		heap.Pop(&c.queue)
		c.summon(now)
		due := s.due
		c.mu.Unlock()
		s.run(due)
		c.mu.Lock()
		now = time.Now()
		s.requeue(now)
	}
	c.summon(now)
}

// yield lets the other goroutines run. The caller holds mu, which is released meanwhile.
func (c *Scheduler) yield() {
	c.yielding = true
	c.mu.Unlock()
	cpuqueue.AwaitTurn()
	c.mu.Lock()
	c.yielding, c.started = false, 0
}

// dueQueue is a heap of the waiting schedules, earliest first.
type dueQueue []waiting

// waiting repeats a schedule's due time, because reading that for each comparison would miss the cache.
type waiting struct {
	due      time.Duration // since epoch
	schedule *Schedule
}

var epoch = time.Now()

func waitingOf(s *Schedule) waiting { return waiting{s.due.Sub(epoch), s} }

func (q dueQueue) Len() int           { return len(q) }
func (q dueQueue) Less(i, j int) bool { return q[i].due < q[j].due }

func (q dueQueue) Swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].schedule.place = i
	q[j].schedule.place = j
}

func (q *dueQueue) Push(schedule any) {
	s, _ := schedule.(*Schedule) // only schedules are pushed
	s.place = len(*q)
	*q = append(*q, waitingOf(s))
}

func (q *dueQueue) Pop() any {
	last := len(*q) - 1
	s := (*q)[last].schedule
	s.place = -1
	(*q)[last] = waiting{}
	*q = (*q)[:last]
	return s
}
