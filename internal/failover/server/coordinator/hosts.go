package coordinator

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

// hostsInterval is the shortest time between two readings of the hosts' conditions.
const hostsInterval = 400 * time.Millisecond

// hostConditions are the latest reading.
type hostConditions struct {
	at time.Time
	of map[futago.MemberID]groupdef.Host
}

// observeManagers gives the planner what the controllers and the third vote know of the managers' hosts.
func (c *Coordinator) observeManagers(ctx context.Context, replica *task.Replica) error {
	reachable := c.reachableHosts(time.Now())
	vote, left := c.opts.FenceVote()
	c.mu.Lock()
	c.managers.world.Answers = reachable
	c.managers.world.NoteFenceVote(vote, left)
	c.managers.due = time.Time{}
	c.mu.Unlock()
	return c.readHosts(ctx, replica, &c.managers.conditions)
}

// reachableHosts returns which hosts the controllers can reach. It returns nil unless a host
// is about to be reported as silent.
func (c *Coordinator) reachableHosts(now time.Time) map[futago.MemberID]bool {
	c.mu.Lock()
	misses := c.managers.world.Misses(now)
	c.mu.Unlock()
	if !misses {
		return nil
	}
	own := c.env.Member
	all := map[futago.MemberID]bool{own: true}
	paths := c.opts.Paths()
	if len(paths) > 0 {
		all[own.Peer()] = slices.ContainsFunc(paths, func(p futago.PathStatus) bool { return p.Up })
	}
	return all
}

// expireHosts has the managers' hosts read again before the next plan.
func (c *Coordinator) expireHosts() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.managers.conditions.at = time.Time{}
}

// readHosts gives the planner the maintenance and self-checks of the managers' hosts. Each report is an occasion for it.
func (c *Coordinator) readHosts(ctx context.Context, replica *task.Replica, last *hostConditions) error {
	c.mu.Lock()
	unused := len(c.managers.world.Groups) == 0
	c.mu.Unlock()
	if unused || time.Since(last.at) < hostsInterval {
		return nil
	}
	work, err := replica.Store.Maintenance(ctx)
	if err != nil {
		return err
	}
	work = slices.DeleteFunc(work, func(m futago.Maintenance) bool { return !m.Active(c.env.Now()) })
	var status futago.HostStatus
	if c.opts.Host != nil {
		status = c.opts.Host()
	}
	quorum := groupdef.AnyTwo
	if c.opts.Quorum != nil {
		quorum = c.opts.Quorum()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	last.update(c.env.Member, status, work, time.Now())
	c.quorum = quorum
	c.managers.world.Quorum = quorum
	c.managers.world.Conditions = last.of
	c.managers.world.MovesPerHour = c.opts.MovesPerHour
	return nil
}

// hostReading is the state of one host now. Its checks leave out the failures that its peer shares.
type hostReading struct {
	checks            []futago.CheckStatus
	known, maintained bool
}

// update takes a reading of the managers' hosts.
func (h *hostConditions) update(own futago.MemberID, status futago.HostStatus, work []futago.Maintenance, now time.Time) {
	maintained := func(id futago.MemberID) bool {
		return slices.ContainsFunc(work, func(m futago.Maintenance) bool { return m.Member == id })
	}
	h.take(now, map[futago.MemberID]hostReading{
		own:        {status.Checks, true, maintained(own)},
		own.Peer(): {unshared(selfcheck.Reported(status.PeerFailing), status.Checks), status.PeerRuns, maintained(own.Peer())},
	})
}

// observeNodes gives the planner the maintenance and self-checks of a pair's nodes. The caller holds mu.
func (c *Coordinator) observeNodes(p *pair, now time.Time) {
	readings := map[futago.MemberID]hostReading{}
	for _, h := range p.Hosts() {
		heard, work := p.world.Heard(h), c.nodes[h].state.Maintenance
		readings[h] = hostReading{
			checks:     unshared(heard.Network, p.world.Heard(p.Other(h)).Network),
			known:      now.Sub(heard.At) < c.opts.Lease,
			maintained: work != nil && work.Active(c.env.Now()),
		}
	}
	p.conditions.take(now, readings)
	p.world.Conditions = p.conditions.of
	p.world.MovesPerHour = c.opts.MovesPerHour
}

// unshared returns a host's checks without those that have just failed on its peer, even once.
func unshared(own, peer []futago.CheckStatus) []futago.CheckStatus {
	return slices.DeleteFunc(slices.Clone(own), func(check futago.CheckStatus) bool {
		return slices.ContainsFunc(peer, func(c futago.CheckStatus) bool { return c.Name == check.Name && c.Detail != "" })
	})
}

func (h *hostConditions) take(now time.Time, readings map[futago.MemberID]hostReading) {
	since := func(before time.Time, holds bool) time.Time {
		switch {
		case !holds:
			return time.Time{}
		case before.IsZero():
			return now
		}
		return before
	}
	next := map[futago.MemberID]groupdef.Host{}
	for id, r := range readings {
		next[id] = groupdef.Host{
			Maintenance:  since(h.of[id].Maintenance, r.maintained),
			NetworkFault: since(h.of[id].NetworkFault, selfcheck.NetworkFails(r.checks)),
			Healthy:      since(h.of[id].Healthy, r.known && !selfcheck.Unhealthy(r.checks)),
		}
	}
	*h = hostConditions{at: now, of: next}
}

// pendingTakeover returns this manager's takeover until the log has it. One that the log cannot
// record is dropped, so that the operator's confirmation is not applied long afterwards.
func (c *Coordinator) pendingTakeover(hosts []futago.GroupHostState) groupdef.Takeover {
	t := c.opts.Takeover
	logged := slices.ContainsFunc(hosts, func(h futago.GroupHostState) bool { return h.Takeover == t.ID })
	if t.ID == "" || !logged {
		return t
	}
	c.opts.Takeover = groupdef.Takeover{}
	if err := c.opts.ForgetTakeover(); err != nil {
		c.env.Log.Warn("cannot remove the record of the forced takeover", "err", err)
	}
	return groupdef.Takeover{}
}
