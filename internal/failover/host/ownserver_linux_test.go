package host

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/moby/ipvs"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/vm"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
)

// serveName answers each connection and datagram on port 80 with the host's name.
func serveName(t *testing.T, h *lab.Host, udp netip.Addr) {
	t.Helper()
	ln, errTCP := h.Listen(t.Context(), "tcp", ":80")
	conn, errUDP := h.ListenPacket(t.Context(), "udp", netip.AddrPortFrom(udp, 80).String())
	if err := errors.Join(errTCP, errUDP); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = errors.Join(ln.Close(), conn.Close()) })
	go func() {
		for c, err := ln.Accept(); err == nil; c, err = ln.Accept() {
			_, _ = c.Read(make([]byte, 1))
			fmt.Fprintln(c, h.Name())
			_ = c.Close()
		}
	}()
	go func() {
		b := make([]byte, 1)
		for _, from, err := conn.ReadFrom(b); err == nil; _, from, err = conn.ReadFrom(b) {
			_, _ = conn.WriteTo([]byte(h.Name()+"\n"), from)
		}
	}()
}

func TestTwoHostBalancer(t *testing.T) {
	if !vm.Inside() {
		modules := []string{"ip_vs_rr", "nft_nat", "nft_chain_nat", "nft_fib_inet"}
		vm.Run(t, vm.Options{Limit: 3 * time.Minute, Run: "^TestTwoHostBalancer$", Modules: modules})
		return
	}
	l := lab.New(t, lab.Config{Hosts: []string{"a", "b", "c"}})
	if err := errors.Join(l.Host("a").Interface("eth0").AddAddr(netip.PrefixFrom(vip, 32)), l.Host("a").Interface("eth0").AddAddr(netip.PrefixFrom(vip6, 64))); err != nil {
		t.Fatal(err)
	}
	serveName(t, l.Host("a"), vip)
	serveName(t, l.Host("b"), l.Addr("b"))
	both := []futago.RealServer{{Address: l.Addr("a")}, {Address: l.Addr("b")}}
	both6 := []futago.RealServer{{Address: l.Host("a").Addr6()}, {Address: l.Host("b").Addr6()}}
	g := files(0,
		service("tcp", &futago.GroupVirtualService{Address: vip, Port: 80, Scheduler: "rr", Setup: true, RealServers: both}),
		service("six", &futago.GroupVirtualService{Address: vip6, Port: 80, Scheduler: "rr", Setup: true, RealServers: both6}),
		service("udp", &futago.GroupVirtualService{Address: vip, Port: 80, Protocol: "udp", Scheduler: "rr", Setup: true, RealServers: both}),
	)
	a, b := newDirector(t, l.Host("a")), newDirector(t, l.Host("b"))
	b.orders(futago.GroupOrder{Group: g})
	a.orders(run(1, g))
	a.phase("files", 1, futago.GroupRunning)
	b.until("the standby is set up", func() bool {
		nested, _ := filepath.Glob(filepath.Join(b.dir, "*", redirectsName))
		_, err := os.Stat(filepath.Join(b.dir, redirectsName))
		return err == nil || len(nested) > 0
	})
	c := client{t, l.Host("c"), netip.AddrPortFrom(vip, 80)}
	even := map[string]int{"a": 2, "b": 2}
	c.reaches(even)
	c.asks(even)
	client{t, l.Host("c"), netip.AddrPortFrom(vip6, 80)}.reaches(even)

	reports := func(text string, count int) {
		a.until("it reports "+text, func() bool { return strings.Count(string(a.report().Director), text) == count })
	}
	a.table((*ipvs.Handle).Flush)
	reports("is no longer in the IPVS table", len(g.Resources))
	c.reaches(even)

	flow := c.open("udp")
	first := flow.ask()
	pools, err := json.Marshal(lb.Pools{Revision: "1", Services: map[string]lb.Pool{"files/udp": {Revision: "1", Drained: []netip.AddrPort{l.Host(first).AddrPort(80)}}}})
	if err != nil {
		t.Fatal(err)
	}
	a.give(futago.GroupOrders{Groups: []futago.GroupOrder{run(1, g)}, Pools: pools})
	reports(`"drained"`, 1)
	next := flow.ask()
	if next == first || next == "" {
		t.Errorf("the flow to drained server %s reaches %q, want the other", first, next)
	}
}
