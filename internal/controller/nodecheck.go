package controller

import (
	"context"
	"net/netip"
	"path/filepath"
	"time"

	"github.com/vishvananda/netlink"

	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/host/health"
)

// OutsideCheck returns a controller's check of the network for the node of a pair, which has no controller.
// Without targets, it checks the gateway of an interface that leads to the peer. dir keeps what has answered.
func OutsideCheck(h config.HealthConfig, dir string, peer func() []netip.Addr) health.Check {
	answered := openAnsweredPings(filepath.Join(dir, answeredPingsFile))
	newTarget := func(a netip.Addr) *outsideTarget {
		return &outsideTarget{address: a, ping: newPinger(a), answered: answered, suspected: func() time.Time { return time.Time{} }}
	}
	if len(h.Targets) == 0 {
		g := &gateway{
			path: filepath.Join(dir, gatewayFile), newTarget: newTarget,
			metPeer: func() bool { return true }, // a node that starts cut off cannot report that
			find:    func() netip.Addr { return gatewayTowards(peer()) },
		}
		return check(selfcheck.Network, h.Outside, g.look)
	}
	var probes []probe
	for _, t := range h.Targets {
		probes = append(probes, targetProbe(t, newTarget))
	}
	return check(selfcheck.Network, h.Outside, health.Quorum(h.Quorum, probes...))
}

// InterfaceCheck returns the check of a node's interfaces.
func InterfaceCheck(k config.CheckConfig, probe func(context.Context) error) health.Check {
	return interfaceCheck(k, probe)
}

// kernelPatience is longer than a busy host delays an answer of its kernel. A hung driver blocks it for good.
const kernelPatience = time.Minute

// interfaceCheck counts a late answer as a fault only after kernelPatience, unless the site has set a timeout.
// The kernel answers from memory, so a shorter delay shows a busy host and not a faulty link.
func interfaceCheck(k config.CheckConfig, probe func(context.Context) error) health.Check {
	c := check(checkInterface, k, probe)
	if k.Timeout == 0 {
		return c.Patient(kernelPatience)
	}
	return c
}

// gatewayTowards returns the first default gateway on an interface that leads to one of a peer's addresses.
func gatewayTowards(peer []netip.Addr) netip.Addr {
	for _, to := range peer {
		routes, _ := netlink.RouteGet(to.AsSlice()) // an unreachable address has none
		for _, r := range routes {
			own, _ := netip.AddrFromSlice(r.Src)
			found := gatewayBetween(own.Unmap(), to)
			if found.IsValid() {
				return found
			}
		}
	}
	return netip.Addr{}
}
