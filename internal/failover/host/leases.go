package host

import (
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// heldAddressTime is how far ahead the addresses of an endless lease are renewed. The kernel's timer cannot
// be shortened at the release, so this is no longer than any lease.
const heldAddressTime = 2 * time.Second

// lease returns a group's lease. One that was never ordered to run has the host's.
func (h *Host) lease(group string) *grant.Lease {
	h.mu.Lock()
	defer h.mu.Unlock()
	l, found := h.leases[group]
	if !found {
		l.Until = h.tenure.Until()
	}
	return &l
}

// permits reports whether a group may run here now.
func (h *Host) permits(group string) bool {
	end := h.lease(group).End()
	h.mu.Lock()
	defer h.mu.Unlock()
	return !h.final.leaving && h.now() < end
}

// kernelLease is until when the kernel answers for a group's addresses, on the monotonic clock.
func (h *Host) kernelLease(group string) controllerlink.Instant {
	l := h.lease(group)
	if l.Endless() {
		return max(l.Until.Before(h.o.Slept()), h.o.Now().After(heldAddressTime))
	}
	return l.End().Before(h.o.Slept())
}

// liveGroups names the groups of which something may run here.
func (h *Host) liveGroups() (names []string) {
	for _, g := range h.all() {
		if g.live() {
			names = append(names, g.name)
		}
	}
	return names
}

// renewLeases applies the leader's answer to each group. The caller holds mu.
func (h *Host) renewLeases(o *futago.GroupOrders, sent controllerlink.Instant, live []string) {
	maps.DeleteFunc(h.leases, func(name string, l grant.Lease) bool { return !l.Run && !slices.Contains(live, name) })
	orders := map[string]*futago.GroupOrder{}
	for name := range h.leases {
		orders[name] = &futago.GroupOrder{} // without an order, a group is to stop
	}
	for i := range o.Groups {
		order := &o.Groups[i]
		h.promises.Ordered(order)
		if order.Run || orders[order.Group.Name] != nil {
			orders[order.Group.Name] = order
		}
	}
	for name, order := range orders {
		l := h.leases[name]
		until := l.Until
		l.Ordered(order, o.Lease.D(), sent, h.now())
		if !order.Run && h.mirrorHangs(name) { // no stop can finish, so it gets only stop_within
			l.Until = until
		}
		h.leases[name] = l
	}
}

// mustStop reports whether a leaving host still has a group to stop.
func (h *Host) mustStop() bool {
	return slices.ContainsFunc(h.liveGroups(), func(name string) bool { return !h.spares(name) })
}

// spares reports whether a leaving host lets a group run: a held one, and for the guard any that has a lease.
func (h *Host) spares(group string) bool {
	return h.holds(group) || h.guarding && h.now() < h.lease(group).End()
}
