package queries

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/futago"
)

// maxQueries is how many PromQL monitors are evaluated at once.
const maxQueries = 2

// slowQuery is the duration from which a monitor leaves one of those slots to the others.
const slowQuery = 250 * time.Millisecond

// slots limits the queries in progress.
type slots struct {
	all  chan struct{} // one element for each
	slow chan struct{} // one element while one of them is slow
}

func newSlots() slots { return slots{make(chan struct{}, maxQueries), make(chan struct{}, 1)} }

// await waits until a monitor may run a query, and returns the function that ends it.
// wasSlow says whether its last one took slowQuery or longer.
func (s slots) await(ctx context.Context, wasSlow *atomic.Bool) (done func(), _ error) {
	for slow := wasSlow.Load(); ; slow = true {
		if slow && !acquire(ctx, s.slow) {
			break
		}
		started := acquire(ctx, s.all)
		if started && (slow || !wasSlow.Load()) {
			start := time.Now()
			return func() {
				wasSlow.Store(time.Since(start) >= slowQuery || slow && ctx.Err() != nil)
				<-s.all
				if slow {
					<-s.slow
				}
			}, nil
		}
		if started { // it was found slow on another node meanwhile
			<-s.all
			continue
		}
		if slow {
			<-s.slow
		}
		break
	}
	return nil, futago.Errorf(futago.CodeUnavailable, "the query timed out waiting for other PromQL monitors")
}

func acquire(ctx context.Context, slots chan<- struct{}) bool {
	select {
	case slots <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}
