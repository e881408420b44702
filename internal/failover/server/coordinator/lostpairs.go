package coordinator

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/internal/task"
)

// stray is a node that runs a group although it is in no pair, because the log has lost that.
type stray struct {
	problem *futago.Fact
	heard   time.Time
}

// hearUnpaired takes the report of a node that is in no pair. It fails if the node runs a group that a
// lost history may have given it, because orders would stop it. The other node renews its lease meanwhile.
func (c *Coordinator) hearUnpaired(ctx context.Context, replica *task.Replica, in groupdef.NodeReport, at time.Time) (err error) {
	if in.Report == nil {
		return errWholeReport
	}
	historyLost := false
	if slices.ContainsFunc(in.Report.Groups, runs) {
		if _, historyLost, err = lost.Gaps.Get(ctx, replica.Records(), lost.Latest); err != nil {
			return err
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.strays, in.Host)
	for _, on := range in.Report.Groups {
		if !historyLost || !runs(on) || c.granted(on.Group) {
			continue
		}
		problem := groupfact.PairLost.New(in.Host, on.Group)
		c.forgetSilentStrays(at)
		if len(c.strays) < limits.Groups {
			c.strays[in.Host] = stray{problem, at}
		}
		return futago.Errorf(futago.CodeForbidden, "%s", fact.Text(problem))
	}
	return nil
}

// granted reports whether the log gives a group to a host, and cannot have lost a later grant. The caller holds mu.
func (c *Coordinator) granted(group string) bool {
	isGrant := func(s futago.GroupState) bool { return s.Group == group && s.Host != "" && !s.Adopts }
	return slices.ContainsFunc(c.all(), func(p *pair) bool { return slices.ContainsFunc(p.world.States, isGrant) })
}

// forgetSilentStrays keeps those that still report without a pair. The caller holds mu.
func (c *Coordinator) forgetSilentStrays(now time.Time) {
	maps.DeleteFunc(c.strays, func(h futago.MemberID, s stray) bool { return c.nodes[h] != nil || now.Sub(s.heard) > refusalLife })
}

// LostPairs returns a finding for each node that runs a group although it is in no pair, or keeps a lost peer.
func (c *Coordinator) LostPairs() (list []*futago.Fact) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.forgetSilentStrays(time.Now())
	for _, h := range slices.Sorted(maps.Keys(c.strays)) {
		list = append(list, c.strays[h].problem)
	}
	for _, p := range c.pairs {
		problem := p.world.LostPeer()
		if problem != nil {
			list = append(list, problem)
		}
	}
	return list
}
