package host

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/moby/ipvs"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/vm"
	"github.com/futago/futago/internal/futago"
)

// What clients of the virtual services connect to.
var (
	vip  = netip.MustParseAddr("10.77.0.100")
	vip6 = netip.MustParseAddr("fd77::100")
)

// Virtual services go with their group. Whoever changes their servers, or kills the process that
// looks after them, ends no connection.
func TestVirtualService(t *testing.T) {
	if !vm.Inside() {
		vm.Run(t, vm.Options{Limit: 4 * time.Minute, Run: "^TestVirtualService$", Modules: []string{"ip_vs_rr", "ip_vs_sh", "ipip"}, Programs: []string{"ipvsadm"}})
		return
	}
	t.Run("checks, drains and sync", checksDrainsAndSync)
	l := lab.New(t, lab.Config{Hosts: []string{"a", "b", "c", "d", "r1", "r2"}, Second: []string{"a", "b", "r1", "r2"}})
	for _, name := range []string{"r1", "r2"} {
		realServer(t, l.Host(name))
	}
	// direct has a host get what clients send, and the answers to d, which come back through it.
	direct := func(name string) {
		h := l.Host(name)
		for _, p := range []netip.Prefix{netip.PrefixFrom(vip, 24), netip.PrefixFrom(vip6, 64)} {
			for _, other := range []string{"a", "b"} {
				_ = l.Host(other).Interface("eth0").DelAddr(p) // it may have none
			}
			if err := h.Interface("eth0").AddAddr(p); err != nil {
				t.Fatal(err)
			}
			for _, c := range []string{"c", "d"} { // as an announcement does
				do(t, l.Host(c), func() error {
					eth0, err := netlink.LinkByName("eth0")
					if err != nil {
						return err
					}
					return netlink.NeighSet(&netlink.Neigh{LinkIndex: eth0.Attrs().Index, State: netlink.NUD_REACHABLE, IP: p.Addr().AsSlice(), HardwareAddr: h.Interface("eth0").MAC()})
				})
			}
		}
		for _, r := range []string{"r1", "r2"} {
			do(t, l.Host(r), func() error {
				return netlink.RouteReplace(&netlink.Route{Dst: one(l.Addr("d")), Gw: h.Interface("eth1").Addr().AsSlice()})
			})
		}
	}
	direct("a")
	a, b := newDirector(t, l.Host("a")), newDirector(t, l.Host("b"))
	dr, nat := client{t, l.Host("c"), netip.AddrPortFrom(vip, 80)}, client{t, l.Host("d"), netip.AddrPortFrom(vip, 81)}
	dr6, tun := client{t, l.Host("c"), netip.AddrPortFrom(vip6, 80)}, client{t, l.Host("c"), netip.AddrPortFrom(vip, 82)}
	udp, udpNAT := client{t, l.Host("c"), netip.AddrPortFrom(vip, 53)}, client{t, l.Host("d"), netip.AddrPortFrom(vip, 54)}

	server := func(name, eth string, port, weight int) futago.RealServer {
		return futago.RealServer{Address: l.Host(name).Interface(eth).Addr(), Port: port, Weight: &weight}
	}
	group := func(web, inner []futago.RealServer) futago.Group {
		far := []futago.RealServer{{Address: l.Addr("r1")}, {Address: l.Addr("r2")}}
		six := []futago.RealServer{{Address: l.Host("r1").Addr6()}, {Address: l.Host("r2").Addr6()}}
		g := files(0,
			service("web", &futago.GroupVirtualService{Address: vip, Port: 80, Scheduler: "rr", RealServers: web}),
			service("six", &futago.GroupVirtualService{Address: vip6, Port: 80, Scheduler: "rr", RealServers: six}),
			service("inner", &futago.GroupVirtualService{Address: vip, Port: 81, Scheduler: "rr", Forwarding: futago.ForwardNAT, RealServers: inner}),
			service("far", &futago.GroupVirtualService{
				Address: vip, Port: 82, Scheduler: "rr", Forwarding: futago.ForwardTun, PersistenceTimeout: futago.Duration(5 * time.Minute), RealServers: far,
			}),
			service("names", &futago.GroupVirtualService{Address: vip, Port: 53, Protocol: "udp", Scheduler: "rr", RealServers: web}),
			service("clocks", &futago.GroupVirtualService{Address: vip, Port: 54, Protocol: "udp", Scheduler: "rr", Forwarding: futago.ForwardNAT, RealServers: inner}),
		)
		g.Monitors = []futago.GroupMonitor{{Name: "table", Target: "web", Resource: &futago.MonitorResource{Name: "web"}, Interval: futago.Duration(200 * time.Millisecond), Timeout: futago.Duration(time.Minute)}}
		return g
	}
	g := group([]futago.RealServer{server("r1", "eth0", 0, 1), server("r2", "eth0", 0, 1)}, []futago.RealServer{server("r1", "eth1", 8080, 1), server("r2", "eth1", 8080, 1)})

	entry := func(port uint16) *ipvs.Service {
		return &ipvs.Service{Address: vip.AsSlice(), Port: port, Protocol: unix.IPPROTO_TCP, AddressFamily: unix.AF_INET, SchedName: "rr", Netmask: 1<<32 - 1}
	}
	web, foreign := entry(80), entry(99)
	a.table(func(h *ipvs.Handle) error { return h.NewService(foreign) })
	a.orders(run(1, g))
	before := a.phase("files", 1, futago.GroupRunning)
	for _, c := range []client{dr, dr6, nat} {
		c.reaches(map[string]int{"r1": 2, "r2": 2})
	}
	for _, c := range []client{udp, udpNAT} {
		c.asks(map[string]int{"r1": 2, "r2": 2})
	}
	first, second := tun.dial().ask(), tun.dial().ask()
	if first == "" || second != first {
		t.Errorf("a client that is to come back to the same server reaches %q, then %q", first, second)
	}
	var kept []*connection
	for _, c := range []client{dr, nat} {
		for _, k := range []*connection{c.dial(), c.dial()} {
			if k.ask() == "r1" {
				kept = append(kept, k)
			}
		}
	}
	if len(kept) != 2 {
		t.Fatalf("%d connections to r1, want one of each client", len(kept))
	}
	stay := func(when string) {
		t.Helper()
		for _, k := range kept {
			if name := k.ask(); name != "r1" {
				t.Errorf("%s a connection to r1 ends: %q, %v", when, name, k.err)
			}
		}
	}

	// Other weights and servers, while it runs.
	g = group([]futago.RealServer{server("r1", "eth0", 0, 0), server("r2", "eth0", 0, 3)}, []futago.RealServer{server("r1", "eth1", 8080, 1)})
	g.Revision++
	a.orders(run(1, g))
	twice := func(c client, name string) bool {
		first, second := c.dial().ask(), c.dial().ask()
		return first == name && second == name
	}
	a.until("the new weights count", func() bool { return twice(dr, "r2") && twice(nat, "r1") })
	a.until("the last service is changed too", func() (changed bool) {
		clocks := entry(54)
		clocks.Protocol = unix.IPPROTO_UDP
		a.table(func(h *ipvs.Handle) error {
			servers, err := h.GetDestinations(clocks)
			// A removed server stays with weight 0 while it has connections.
			changed = len(slices.DeleteFunc(servers, func(d *ipvs.Destination) bool { return d.Weight == 0 })) == 1
			return err
		})
		return changed
	})
	udp.asks(map[string]int{"r2": 4})
	udpNAT.asks(map[string]int{"r1": 4})
	stay("after the change")

	// The process is killed, and somebody meddles.
	killed := a.report().Instance
	a.kill()
	a.table(func(h *ipvs.Handle) error {
		return h.DelDestination(web, &ipvs.Destination{Address: l.Addr("r2").AsSlice(), Port: 80})
	})
	a.spawn()
	a.until("what was missing is back", func() bool { k := dr.dial(); return k.ask() == "r2" })
	stay("after another process has taken over")
	a.until("it has reported", func() bool { return a.report().Instance != killed })
	on := a.phase("files", 1, futago.GroupRunning)
	if diff := cmp.Diff(before.Resources, on.Resources); diff != "" {
		t.Errorf("a resource was started anew, or has a problem (-before +now):\n%s", diff)
	}

	// A monitor finds what somebody changes.
	a.until("the group is broken", func() bool {
		a.table(func(h *ipvs.Handle) error { // each time, because the service is soon restored
			if !h.IsServicePresent(web) {
				return nil
			}
			return h.DelService(web)
		})
		on = a.on("files")
		return on.Phase == futago.GroupBroken && on.Grant == 1
	})
	if on.Monitor != "table" || !strings.Contains(on.Problem, "tcp 10.77.0.100:80 is no longer in the IPVS table") {
		t.Errorf("it says %+v", on)
	}

	// To the other host, which somebody else uses for the same.
	a.orders()
	a.phase("files", 1, futago.GroupStopped)
	if left := a.services(); left != "99" {
		t.Errorf("in the table of the host before are %q", left)
	}
	b.table(func(h *ipvs.Handle) error { return h.NewService(web) })
	b.orders(run(2, g))
	if on := b.phase("files", 2, futago.GroupBroken); !strings.Contains(on.Problem, "ipvsadm -D --tcp-service 10.77.0.100:80") {
		t.Errorf("it says %q", on.Problem)
	}
	if left := b.services(); left != "80" {
		t.Errorf("after the start that failed there are %q", left)
	}
	b.table(func(h *ipvs.Handle) error { return h.DelService(web) })
	b.orders(run(3, g))
	b.phase("files", 3, futago.GroupRunning)
	direct("b")
	for _, k := range kept {
		if name := k.ask(); name != "" {
			t.Errorf("a connection has outlived the move: to %s", name)
		}
	}
	dr.reaches(map[string]int{"r2": 4})
	nat.reaches(map[string]int{"r1": 4})
	udp.asks(map[string]int{"r2": 4})
	udpNAT.asks(map[string]int{"r1": 4})
	b.orders()
	b.phase("files", 3, futago.GroupStopped)
	if left := b.services(); left != "" {
		t.Errorf("at the end there are %q", left)
	}
}

