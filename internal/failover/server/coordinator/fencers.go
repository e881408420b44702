package coordinator

import (
	"context"
	"sync"

	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/server/fencing"
	"github.com/futago/futago/internal/futago"
)

// takeDevices runs a fencer for each node that has a fence device. The caller holds mu.
func (c *Coordinator) takeDevices(ctx context.Context, devices []fence.Device, fencers *sync.WaitGroup) {
	c.fenceable = map[futago.MemberID]bool{}
	for i := range devices {
		c.fenceable[futago.MemberID(devices[i].Host)] = true
	}
	for h, n := range c.nodes {
		switch {
		case !c.fenceable[h]:
			n.stopFencer()
		case n.fencer == nil:
			fencer := c.opts.Fencer.ForNode(h, func() []fence.Device { return fence.Of(c.devices.Last(), h) })
			fencer.Refresh(ctx)
			running, cancel := context.WithCancel(ctx)
			n.fencer, n.cancelFencer = fencer, cancel
			fencers.Go(func() { fencer.Run(running) })
		}
	}
}

func (n *pairNode) stopFencer() {
	if n.fencer != nil {
		n.cancelFencer()
		n.fencer = nil
	}
}

// stopFencers withdraws every demand of the groups.
func (c *Coordinator) stopFencers() {
	c.opts.Fencer.GroupsWait(false)
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.nodes {
		n.stopFencer()
	}
}

// fencerOf returns what could power a host off, or nil. The caller holds mu.
func (c *Coordinator) fencerOf(h futago.MemberID) *fencing.Fencer {
	n := c.nodes[h]
	switch {
	case n != nil:
		return n.fencer
	case h == c.env.Member.Peer():
		return c.opts.Fencer
	}
	return nil
}

// NodeFencer returns the fencer of a pair's node.
func (c *Coordinator) NodeFencer(h futago.MemberID) (*fencing.Fencer, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	fencer := c.fencerOf(h)
	if fencer == nil {
		return nil, futago.Errorf(futago.CodeNotFound, "node %s is in no pair, or has no fence device", h).WithAction("see futago fence")
	}
	return fencer, nil
}
