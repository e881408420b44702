// Package selfcheck decides whether a host is itself the sick one, before it fences or blames its
// peer. It is pure: the controller makes the checks, and fencing, status and alerts read the result here.
package selfcheck

import (
	"slices"
	"time"

	"github.com/futago/futago"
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

// Fault returns the failing check that can explain why this host and its peer do not work together.
// A cause comes before its effects: without a network, names do not resolve either.
func Fault(checks []futago.CheckStatus) (_ futago.CheckStatus, found bool) {
	for _, name := range []string{Interface, Network, Disk, Names} {
		i := slices.IndexFunc(checks, func(c futago.CheckStatus) bool { return c.Name == name && c.State == futago.CheckFailing })
		if i >= 0 {
			return checks[i], true
		}
	}
	return futago.CheckStatus{}, false
}

// Unhealthy reports whether a host should leave the service to its peer.
func Unhealthy(checks []futago.CheckStatus) bool {
	return slices.ContainsFunc(checks, func(c futago.CheckStatus) bool { return c.Switch && c.State == futago.CheckFailing })
}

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
