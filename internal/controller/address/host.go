package address

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
)

// lifetime is how long the kernel keeps an address that nobody renews, to within
// a second. It is told in whole seconds.
const lifetime = 3 * time.Second

// link is an interface of this host.
type link struct {
	index int
	name  string
	mac   net.HardwareAddr
	up    bool // and has a carrier
}

// host is the interfaces and addresses of this host at one moment.
type host struct {
	nl    *netlink.Handle
	links []link
	addrs []netlink.Addr
}

// survey looks at the host as it is now.
func survey(nl *netlink.Handle) (h host, err error) {
	h.nl = nl
	var links []netlink.Link
	for range 10 { // a list that changed meanwhile is read again
		// In this order, because an interface is down before it loses its addresses.
		if h.addrs, err = nl.AddrList(nil, netlink.FAMILY_ALL); err == nil {
			links, err = nl.LinkList()
		}
		if !errors.Is(err, netlink.ErrDumpInterrupted) {
			break
		}
	}
	if err != nil {
		return h, fmt.Errorf("list the interfaces: %w", err)
	}
	for _, l := range links {
		a := l.Attrs()
		const up = unix.IFF_UP | unix.IFF_RUNNING
		h.links = append(h.links, link{index: a.Index, name: a.Name, mac: a.HardwareAddr, up: a.RawFlags&up == up})
	}
	return h, nil
}

func (h host) link(index int) (link, bool) {
	i := slices.IndexFunc(h.links, func(l link) bool { return l.index == index })
	if i < 0 {
		return link{}, false
	}
	return h.links[i], true
}

// owns reports whether a hardware address is this host's.
func (h host) owns(mac net.HardwareAddr) bool {
	return slices.ContainsFunc(h.links, func(l link) bool { return slices.Equal(l.mac, mac) })
}

// find returns the address as it is on this host; nil when it is not.
func (h host) find(a netip.Addr) *netlink.Addr {
	for i := range h.addrs {
		if ip, ok := netip.AddrFromSlice(h.addrs[i].IP); ok && ip.Unmap() == a {
			return &h.addrs[i]
		}
	}
	return nil
}

// home returns the interface that a floating address belongs on: the one with
// that name, or one with an address in the same network. near says whether it
// has such an address.
func (h host) home(p netip.Prefix, name string) (l link, near bool, err error) {
	neighbour := func(l link) bool {
		return slices.ContainsFunc(h.addrs, func(a netlink.Addr) bool {
			ip, ok := netip.AddrFromSlice(a.IP)
			return ok && a.LinkIndex == l.index && ip.Unmap() != p.Addr() && p.Contains(ip.Unmap())
		})
	}
	var names []string
	found := false
	for _, k := range h.links {
		names = append(names, k.name)
		switch {
		case name != "" && k.name == name:
			return k, neighbour(k), nil
		case name == "" && neighbour(k) && (!found || k.up && !l.up):
			l, found = k, true
		}
	}
	if found {
		return l, true, nil
	}
	if name != "" {
		return l, false, futago.Errorf(futago.CodeNotFound, "there is no interface %s for %s", name, p.Addr()).
			WithAction("set floating.interface to one of %q", names)
	}
	return l, false, futago.Errorf(futago.CodeNotFound, "no interface has an address in the network of %s", p).
		WithAction("give one an address there, or name the interface in floating.interface: one of %q", names)
}

// ours reports whether an address has at most the lifetime that it gets from this
// package. Any other was configured by somebody else and must not be touched.
func ours(a *netlink.Addr) bool { return time.Duration(a.ValidLft)*time.Second <= lifetime }

// fixed returns an error when somebody has configured the address on this host.
func (h host) fixed(a netip.Addr) error {
	k := h.find(a)
	if k == nil || ours(k) {
		return nil
	}
	l, _ := h.link(k.LinkIndex)
	return futago.Errorf(futago.CodeConflict, "%s is already configured on %s", a, l.name).
		WithAction("remove it from the network configuration of this host: Futago adds it when this host leads")
}

// remove takes a floating address away if the host has it.
func (h host) remove(a netip.Addr) error {
	k := h.find(a)
	if k == nil || !ours(k) {
		return nil
	}
	ones, _ := k.Mask.Size()
	return remove(h.nl, link{index: k.LinkIndex}, netip.PrefixFrom(a, ones))
}

// add gives the address to an interface for its lifetime, or renews it there. It
// is usable at once.
func add(nl *netlink.Handle, l link, p netip.Prefix) error {
	a := kernelAddr(l, p)
	a.ValidLft = int(lifetime / time.Second) // and preferred for 0: not as the source of the host's own traffic
	if p.Addr().Is6() {
		a.Flags = unix.IFA_F_NODAD
	}
	err := nl.AddrReplace(nil, a)
	if p.Addr().Is6() && (errors.Is(err, unix.EACCES) || errors.Is(err, unix.EOPNOTSUPP)) {
		return futago.Errorf(futago.CodeInvalid, "IPv6 is disabled on %s, which %s belongs to", l.name, p.Addr()).Wrap(err).
			WithAction("enable it (sysctl net.ipv6.conf.%s.disable_ipv6=0), or remove the address from floating.addresses", l.name)
	}
	if err != nil {
		return fmt.Errorf("add %s to %s: %w", p, l.name, err)
	}
	if p.Addr().Is6() {
		settle(nl, p.Addr())
	}
	return nil
}

// settling is how long the kernel is given to make an IPv6 address its own. It takes
// a fraction of a millisecond where nothing else is to do.
const settling = 100 * time.Millisecond

// settle waits until the kernel takes in what comes for an IPv6 address that was
// added. It does so a moment after it has agreed to the address, and what comes before
// is lost.
func settle(nl *netlink.Handle, a netip.Addr) {
	for start := time.Now(); time.Since(start) < settling; time.Sleep(50 * time.Microsecond) {
		routes, err := nl.RouteGet(a.AsSlice())
		if err == nil && len(routes) > 0 && routes[0].Type == unix.RTN_LOCAL {
			return
		}
	}
}

// remove takes the address from an interface, if it is there.
func remove(nl *netlink.Handle, l link, p netip.Prefix) error {
	if err := nl.AddrDel(nil, kernelAddr(l, p)); err != nil && !errors.Is(err, unix.EADDRNOTAVAIL) {
		return fmt.Errorf("remove %s: %w", p, err)
	}
	return nil
}

func kernelAddr(l link, p netip.Prefix) *netlink.Addr {
	return &netlink.Addr{
		IPNet:     &net.IPNet{IP: p.Addr().AsSlice(), Mask: net.CIDRMask(p.Bits(), p.Addr().BitLen())},
		LinkIndex: l.index,
	}
}
