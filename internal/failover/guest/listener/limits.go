package listener

import (
	"context"
	"io"
	"time"

	"github.com/futago/futago/internal/host/sleep"
)

const (
	// Each probe may raise eventBurst events at once, and eventRate a second after that.
	eventRate  = 10
	eventBurst = 100

	// A stream may spend readBudget in each readPeriod. Reads and lines cost extra, so that
	// short garbage is no cheaper for a guest than for the host.
	readPeriod = 100 * time.Millisecond
	readBudget = 1 << 20
	readCost   = 256
	lineCost   = 64
)

// quota is a token bucket. The zero value is full.
type quota struct{ full time.Time }

func (q *quota) take() bool {
	const step = time.Second / eventRate
	now := time.Now()
	if q.full.Before(now) {
		q.full = now
	}
	if q.full.Sub(now) > (eventBurst-1)*step {
		return false
	}
	q.full = q.full.Add(step)
	return true
}

// throttle bounds the CPU time that a flooding guest costs its host.
type throttle struct {
	ctx   context.Context
	r     io.Reader
	start time.Time
	spent int
}

func (t *throttle) Read(p []byte) (n int, err error) {
	for n == 0 && err == nil {
		n, err = t.r.Read(p)
		t.spend(n + readCost)
	}
	return n, err
}

func (t *throttle) spend(cost int) {
	t.spent += cost
	if t.spent >= readBudget {
		sleep.For(t.ctx, readPeriod-time.Since(t.start))
		t.start, t.spent = time.Now(), 0
	}
}
