package manager

import (
	"context"
	"maps"
	"slices"

	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/server/fencing"
	"github.com/futago/futago/internal/futago"
)

// ofNodes returns how the leader can fence each node that has a device.
func (s fenceService) ofNodes(ctx context.Context) (list []fence.HostFencing) {
	hosts := map[futago.MemberID]fence.HostFencing{}
	for _, d := range s.m.fence.defined(ctx) {
		h := futago.MemberID(d.Host)
		if groupdef.IsNode(h) {
			hosts[h] = fence.HostFencing{Host: h, Problem: "the node is in no pair, so its devices are not used"}
		}
	}
	if len(hosts) == 0 {
		return nil
	}
	heard, err := s.m.services.Groups.Reports(ctx)
	for _, h := range heard.Fencing {
		hosts[h.Host] = h
	}
	for _, id := range slices.Sorted(maps.Keys(hosts)) {
		h := hosts[id]
		if err != nil {
			h.Problem = err.Error()
		}
		list = append(list, h)
	}
	return list
}

func (s fenceService) nodeFencer(host futago.MemberID) (*fencing.Fencer, error) {
	c := s.m.groupCoordinator()
	if c == nil {
		return nil, s.m.notLeading()
	}
	return c.NodeFencer(host)
}

func (s fenceService) confirmNode(ctx context.Context, by string, host futago.MemberID) error {
	fencer, err := s.nodeFencer(host)
	if err != nil {
		return err
	}
	return fencer.Confirm(ctx, by)
}

func (s fenceService) drillNode(ctx context.Context, by string, d fence.Device, force bool) (r fence.DrillResult, _ error) {
	host := futago.MemberID(d.Host)
	fencer, err := s.nodeFencer(host)
	if err != nil {
		return r, err
	}
	if err := drillInterrupts(s.m.status(ctx).Groups, host); err != nil && !force {
		return r, err
	}
	return fencer.Drill(ctx, d.Name, by)
}
