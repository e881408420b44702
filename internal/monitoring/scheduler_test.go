package monitoring

import (
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/host/cpuqueue"
)

// occupyCPUs fills the queue of bulk work until the result is called.
func occupyCPUs() (release func()) {
	var occupied, done sync.WaitGroup
	released := make(chan struct{})
	for range max(1, runtime.GOMAXPROCS(0)-1) {
		occupied.Add(1)
		done.Go(func() {
			cpuqueue.Run(func() {
				occupied.Done()
				<-released
			})
		})
	}
	occupied.Wait()
	return func() {
		close(released)
		done.Wait()
	}
}

func TestSchedulerStartsOneTurnOfCallsWhileBulkWorkWaits(t *testing.T) {
	const schedules = 10 * startsPerTurn
	var scheduler Scheduler
	var started atomic.Int32
	calls := make(chan struct{}, 2*schedules)
	release := occupyCPUs()
	for i := range schedules {
		s := scheduler.Add(fmt.Sprint(i), 24*time.Hour, 0, func(time.Time) {
			started.Add(1)
			calls <- struct{}{}
		})
		defer s.Stop()
	}
	for range startsPerTurn {
		<-calls
	}
	for range 1000 {
		runtime.Gosched()
	}
	if got := started.Load(); got != startsPerTurn {
		t.Errorf("%d calls started, want %d", got, startsPerTurn)
	}
	release()
	for range schedules - startsPerTurn {
		<-calls
	}
}
