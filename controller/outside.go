package controller

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/vishvananda/netlink"

	"github.com/futago/futago"
	"github.com/futago/futago/atomicfile"
)

// probe is one look at something. It returns nil if that is healthy.
type probe = func(context.Context) error

// resendInterval is how long a probe waits for an answer before it is sent again.
const resendInterval = 250 * time.Millisecond

// resend repeats a probe until one is answered, so that a lost packet is not a failure.
func resend(ctx context.Context, look probe) error {
	var copies sync.WaitGroup
	defer copies.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var answered atomic.Bool
	copies.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(resendInterval):
			}
			copies.Go(func() {
				if look(ctx) == nil {
					answered.Store(true)
					stop()
				}
			})
		}
	})
	err := look(ctx)
	if answered.Load() {
		return nil
	}
	return err
}

const (
	// gatewayFile has the last gateway that answered.
	gatewayFile = "gateway"
	// routeInterval is the time between two readings of the routing table.
	routeInterval = 10 * time.Second
)

// gateway stands in for health.targets.
type gateway struct {
	path string
	// find returns the gateway of the members' interface, or the zero value.
	find func() netip.Addr
	// metPeer reports whether the other controller has answered since this one started.
	metPeer  func() bool
	ping     func(netip.Addr) pinger
	answered *answeredPings

	mu      sync.Mutex // guards what follows
	found   time.Time
	address netip.Addr
	small   *optional
	quality linkQuality
	stored  string
}

// current returns the gateway and its probes.
func (g *gateway) current() (a netip.Addr, small *optional, _ linkQuality, remembered bool) {
	g.mu.Lock()
	a = g.address
	due := !a.IsValid() || time.Since(g.found) >= routeInterval
	g.mu.Unlock()
	if due {
		a = g.find() // without the lock, because the kernel may take long
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if due {
		g.found = time.Now()
	}
	if a != g.address {
		p := g.ping(a)
		g.address, g.small, g.quality = a, &optional{probe: p.small, trial: p.small}, g.answered.quality(a, p)
	}
	return g.address, g.small, g.quality, g.remembered()
}

// remembered reports whether the gateway answered before this start. A host that starts cut off
// has no other evidence. It ends once the peer answers, so a restart accepts a gateway that filters
// pings now. The caller holds mu.
func (g *gateway) remembered() bool { return g.stored == g.address.String() && !g.metPeer() }

// counts reports whether the last look says anything about this host.
func (g *gateway) counts() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.address.IsValid() && (g.small.answered.Load() || g.remembered())
}

func (g *gateway) look(ctx context.Context) error {
	a, small, quality, remembered := g.current()
	if !a.IsValid() {
		return nil
	}
	reaches := func(ctx context.Context) error {
		err := small.look(ctx)
		if err == nil && remembered && !small.answered.Load() {
			err = resend(ctx, small.probe)
		}
		if err != nil {
			return futago.Errorf(futago.CodeUnavailable, "the gateway %s does not answer", a).
				WithAction("check this host's cable and switch port, or name other hosts in health.targets")
		}
		return nil
	}
	err := quality.lookWith(ctx, reaches)
	switch {
	case small.answered.Load():
		g.remember(a)
	case !remembered: // it filters all pings
		return nil
	}
	return err
}

func (g *gateway) remember(a netip.Addr) {
	g.mu.Lock()
	known := g.stored == a.String()
	g.stored = a.String()
	g.mu.Unlock()
	if !known {
		_ = atomicfile.Write(g.path, []byte(a.String()), 0o600) // without it, a host that starts cut off does not say so
	}
}

// newGateway follows the gateway of the interface over which this member reaches its peer.
func (c *Controller) newGateway(answered *answeredPings) *gateway {
	path := c.dir.Path(gatewayFile)
	stored, _ := os.ReadFile(path) // none before the first answer
	address := func(m futago.MemberID) netip.Addr {
		host, _, _ := net.SplitHostPort(c.dir.Node().Members[m].Cluster)
		return c.book.Address(host)
	}
	return &gateway{
		path: path, stored: string(stored), metPeer: c.metPeer.Load, answered: answered, ping: newPinger,
		find: func() netip.Addr { return gatewayBetween(address(c.node.Member), address(c.node.Member.Peer())) },
	}
}

// gatewayBetween returns the default gateway on the interface that has the address own.
// Members on one machine have none.
func gatewayBetween(own, peer netip.Addr) netip.Addr {
	if !own.IsValid() || !peer.IsValid() || own.IsLoopback() || peer.IsLoopback() {
		return netip.Addr{}
	}
	family := netlink.FAMILY_V4
	if own.Is6() {
		family = netlink.FAMILY_V6
	}
	local, _ := netlink.AddrList(nil, netlink.FAMILY_ALL) // after an error it finds none, and is called again
	index := func(a netip.Addr) int {
		return slices.IndexFunc(local, func(l netlink.Addr) bool { return l.IP.Equal(a.AsSlice()) })
	}
	if index(own) < 0 || index(peer) >= 0 {
		return netip.Addr{}
	}
	link := local[index(own)].LinkIndex
	routes, _ := netlink.RouteListFiltered(family, &netlink.Route{LinkIndex: link}, netlink.RT_FILTER_OIF|netlink.RT_FILTER_DST)
	routes = slices.DeleteFunc(routes, func(r netlink.Route) bool { return r.Gw == nil })
	if len(routes) == 0 {
		return netip.Addr{}
	}
	best := slices.MinFunc(routes, func(a, b netlink.Route) int { return cmp.Compare(a.Priority, b.Priority) })
	a, _ := netip.AddrFromSlice(best.Gw)
	if a.Unmap().Is6() && a.IsLinkLocalUnicast() {
		return a.WithZone(strconv.Itoa(link))
	}
	return a.Unmap()
}
