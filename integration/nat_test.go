package integration_test

import (
	"fmt"
	"net/netip"
	"os"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// An agent behind a router that hides its address gets its orders by polls that are held, by
// polls from time to time, and by datagrams where the router forwards them.
func TestAgents_NAT(t *testing.T) {
	t.Parallel()
	f := newFleet(t, rig.Options{Lab: lab.Config{Second: []string{"router", "inner"}}}, "router", "inner")
	inner, router := f.Lab.Host("inner"), f.Lab.Host("router")
	inside := inner.Interface("eth1").Addr()
	f.must(inner.Interface("eth0").Down())
	f.run("inner", "ip", "route", "replace", "10.77.0.0/24", "via", router.Interface("eth1").Addr().String())
	f.must(router.Do(func() error { return os.WriteFile("/proc/sys/net/ipv4/ip_forward", []byte("1"), 0o644) }))
	f.run("router", "nft", `table ip nat {
		chain out { type nat hook postrouting priority srcnat; oifname "eth0" masquerade; }
		chain in { type nat hook prerouting priority dstnat; }
	}`)
	f.node(futago.Node{ID: "N", HostNames: []string{"inner"}, Addresses: []netip.Addr{router.Addr(), inside}})
	f.Enrol("inner", nil)
	for _, way := range []struct {
		name           string
		hold, interval time.Duration
		forward        bool
	}{
		{"held polls", 50 * time.Second, time.Hour, false},
		{"polls alone", 0, time.Second, false},
		{"datagrams", 0, time.Hour, true},
	} {
		f.sub(way.name, func(t *testing.T) {
			f.Configure("inner", func(c *config.Agent) { c.Hold, c.Interval = futago.Duration(way.hold), futago.Duration(way.interval) })
			if way.forward {
				f.run("router", "nft", fmt.Sprintf("add rule ip nat in iifname eth0 udp dport %d dnat to %s", futago.DefaultAwakePort, inside))
			}
			f.start("inner")
			defer f.kill("inner")
			f.serves("inner", "N")
			if from := f.agents()["inner"].Address; from != router.Addr() {
				t.Errorf("its connection comes from %s", from)
			}
			for range 2 {
				f.ran("inner", "N")
			}
		})
	}
	if err := f.audit(); err != nil {
		t.Error(err)
	}
}

// run runs a command of the system on a host.
func (f *fleet) run(host, name string, args ...string) {
	f.t.Helper()
	_, err := f.Lab.Host(host).Run(f.t.Context(), lab.Proc{Path: name, Args: args})
	f.must(err)
}
