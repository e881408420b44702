// Package selfcheck decides whether a host is itself the sick one, before it fences or blames its
// peer. It is pure: the controller makes the checks, and fencing, status and alerts read the result here.
package selfcheck

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
)

// The health checks with which a host looks at itself.
const (
	Interface = "interface"
	Network   = "outside"
	Disk      = "disk"
	Names     = "names"
)

// Timeout bounds a fresh look.
const Timeout = 900 * time.Millisecond

// Fault says which part of a host is faulty, or returns nil. A cause comes before its effects:
// without a network, names do not resolve either.
func Fault(host futago.MemberID, checks []futago.CheckStatus) *futago.Fact {
	switch {
	case NetworkFails(checks):
		return clusterfact.NetworkFaulty.New(host)
	case failing(checks, Disk):
		return clusterfact.DiskFaulty.New(host)
	case failing(checks, Names):
		return clusterfact.NamesFaulty.New(host)
	default:
		return nil
	}
}

// NetworkFails reports whether a host has found its own network faulty.
func NetworkFails(checks []futago.CheckStatus) bool {
	return failing(checks, Interface) || failing(checks, Network)
}

// OnlyPeerDiskFails reports whether a healthy host is told by its peer that the peer's disk is faulty or slow.
func OnlyPeerDiskFails(h futago.HostStatus) bool {
	ownPasses := slices.ContainsFunc(h.Checks, func(c futago.CheckStatus) bool { return c.Name == Disk && c.State == futago.CheckOK })
	return slices.Contains(h.PeerFailing, Disk) && ownPasses && !Unhealthy(h.Checks)
}

// Shared returns the failing self-checks that a host's peer fails too. Its controller reports those
// without Switch, so the other functions here ignore them.
func Shared(h futago.HostStatus) (shared []futago.CheckStatus) {
	for _, c := range h.Checks {
		isSelfCheck := slices.Contains([]string{Interface, Network, Disk, Names}, c.Name)
		excused := c.State == futago.CheckFailing && !c.Switch
		if isSelfCheck && excused && slices.Contains(h.PeerFailing, c.Name) {
			shared = append(shared, c)
		}
	}
	return shared
}

// Reported turns the names of the failing checks, which a host tells its peer, into statuses.
func Reported(names []string) (checks []futago.CheckStatus) {
	for _, name := range names {
		checks = append(checks, futago.CheckStatus{Name: name, State: futago.CheckFailing, Switch: true})
	}
	return checks
}

func failing(checks []futago.CheckStatus, name string) bool {
	return slices.ContainsFunc(checks, func(c futago.CheckStatus) bool { return c.Name == name && fails(c) })
}

// fails leaves out a check whose failure the site has declared harmless, or that both hosts share.
func fails(c futago.CheckStatus) bool { return c.Switch && c.State == futago.CheckFailing }

// Unhealthy reports whether a host should leave the service to its peer.
func Unhealthy(checks []futago.CheckStatus) bool { return slices.ContainsFunc(checks, fails) }

// Delay is how long a host waits before it powers off its silent peer. A step is longer than a
// power-off takes. Partitioned hosts cannot compare their views, so the roles are those from
// before the silence, and a host's look at itself can only lengthen its own delay.
func Delay(led, unhealthy bool, step time.Duration) (d time.Duration) {
	if !led {
		d += step
	}
	if unhealthy {
		d += 2 * step
	}
	return d
}
