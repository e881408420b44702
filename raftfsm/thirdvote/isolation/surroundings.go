package isolation

import (
	"context"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/health"
	"github.com/futago/futago/probes/icmp"
	"github.com/futago/futago/probes/tcp"
)

// Network is the [Surroundings] of a host.
type Network struct {
	// Peer returns where the other manager listens (host:port), on each path to it.
	Peer func() []string
	// Floating are the addresses that the leader's host has.
	Floating []netip.Addr
	// Targets are the isolation targets: "192.0.2.1" is asked by ICMP, "192.0.2.1:22" by
	// TCP, where a refusal is an answer as well. Quorum of them must answer; 0 for half of
	// them, rounded up.
	Targets []string
	Quorum  int

	mu    sync.Mutex                  // guards known
	known map[string][]netip.AddrPort // by path
}

// Check reports what keeps this host from ever going on alone. An error is a
// *futago.Error.
func (n *Network) Check(ctx context.Context) error {
	if len(n.Targets) == 0 {
		return futago.Errorf(futago.CodeInvalid, "health.targets is empty, and this manager may continue alone only while it reaches them").
			WithAction("name the router and the name servers of this host there, in futago.toml")
	}
	err := icmp.Probe{Address: netip.AddrFrom4([4]byte{127, 0, 0, 1})}.Look(ctx)
	if futago.CodeOf(err) == futago.CodeForbidden {
		return err
	}
	for _, path := range n.Peer() {
		_, _ = n.resolve(ctx, path) // for the day when no name server answers
	}
	return nil
}

// Outside implements [Surroundings].
func (n *Network) Outside(ctx context.Context) error {
	looks := make([]func(context.Context) error, 0, len(n.Targets))
	for _, t := range n.Targets {
		looks = append(looks, persistent(target(t)))
	}
	if len(looks) == 0 {
		return futago.Errorf(futago.CodeInvalid, "there is no isolation target")
	}
	return health.Quorum(n.Quorum, looks...)(ctx)
}

// target is the look at an isolation target.
func target(text string) func(context.Context) error {
	if a, err := netip.ParseAddrPort(text); err == nil {
		return tcp.Probe{Address: a, Host: true}.Look
	}
	a, _ := netip.ParseAddr(strings.Trim(text, "[]")) // the probe says if it is none
	return icmp.Probe{Address: a}.Look
}

// persistent repeats a look until it goes well or ctx ends: packets get lost.
func persistent(look func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		step := time.Second
		if end, ok := ctx.Deadline(); ok {
			step = max(time.Until(end)/3, time.Millisecond)
		}
		for {
			one, cancel := context.WithTimeout(ctx, step)
			err := look(one)
			if err != nil {
				<-one.Done() // some fail at once
			}
			cancel()
			if err == nil || ctx.Err() != nil {
				return err
			}
		}
	}
}

// Around implements [Surroundings].
func (n *Network) Around(ctx context.Context) (peer Presence, floating bool) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var paths []netip.AddrPort
	for _, path := range n.Peer() {
		at, err := n.resolve(ctx, path)
		if err != nil {
			return Present, false // who knows
		}
		paths = append(paths, at...)
	}
	var mu sync.Mutex
	var all sync.WaitGroup
	see := func(look func() Presence) {
		all.Go(func() {
			p := look()
			mu.Lock()
			defer mu.Unlock()
			peer = max(peer, p)
		})
	}
	for _, a := range paths {
		see(func() Presence { return present(ctx, a) })
	}
	for _, a := range n.elsewhere() {
		see(func() Presence {
			if persistent(icmp.Probe{Address: a}.Look)(ctx) == nil {
				mu.Lock()
				defer mu.Unlock()
				floating = true
			}
			return Silent
		})
	}
	all.Wait()
	return peer, floating
}

// present looks whether the other manager is at an address. Its host may be there, and
// say that nobody listens; one that says nothing of the kind may have a manager that
// hangs, or a firewall before it.
func present(ctx context.Context, at netip.AddrPort) Presence {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	pings := make(chan bool, 1)
	go func() { // ends with ctx
		err := persistent(icmp.Probe{Address: at.Addr()}.Look)(ctx)
		pings <- err == nil || futago.CodeOf(err) == futago.CodeForbidden
	}()
	if persistent(tcp.Probe{Address: at, Host: true}.Look)(ctx) == nil {
		if (tcp.Probe{Address: at}).Look(ctx) != nil && ctx.Err() == nil {
			return Stopped
		}
		return Present
	}
	if <-pings {
		return Present
	}
	return Silent
}

// elsewhere are the floating addresses that this host does not have.
func (n *Network) elsewhere() []netip.Addr {
	own := map[netip.Addr]bool{}
	list, err := net.InterfaceAddrs()
	for _, a := range list {
		if p, perr := netip.ParsePrefix(a.String()); err == nil && perr == nil {
			own[p.Addr().Unmap()] = true
		}
	}
	var out []netip.Addr
	for _, a := range n.Floating {
		if !own[a.Unmap()] {
			out = append(out, a)
		}
	}
	return out
}

// resolve finds the addresses of host:port, or remembers them.
func (n *Network) resolve(ctx context.Context, path string) ([]netip.AddrPort, error) {
	if a, err := netip.ParseAddrPort(path); err == nil {
		return []netip.AddrPort{a}, nil
	}
	host, service, err := net.SplitHostPort(path)
	if err != nil {
		return nil, err
	}
	port, err := strconv.ParseUint(service, 10, 16)
	if err != nil {
		return nil, err
	}
	list, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	n.mu.Lock()
	defer n.mu.Unlock()
	if err != nil {
		if known := n.known[path]; known != nil {
			return known, nil
		}
		return nil, err
	}
	at := make([]netip.AddrPort, len(list))
	for i, a := range list {
		at[i] = netip.AddrPortFrom(a.Unmap(), uint16(port))
	}
	if n.known == nil {
		n.known = map[string][]netip.AddrPort{}
	}
	n.known[path] = at
	return at, nil
}