func service(name string, v *futago.GroupVirtualService) futago.GroupResource {
	return futago.GroupResource{Name: name, VirtualService: v}
}

// director is a host that runs groups.
type director struct {
	*site
	host *lab.Host
	proc *lab.Process
}

func newDirector(t *testing.T, h *lab.Host) *director {
	t.Helper()
	d := &director{site: newSite(t), host: h}
	d.lease = 30 * time.Second // all is slow there
	d.orders()
	set(t, h, "ipv4/ip_forward", "1")
	d.spawn()
	return d
}

func (d *director) spawn() {
	d.t.Helper()
	p, err := d.host.Start(d.t.Context(), lab.Proc{Name: "groups", Path: "/proc/self/exe", Env: []string{roleVar + "=alone:" + d.dir}})
	if err != nil {
		d.t.Fatal(err)
	}
	d.proc = p
}

func (d *director) kill() {
	d.t.Helper()
	if err := d.proc.Kill9(); err != nil {
		d.t.Fatal(err)
	}
	<-d.proc.Done()
}

// table changes the host's IPVS table as ipvsadm does.
func (d *director) table(f func(*ipvs.Handle) error) {
	d.t.Helper()
	do(d.t, d.host, func() error {
		h, err := ipvs.New("")
		if err != nil {
			return err
		}
		defer h.Close()
		return f(h)
	})
}

