package coordinator

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// recordLostGroups creates a placeholder for a group that a host runs, if the log may have lost its
// creation. It fails until each has one, because orders without a group would stop it.
func (c *Coordinator) recordLostGroups(ctx context.Context, replica *task.Replica, p *pair, r *futago.GroupReport) error {
	c.mu.Lock()
	unknown, pairName := c.unknownGroups(p, r), p.Name
	unconfirmed := p.world.Unconfirmed(r.Host)
	c.mu.Unlock()
	if unknown == nil {
		return nil
	}
	gap, found, err := lost.Gaps.Get(ctx, replica.Records(), lost.Latest)
	if err != nil || !found {
		return err
	}
	for _, on := range unknown {
		removed := gap.Decided && !unconfirmed && !on.Held && !on.Exempt // while its host was silent
		if removed {
			continue
		}
		err := c.env.Propose(ctx, replica, task.NewID(), &command.PutGroup{Group: groupdef.Placeholder(on.Group, pairName)})
		if err != nil && futago.CodeOf(err) != futago.CodeConflict {
			return err
		}
		return futago.Errorf(futago.CodeUnavailable, "the leader has yet to record group %s, which host %s runs", on.Group, r.Host)
	}
	return nil
}

// runs reports whether a host runs a definition of a group, and is not stopping it.
func runs(on futago.GroupOnHost) bool { return on.Revision != 0 && on.Phase != futago.GroupStopping }

// unknownGroups returns the running groups of a report that the log lacks, and has room for. The caller holds mu.
func (c *Coordinator) unknownGroups(p *pair, r *futago.GroupReport) (unknown []futago.GroupOnHost) {
	for i := range r.Groups {
		on := &r.Groups[i]
		has := func(x *pair) bool {
			return slices.ContainsFunc(x.world.Groups, func(g futago.Group) bool { return g.Name == on.Group })
		}
		if !runs(*on) || r.Leaving || has(p) || slices.ContainsFunc(c.all(), has) {
			continue
		}
		validName := futago.FacilityID(on.Group).Valid() && on.Group != futago.ManagersGroup
		if validName && c.groupCount() < limits.Groups {
			unknown = append(unknown, *on)
		}
	}
	return unknown
}

// groupCount returns the number of groups in all pairs. The caller holds mu.
func (c *Coordinator) groupCount() (n int) {
	for _, p := range c.all() {
		n += len(p.world.Groups)
	}
	return n
}
