// Package cpuqueue keeps bulk work from starving a manager's heartbeats. Go's scheduler
// has no priorities: if hundreds of goroutines are runnable, heartbeats wait behind them
// and the leader is replaced. Such work waits here instead, where it is not runnable.
package cpuqueue

import "runtime"

var (
	// running leaves one CPU for the rest of the process.
	running = make(chan struct{}, max(1, runtime.GOMAXPROCS(0)-1))
	// starting bounds the tasks that start in each pass through the run queue.
	starting = make(chan struct{}, 32)
)

// Run calls work when a CPU is free. work must be short, and must not do I/O or use this package.
func Run(work func()) {
	running <- struct{}{}
	defer func() { <-running }()
	work()
}

// AwaitTurn delays a new task until runnable goroutines and queued Run calls have had
// their turn, so that tasks start no faster than they complete.
func AwaitTurn() {
	starting <- struct{}{}
	runtime.Gosched()
	Run(func() {})
	<-starting
}