// services are the ports in the table.
func (d *director) services() string {
	d.t.Helper()
	var ports []string
	d.table(func(h *ipvs.Handle) error {
		all, err := h.GetServices()
		for _, s := range all {
			ports = append(ports, fmt.Sprint(s.Port))
		}
		return err
	})
	return strings.Join(ports, " ")
}

func do(t *testing.T, h *lab.Host, f func() error) {
	t.Helper()
	if err := h.Do(f); err != nil {
		t.Fatalf("%s: %v", h.Name(), err)
	}
}

func set(t *testing.T, h *lab.Host, name, value string) {
	t.Helper()
	do(t, h, func() error { return os.WriteFile("/proc/sys/net/"+name, []byte(value), 0) })
}

// realServer has a host serve what comes by direct routing, through a tunnel, and by NAT.
func realServer(t *testing.T, h *lab.Host) {
	t.Helper()
	set(t, h, "ipv4/conf/all/arp_ignore", "1")
	set(t, h, "ipv4/conf/all/arp_announce", "2")
	set(t, h, "ipv4/conf/all/rp_filter", "1")
	set(t, h, "ipv4/conf/tunl0/rp_filter", "2")
	do(t, h, func() error {
		lo, err := netlink.LinkByName("lo")
		if err != nil {
			return err
		}
		tunl0, err := netlink.LinkByName("tunl0")
		if err != nil {
			return err
		}
		return errors.Join(netlink.LinkSetUp(lo), netlink.LinkSetUp(tunl0), netlink.AddrAdd(tunl0, &netlink.Addr{IPNet: one(vip)}),
			netlink.AddrAdd(lo, &netlink.Addr{IPNet: one(vip)}), netlink.AddrAdd(lo, &netlink.Addr{IPNet: one(vip6), Flags: unix.IFA_F_NODAD}))
	})
	for _, at := range []netip.AddrPort{netip.AddrPortFrom(vip, 80), netip.AddrPortFrom(vip, 82), netip.AddrPortFrom(vip6, 80), netip.AddrPortFrom(h.Interface("eth1").Addr(), 8080)} {
		ln, err := h.Listen(t.Context(), "tcp", at.String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { ln.Close() })
		go func() {
			for {
				c, err := ln.Accept()
				if err != nil {
					return
				}
				go func() {
					defer c.Close()
					for s := bufio.NewScanner(c); s.Scan(); { // each line is answered with the host's name
						fmt.Fprintln(c, h.Name())
					}
				}()
			}
		}()
	}
	for _, at := range []netip.AddrPort{netip.AddrPortFrom(vip, 53), netip.AddrPortFrom(h.Interface("eth1").Addr(), 8080)} {
		conn, err := h.ListenPacket(t.Context(), "udp", at.String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		go func() {
			for b := make([]byte, 1); ; { // each datagram is answered with the host's name
				_, from, err := conn.ReadFrom(b)
				if err != nil {
					return
				}
				_, _ = conn.WriteTo([]byte(h.Name()+"\n"), from) // a client that gets no answer says so
			}
		}()
	}
}

// one is the network that has but the address.
func one(a netip.Addr) *net.IPNet {
	return &net.IPNet{IP: a.AsSlice(), Mask: net.CIDRMask(a.BitLen(), a.BitLen())}
}

// client connects to a virtual service.
type client struct {
	t    *testing.T
	host *lab.Host
	to   netip.AddrPort
}

// connection is one to a real server, or the error that there is none.
type connection struct {
	net.Conn
	err error
}

// answerTime is for one answer in an emulated machine.
const answerTime = 10 * time.Second

func (c client) dial() *connection { return c.open("tcp") }

func (c client) open(network string) *connection {
	ctx, cancel := context.WithTimeout(c.t.Context(), answerTime)
	defer cancel()
	conn, err := c.host.DialContext(ctx, network, c.to.String())
	if err == nil {
		c.t.Cleanup(func() { conn.Close() })
	}
	return &connection{conn, err}
}

// ask returns the name of the server, "" for none.
func (c *connection) ask() string {
	if c.err == nil {
		c.err = c.SetDeadline(time.Now().Add(answerTime))
	}
	if c.err == nil {
		_, c.err = fmt.Fprintln(c)
	}
	if c.err != nil {
		return ""
	}
	var name string
	name, c.err = bufio.NewReader(c).ReadString('\n')
	return strings.TrimSpace(name)
}

// reaches connects four times.
func (c client) reaches(want map[string]int) { c.t.Helper(); c.four("tcp", want) }

// asks sends a datagram from each of four ports.
func (c client) asks(want map[string]int) { c.t.Helper(); c.four("udp", want) }

func (c client) four(network string, want map[string]int) {
	c.t.Helper()
	got := map[string]int{}
	for range 4 {
		k := c.open(network)
		got[k.ask()]++
		if k.err != nil {
			c.t.Error(k.err)
		}
	}
	if !maps.Equal(got, want) {
		c.t.Errorf("four clients of %s (%s) reach %v, want %v", c.to, network, got, want)
	}
}
