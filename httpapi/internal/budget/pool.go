package budget

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/httpapi/internal/slots"
	"github.com/futago/futago/internal/futago"
)

const (
	// A request that finds no memory waits in a short queue: up to queueWait for the memory of
	// other sources, and up to ownWait for its turn among the requests of its own.
	queueLength = 64
	queueWait   = 5 * time.Second
	ownWait     = 30 * time.Second
	// stallCheck is how often a waiting request checks for stalled clients.
	stallCheck = 250 * time.Millisecond
)

// pool is one share of the budget.
type pool struct {
	limit int64
	queue *slots.Pool

	mu      sync.Mutex // guards the rest
	used    int64
	sources map[string]int64
	granted map[*claim]bool
	waiting []*claim // the oldest first
}

// claim is memory that one request has, or waits for.
type claim struct {
	pool   *pool
	source string
	bytes  int64
	// client is the request that has the memory. It is nil for work that never waits for a client.
	client *Request
	ready  chan struct{}
}

func newPool(limit int64) *pool {
	return &pool{limit: limit, queue: slots.New(queueLength), sources: map[string]int64{}, granted: map[*claim]bool{}}
}

// claim returns a claim that is not granted yet. The largest leaves a quarter of the pool, so a
// request that needs more is not refused, but never runs beside another of its size.
func (p *pool) claim(who slots.Caller, bytes int64, client *Request) *claim {
	return &claim{pool: p, source: who.Source(), bytes: min(bytes, p.largest()), client: client}
}

func (p *pool) largest() int64 { return p.limit / 4 * 3 }

// raise grants a claim, or enlarges it, if the pool has the memory now.
func (c *claim) raise(bytes int64) bool {
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	return c.raiseLocked(bytes)
}

// raiseWithinShare does so only if its source then has no more than stays free.
func (c *claim) raiseWithinShare(bytes int64) bool {
	p := c.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	more := bytes - c.bytes
	return p.sources[c.source]+more <= p.limit-p.used-more && c.raiseLocked(bytes)
}

func (c *claim) raiseLocked(bytes int64) bool {
	p := c.pool
	more := bytes - c.bytes
	if more <= 0 {
		return true
	}
	if p.used+more > p.limit {
		return false
	}
	p.used += more
	p.sources[c.source] += more
	p.granted[c], c.bytes = true, bytes
	return true
}

// fits reports whether a claim can be granted. A source gets a second one only while it has no
// more than stays free, so it leaves memory for the next source.
func (p *pool) fits(c *claim) bool {
	left := p.limit - p.used - c.bytes
	held := p.sources[c.source]
	withinShare := held == 0 || held+c.bytes <= left
	return left >= 0 && withinShare
}

func (p *pool) grant(c *claim) {
	p.used += c.bytes
	p.sources[c.source] += c.bytes
	p.granted[c] = true
}

// try grants a claim if it fits now.
func (c *claim) try() bool {
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	if !c.pool.fits(c) {
		return false
	}
	c.pool.grant(c)
	return true
}

// force grants a claim for memory that is already in use.
func (c *claim) force() {
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	c.pool.grant(c)
}

// take grants a claim, after a short wait if necessary. Its error becomes a 503 with Retry-After.
func (c *claim) take(ctx context.Context, who slots.Caller) error {
	if c.try() {
		return nil
	}
	leave := c.pool.queue.Take(who)
	if leave != nil {
		defer leave()
		ctx, cancel := context.WithTimeout(ctx, c.patience())
		defer cancel()
		if c.await(ctx) == nil {
			return nil
		}
	}
	return futago.Errorf(futago.CodeUnavailable, "other requests are using the memory that this one needs").WithAction("retry in a few seconds")
}

// patience returns how long a claim may wait. It is longer if its source has memory, which it gets next.
func (c *claim) patience() time.Duration {
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	if c.pool.sources[c.source] > 0 {
		return ownWait
	}
	return queueWait
}

// await waits until a claim is granted. Meanwhile it disconnects the stalled clients in its way.
func (c *claim) await(ctx context.Context) error {
	p := c.pool
	c.ready = make(chan struct{})
	p.mu.Lock()
	p.waiting = append(p.waiting, c)
	p.grantWaiting()
	p.mu.Unlock()
	check := time.NewTicker(stallCheck)
	defer check.Stop()
	for {
		select {
		case <-c.ready:
			return nil
		case <-ctx.Done():
			c.release()
			return ctx.Err()
		case <-check.C:
			for _, client := range c.obstacles() {
				client.cutIfStalled()
			}
		}
	}
}

// obstacles returns the requests whose memory a waiting claim needs. If only its source's share
// is used up, those are the requests of that source.
func (c *claim) obstacles() (clients []*Request) {
	p := c.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	full := p.used+c.bytes > p.limit
	for other := range p.granted {
		inTheWay := full || other.source == c.source
		if inTheWay && other.client != nil {
			clients = append(clients, other.client)
		}
	}
	return clients
}

// release returns a claim's memory, or ends its wait. It accepts nil.
func (c *claim) release() {
	if c == nil {
		return
	}
	p := c.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.granted[c] {
		p.waiting = slices.DeleteFunc(p.waiting, func(other *claim) bool { return other == c })
		return
	}
	delete(p.granted, c)
	p.used -= c.bytes
	p.sources[c.source] -= c.bytes
	if p.sources[c.source] == 0 {
		delete(p.sources, c.source)
	}
	p.grantWaiting()
}

// grantWaiting serves the sources that have nothing first, so that a busy one cannot keep its turn.
func (p *pool) grantWaiting() {
	for _, onlyIdle := range []bool{true, false} {
		p.waiting = slices.DeleteFunc(p.waiting, func(c *claim) bool {
			passedOver := onlyIdle && p.sources[c.source] > 0
			if passedOver || !p.fits(c) {
				return false
			}
			p.grant(c)
			close(c.ready)
			return true
		})
	}
}
