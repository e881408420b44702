// Package link looks whether the interfaces are up that a host is reached by.
package link

import (
	"context"
	"errors"
	"net/netip"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/futago"
)

// Probe looks at the interfaces that carry addresses.
type Probe struct {
	// Addresses each belong to the interface that has it, else to one with an
	// address in the same network: a floating address may be on another host now.
	Addresses []netip.Addr
	// Interfaces are looked at whatever addresses they have.
	Interfaces []string
}

// Look tells of the first interface that is missing or not up. The kernel
// answers from memory, whatever ctx says.
func (p Probe) Look(context.Context) error {
	for _, name := range p.Interfaces {
		l, err := netlink.LinkByName(name)
		if err != nil {
			return futago.Errorf(futago.CodeUnavailable, "there is no interface %s", name).Wrap(err).
				WithAction("check that the kernel still detects the network card: dmesg, ip link")
		}
		if err := state(l.Attrs()); err != nil {
			return err
		}
	}
	if len(p.Addresses) == 0 {
		return nil
	}
	all, err := addresses()
	if err != nil {
		return futago.Errorf(futago.CodeInternal, "the addresses of this host cannot be listed").Wrap(err)
	}
	seen := map[int]bool{0: true}
	for _, a := range p.Addresses {
		index := carrier(all, a)
		if index == 0 {
			return futago.Errorf(futago.CodeUnavailable, "no interface has an address in the network of %s", a).
				WithAction("check whether an interface has lost its address: ip address")
		}
		if seen[index] {
			continue
		}
		seen[index] = true
		l, err := netlink.LinkByIndex(index)
		if err != nil {
			return futago.Errorf(futago.CodeUnavailable, "the interface of %s is gone", a).Wrap(err).
				WithAction("check that the kernel still detects the network card: dmesg, ip link")
		}
		if err := state(l.Attrs()); err != nil {
			return err
		}
	}
	return nil
}

// Watch calls told with the result of a look, and again at once whenever a look
// has another result, for the kernel tells of each change of a link or an
// address. It returns nil when ctx ends, and an error when the kernel does not
// tell any more. Calls come from the goroutine of Watch.
func (p Probe) Watch(ctx context.Context, told func(error)) error {
	last := "nothing yet"
	return Changes(ctx, func() {
		result := p.Look(ctx)
		if t := text(result); t != last {
			last = t
			told(result)
		}
	})
}

// Changes calls changed at its start, and at once whenever a link or an address of this
// host may have changed. One call may stand for several changes. It returns as Watch does.
func Changes(ctx context.Context, changed func()) error {
	events, err := nl.Subscribe(unix.NETLINK_ROUTE, unix.RTNLGRP_LINK, unix.RTNLGRP_IPV4_IFADDR, unix.RTNLGRP_IPV6_IFADDR)
	if err != nil {
		return futago.Errorf(futago.CodeInternal, "cannot watch for link changes").Wrap(err)
	}
	defer events.Close()
	defer context.AfterFunc(ctx, events.Close)()
	for {
		changed()
		_, _, err := events.Receive()
		if ctx.Err() != nil {
			return nil
		}
		// When there were too many events to keep, a look sees their sum.
		if err != nil && !errors.Is(err, unix.ENOBUFS) {
			return futago.Errorf(futago.CodeInternal, "can no longer watch for link changes").Wrap(err)
		}
	}
}

func text(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// state names what keeps an interface from carrying anything.
func state(l *netlink.LinkAttrs) error {
	switch {
	case l.RawFlags&unix.IFF_UP == 0:
		return futago.Errorf(futago.CodeUnavailable, "interface %s is administratively down", l.Name).
			WithAction("bring it up: ip link set %s up", l.Name)
	case l.RawFlags&unix.IFF_LOWER_UP == 0:
		return futago.Errorf(futago.CodeUnavailable, "interface %s has no carrier", l.Name).
			WithAction("check its cable and the switch port")
	case l.OperState != netlink.OperUp && l.OperState != netlink.OperUnknown: // many virtual ones do not know
		return futago.Errorf(futago.CodeUnavailable, "interface %s has a carrier but is %s", l.Name, l.OperState).
			WithAction("check its bond, bridge or 802.1X authentication")
	}
	return nil
}

// addresses lists those of all interfaces.
func addresses() ([]netlink.Addr, error) {
	for try := 1; ; try++ {
		all, err := netlink.AddrList(nil, netlink.FAMILY_ALL)
		// A change while the kernel made the list may have left something out.
		if try == 3 || !errors.Is(err, netlink.ErrDumpInterrupted) {
			return all, err
		}
	}
}

// carrier returns the index of the interface that an address belongs to, 0 for none.
func carrier(all []netlink.Addr, a netip.Addr) int {
	index, longest := 0, -1
	for _, own := range all {
		if own.IP.Equal(a.AsSlice()) {
			return own.LinkIndex
		}
		if bits, _ := own.Mask.Size(); bits > longest && own.Contains(a.AsSlice()) {
			index, longest = own.LinkIndex, bits
		}
	}
	return index
}
