package checks

import "runtime"

// Go's scheduler has no priorities. If hundreds of checks are runnable, heartbeats wait
// behind them and the leader is replaced. Checks therefore wait in these queues instead.
var (
	// computing leaves one CPU for the rest of the manager.
	computing = make(chan struct{}, max(1, runtime.GOMAXPROCS(0)-1))
	// starting bounds the checks that start for each pass through the run queue.
	starting = make(chan struct{}, 32)
)

// Compute runs work whose CPU time grows with the size of a response. It must not do I/O.
func Compute(work func()) {
	computing <- struct{}{}
	defer func() { <-computing }()
	work()
}

// AwaitTurn delays the start of a check until runnable goroutines and queued Compute
// calls have had their turn, so that checks start no faster than they complete.
func AwaitTurn() {
	starting <- struct{}{}
	runtime.Gosched()
	Compute(func() {})
	<-starting
}
