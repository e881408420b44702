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

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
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
	metPeer   func() bool
	newTarget func(netip.Addr) *outsideTarget

	mu      sync.Mutex // guards what follows
	found   time.Time
	address netip.Addr
	target  *outsideTarget
	stored  string
}

// current returns the gateway's target, or nil without a gateway.
func (g *gateway) current() *outsideTarget {
	g.mu.Lock()
	a := g.address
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
		g.address = a
		g.target = g.newTarget(a)
	}
	if !a.IsValid() {
		return nil
	}
	return g.target
}

// remembered reports whether the gateway answered before this start. A host that starts cut off
// has no other evidence. It ends once the peer answers, so a restart accepts a gateway that filters
// pings now. The caller holds mu.
func (g *gateway) remembered() bool { return g.stored == g.address.String() && !g.metPeer() }

// counts reports whether the last look says anything about this host.
func (g *gateway) counts() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.address.IsValid() && (g.target.reached.Load() || g.remembered())
}

// fellSilent reports whether the gateway answered before this start, but not since.
func (g *gateway) fellSilent() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.address.IsValid() && g.stored == g.address.String() && !g.target.reached.Load()
}

// blame is the failure of a check that fails on both hosts.
func (g *gateway) blame() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	return futago.Errorf(futago.CodeUnavailable, "the gateway %s is down or drops pings", g.address).
		WithAction("check the gateway, or name other hosts in health.targets")
}

func (g *gateway) look(ctx context.Context) error {
	t := g.current()
	if t == nil {
		return nil
	}
	if !g.counts() {
		// It may filter all pings, so its silence is not a failure.
		if !answersPromptly(ctx, t.ping.small) {
			return nil
		}
		t.reached.Store(true)
	}
	err := t.check(ctx)
	if t.reached.Load() {
		g.remember(t.address)
	}
	if err != nil && t.silent.Load() {
		return futago.Errorf(futago.CodeUnavailable, "the gateway %s does not answer", t.address).
			WithAction("check this host's cable and switch port, or name other hosts in health.targets")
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
func (c *Controller) newGateway() *gateway {
	path := c.dir.Path(gatewayFile)
	stored, _ := os.ReadFile(path) // none before the first answer
	address := func(m futago.MemberID) netip.Addr {
		host, _, _ := net.SplitHostPort(c.dir.Node().Members[m].Cluster)
		return c.book.Address(host)
	}
	return &gateway{
		path: path, stored: string(stored), metPeer: c.metPeer.Load, newTarget: c.newTarget,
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
