package nodehost

import (
	"cmp"
	"context"
	"net/netip"
	"sync/atomic"

	"github.com/futago/futago"
	"github.com/futago/futago/config"
	"github.com/futago/futago/health"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/probes/link"
)

// links checks the interfaces that carry the groups' addresses. One counts only once it has worked,
// so that a mistake in a new group moves no other.
type links struct {
	addresses atomic.Pointer[[]futago.GroupAddress]
	worked    map[futago.GroupAddress]bool // only probe uses it
}

func (l *links) ordered(o *futago.GroupOrders) {
	var all []futago.GroupAddress
	for i := range o.Groups {
		for _, r := range o.Groups[i].Group.Resources {
			if r.Address != nil {
				all = append(all, *r.Address)
			}
		}
	}
	l.addresses.Store(&all)
}

func (l *links) check(k config.CheckConfig) health.Check {
	return health.Check{Name: selfcheck.Interface, Interval: k.Interval.D(), Failures: k.Failures, Switch: k.Switch, Look: l.probe}
}

func (l *links) probe(ctx context.Context) (failure error) {
	addresses := l.addresses.Load()
	if addresses == nil {
		return nil
	}
	worked := map[futago.GroupAddress]bool{}
	for _, a := range *addresses {
		p := link.Probe{Addresses: []netip.Addr{a.Address.Addr()}}
		if a.Interface != "" {
			p = link.Probe{Interfaces: []string{a.Interface}}
		}
		err := p.Look(ctx)
		worked[a] = l.worked[a] || err == nil
		if worked[a] {
			failure = cmp.Or(failure, err)
		}
	}
	l.worked = worked
	return failure
}
