package checks

import (
	"cmp"
	"context"
	"net/netip"
	"sync"
	"time"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/probes/icmp"
)

const pingGap = 100 * time.Millisecond

// echoes collects the results of a check's requests.
type echoes struct {
	mu    sync.Mutex
	lost  int
	total time.Duration // of those that were answered
	err   error         // of the first that was lost
}

func (e *echoes) send(ctx context.Context, to netip.Addr) {
	took, err := icmp.Echo(ctx, to)
	e.mu.Lock()
	defer e.mu.Unlock()
	if err != nil {
		e.lost++
		e.err = cmp.Or(e.err, err)
		return
	}
	e.total += took
}

func ping(count int) addressCheck {
	return func(ctx context.Context, to netip.AddrPort) (monitoring.Result, error) {
		gap := pingGap
		if deadline, ok := ctx.Deadline(); ok {
			gap = min(gap, time.Until(deadline)/time.Duration(2*count))
		}
		var e echoes
		var later sync.WaitGroup
		for i := 1; i < count; i++ {
			later.Add(1)
			time.AfterFunc(time.Duration(i)*gap, func() {
				defer later.Done()
				e.send(ctx, to.Addr())
			})
		}
		e.send(ctx, to.Addr())
		later.Wait()
		r := monitoring.Result{{}}
		if e.lost == count {
			r = monitoring.Failure(e.err)
		}
		if r[0].Outcome != monitoring.NoData {
			r[0] = r[0].With("loss_percent", 100*float64(e.lost)/float64(count)).With("latency_ms", milliseconds(e.total)/float64(count-e.lost))
		}
		return r, nil
	}
}
