package nodehost

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/futago/futago/internal/futago"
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

func (l *links) probe(ctx context.Context) error {
	addresses := l.addresses.Load()
	if addresses == nil {
		return nil
	}
	worked := map[futago.GroupAddress]bool{}
	var counted []futago.GroupAddress
	for _, a := range *addresses {
		worked[a] = l.worked[a] || probeOf(a).Look(ctx) == nil
		if worked[a] {
			counted = append(counted, a)
		}
	}
	l.worked = worked
	return probeOf(counted...).Look(ctx)
}

// probeOf checks the interfaces of some addresses with one listing from the kernel.
func probeOf(addresses ...futago.GroupAddress) (p link.Probe) {
	for _, a := range addresses {
		switch {
		case a.Interface == "":
			p.Addresses = append(p.Addresses, a.Address.Addr())
		case !slices.Contains(p.Interfaces, a.Interface):
			p.Interfaces = append(p.Interfaces, a.Interface)
		}
	}
	return p
}
