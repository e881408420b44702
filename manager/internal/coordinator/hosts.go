package coordinator

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/manager/internal/task"
)

// hostsInterval is the shortest time between two readings of the hosts' conditions.
const hostsInterval = 400 * time.Millisecond

// hostConditions are the latest reading.
type hostConditions struct {
	at time.Time
	of map[futago.MemberID]groupdef.Host
}

// readHosts gives the planner the hosts' maintenance and self-checks. Each report is an occasion for it.
func (c *Coordinator) readHosts(ctx context.Context, replica *task.Replica, last *hostConditions) error {
	c.mu.Lock()
	unused := len(c.world.Groups) == 0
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
	if quorum == groupdef.LastManager && replica.Machine.Version(private.Key{}) < clusterversion.V6 {
		quorum = groupdef.AnyTwo
	}
	last.update(c.env.Member, status, work, time.Now())
	c.mu.Lock()
	defer c.mu.Unlock()
	c.quorum = quorum
	c.world.SetQuorum(private.Key{}, quorum)
	c.world.SetHosts(private.Key{}, last.of, c.opts.MovesPerHour)
	return nil
}

func (h *hostConditions) update(own futago.MemberID, status futago.HostStatus, work []futago.Maintenance, now time.Time) {
	since := func(before time.Time, holds bool) time.Time {
		switch {
		case !holds:
			return time.Time{}
		case before.IsZero():
			return now
		}
		return before
	}
	// The peer reports a check from its first failure, so one failure here makes it a shared one.
	onlyPeer := slices.DeleteFunc(slices.Clone(status.PeerFailing), func(name string) bool {
		return slices.ContainsFunc(status.Checks, func(c futago.CheckStatus) bool { return c.Name == name && c.Detail != "" })
	})
	checks := map[futago.MemberID][]futago.CheckStatus{own: status.Checks, own.Peer(): selfcheck.Reported(onlyPeer)}
	next := map[futago.MemberID]groupdef.Host{}
	for id, list := range checks {
		planned := slices.ContainsFunc(work, func(m futago.Maintenance) bool { return m.Member == id })
		known := id == own || status.PeerRuns
		next[id] = groupdef.Host{
			Maintenance:  since(h.of[id].Maintenance, planned),
			NetworkFault: since(h.of[id].NetworkFault, selfcheck.NetworkFails(list)),
			Healthy:      since(h.of[id].Healthy, known && !selfcheck.Unhealthy(list)),
		}
	}
	*h = hostConditions{at: now, of: next}
}

// pendingTakeover returns this manager's takeover until the log has it. One that the log cannot
// record is dropped, so that the operator's confirmation is not applied long afterwards.
func (c *Coordinator) pendingTakeover(hosts []futago.GroupHostState, recordable bool) groupdef.Takeover {
	t := c.opts.Takeover
	logged := slices.ContainsFunc(hosts, func(h futago.GroupHostState) bool { return h.Takeover == t.ID })
	if t.ID == "" || recordable && !logged {
		return t
	}
	c.opts.Takeover = groupdef.Takeover{}
	if err := c.opts.ForgetTakeover(); err != nil {
		c.env.Log.Warn("cannot remove the record of the forced takeover", "err", err)
	}
	return groupdef.Takeover{}
}
