package agent

import (
	"context"
	"net"
	"net/netip"
	"os"
	"slices"
	"time"

	"github.com/futago/futago/agent/internal/changes"
	"github.com/futago/futago/internal/config"
)

// lookPause is how soon a poll that is held learns of a change of the host. An address that
// comes to this host may bring a node with it.
const lookPause = 5 * time.Second

// host is how the managers may know this host.
type host struct {
	only      string // from the configuration
	names     []string
	addresses []netip.Addr
}

// HostNames are what the managers will know this host by.
func HostNames(c config.Agent) []string { return lookAtHost(c.HostName).names }

// Addresses are those that this host reports.
func Addresses() []netip.Addr { return lookAtHost("").addresses }

func lookAtHost(only string) host {
	h := host{only: only, names: []string{only}}
	if only == "" {
		h.names = nil
		if name, err := os.Hostname(); err == nil {
			h.names = []string{name}
		}
	}
	all, err := net.InterfaceAddrs()
	if err != nil {
		return h // the names may do
	}
	for _, a := range all {
		p, err := netip.ParsePrefix(a.String())
		if err != nil || p.Addr().IsLoopback() || p.Addr().IsLinkLocalUnicast() {
			continue // every host has these
		}
		h.addresses = append(h.addresses, p.Addr())
	}
	slices.SortFunc(h.addresses, netip.Addr.Compare)
	h.addresses = slices.Compact(h.addresses)
	return h
}

// moved reports whether the host's names or addresses have changed.
func (h host) moved() bool {
	now := lookAtHost(h.only)
	return !slices.Equal(now.names, h.names) || !slices.Equal(now.addresses, h.addresses)
}

// clockJump is by how much a clock is set before that is news.
const clockJump = 2 * time.Second

// watch calls moved when the host's names or addresses have changed, or its clock was set, and returns then or
// when ctx ends.
func (h host) watch(ctx context.Context, moved func()) {
	began := time.Now()
	if changes.Await(ctx, changes.Host(), lookPause, func() bool { return h.moved() || jumped(began, time.Now()) }) {
		moved()
	}
}

// jumped reports whether the clock was set between two times, which have a reading of a clock that nobody sets.
func jumped(then, now time.Time) bool {
	return (now.Round(0).Sub(then.Round(0)) - now.Sub(then)).Abs() > clockJump
}
