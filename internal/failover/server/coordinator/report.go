package coordinator

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

// Report records the report of a manager's host and returns its orders. It is a long poll: it returns
// immediately only if the host's orders are out of date.
func (c *Coordinator) Report(ctx context.Context, replica *task.Replica, r futago.GroupReport) (futago.GroupOrders, error) {
	at := time.Now()
	if err := c.awaitLoad(ctx); err != nil {
		return futago.GroupOrders{}, err
	}
	c.mu.Lock()
	maskReport(c.managers.masker, &r)
	c.hear(&c.managers, r, at)
	c.replan(&c.managers)
	c.mu.Unlock()
	if err := c.recordLostGroups(ctx, replica, &c.managers, &r); err != nil {
		return futago.GroupOrders{}, err
	}
	return c.answer(ctx, replica, r.Seen, c.opts.Balancer.Hear(r), func() (futago.GroupOrders, error) { return c.orders(&c.managers, r.Host) })
}

func (c *Coordinator) awaitLoad(ctx context.Context) error {
	select {
	case <-c.loaded:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-c.opts.TermEnded:
		return c.opts.NotLeader()
	}
}

// hear records a masked report. The caller holds mu.
func (c *Coordinator) hear(p *pair, r futago.GroupReport, at time.Time) {
	fencer := c.fencerOf(r.Host)
	if fencer != nil {
		fencer.Contact()
	}
	p.world.Hear(r, at)
}

// replan has a pair planned at once. The caller holds mu.
func (c *Coordinator) replan(p *pair) {
	p.due = time.Time{}
	select {
	case c.reported <- struct{}{}:
	default: // a wake-up is already pending
	}
}

// orders returns what a host is to do now. The caller holds mu.
func (c *Coordinator) orders(p *pair, h futago.MemberID) (futago.GroupOrders, error) {
	if p.world.Adopts(h) {
		return futago.GroupOrders{}, futago.Errorf(futago.CodeUnavailable, "the leader has yet to record the groups that host %s runs", h)
	}
	o := p.world.Orders(h)
	o.Pools = c.opts.Balancer.Pools(p.Name)
	return o, nil
}

// currentOrders returns one host's orders. Its caller holds mu.
type currentOrders func() (futago.GroupOrders, error)

// answer returns a host's orders once they are due, and this manager has proved that it still leads.
func (c *Coordinator) answer(ctx context.Context, replica *task.Replica, seen string, newPools <-chan struct{}, orders currentOrders) (futago.GroupOrders, error) {
	if err := c.awaitTurn(ctx, replica, seen, newPools, orders); err != nil {
		return futago.GroupOrders{}, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	select {
	case <-c.opts.TermEnded:
		return futago.GroupOrders{}, c.opts.NotLeader()
	default:
		return orders()
	}
}

// awaitTurn waits for new orders or pools, or for the next renewal. It verifies leadership after
// the wait, because another manager may have been elected during it.
func (c *Coordinator) awaitTurn(ctx context.Context, replica *task.Replica, seen string, newPools <-chan struct{}, orders currentOrders) error {
	var next *renewal
	for {
		c.mu.Lock()
		o, err := orders()
		changed, news := c.changed, err == nil && o.Revision != seen
		if next == nil && !news {
			next = c.nextRenewal(ctx, replica)
		}
		c.mu.Unlock()
		if news {
			return replica.Raft.VerifyRead(ctx)
		}
		select {
		case <-changed:
		case <-newPools:
			return replica.Raft.VerifyRead(ctx)
		case <-next.done:
			return next.err
		case <-ctx.Done():
			return ctx.Err()
		case <-c.opts.TermEnded:
			return c.opts.NotLeader()
		}
	}
}

// renewal is one proof of leadership for all the reports that have no news. It begins after the last of them has arrived.
type renewal struct {
	done chan struct{}
	err  error // valid once done is closed
}

// nextRenewal returns the renewal that begins within PollTimeout. The caller holds mu.
func (c *Coordinator) nextRenewal(ctx context.Context, replica *task.Replica) *renewal {
	if c.renewal != nil {
		return c.renewal
	}
	r := &renewal{done: make(chan struct{})}
	c.renewal = r
	time.AfterFunc(c.opts.PollTimeout, func() {
		defer close(r.done)
		c.mu.Lock()
		c.renewal = nil
		c.mu.Unlock()
		shared, cancel := context.WithTimeout(context.WithoutCancel(ctx), c.opts.Lease)
		defer cancel()
		r.err = replica.Raft.VerifyRead(shared)
	})
	return r
}
