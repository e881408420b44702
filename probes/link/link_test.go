package link_test

import (
	"context"
	"net/netip"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/link"
	"github.com/futago/futago/probes/probetest"
)

func TestMain(m *testing.M) { lab.Main(m, goleak.Find) }

// ip runs commands of ip(8) on the host, one a line.
func ip(t *testing.T, h *lab.Host, commands string) {
	t.Helper()
	for c := range strings.Lines(commands) {
		args := strings.Fields(c)
		if len(args) == 0 {
			continue
		}
		if out, err := h.Run(t.Context(), lab.Proc{Path: "ip", Args: args}); err != nil {
			t.Fatalf("ip %s: %v\n%s", strings.TrimSpace(c), err, out)
		}
	}
}

func TestLook(t *testing.T) {
	h := lab.New(t, lab.Config{Hosts: []string{"a"}}).Host("a")
	ip(t, h, `
		link add wire0 type veth peer name wire1
		address add 10.88.0.1/24 dev wire0
		link set wire0 up
		link set wire1 up`)
	addrs := func(all ...string) (p link.Probe) {
		for _, a := range all {
			p.Addresses = append(p.Addresses, netip.MustParseAddr(a))
		}
		return p
	}
	// The steps follow each other.
	for _, tc := range []struct {
		name, do string
		probe    link.Probe
		says     []string
	}{
		{name: "own addresses", probe: addrs("10.77.0.10", "fd77::a", "10.88.0.1", "127.0.0.1")},
		{name: "floating addresses that are elsewhere", probe: addrs("10.77.0.200", "fd77::200", "10.88.0.200")},
		{name: "by name", probe: link.Probe{Interfaces: []string{"eth0", "lo"}}},
		{name: "nothing to check"},
		{name: "no such interface", probe: link.Probe{Interfaces: []string{"eth0", "eth7"}}, says: []string{"there is no interface eth7"}},
		{name: "no such network", probe: addrs("10.77.0.10", "192.0.2.1"), says: []string{"no interface has an address in the network of 192.0.2.1"}},
		{
			name: "cable pulled", do: "link set wire1 down", probe: addrs("10.77.0.10", "10.88.0.1"),
			says: []string{"interface wire0 has no carrier", "cable"},
		},
		{name: "the other interface is none of our business", probe: addrs("10.77.0.10")},
		{
			name: "waiting for the log-in to the switch", do: "link set wire1 up\nlink set wire0 mode dormant\nlink set wire0 state dormant", probe: addrs("10.88.0.200"),
			says: []string{"interface wire0 has a carrier but is dormant", "802.1X"},
		},
		{name: "logged in", do: "link set wire0 mode default\nlink set wire0 state up", probe: addrs("10.88.0.200")},
		{
			name: "switched off", do: "link set eth0 down", probe: addrs("10.88.0.1", "10.77.0.200"),
			says: []string{"interface eth0 is administratively down", "ip link set eth0 up"},
		},
		{name: "address lost", do: "link set eth0 up\naddress flush dev eth0", probe: addrs("10.77.0.10"), says: []string{"network of 10.77.0.10", "lost its address"}},
	} {
		ip(t, h, tc.do)
		err := h.Do(func() error { return tc.probe.Look(t.Context()) })
		switch {
		case tc.says != nil:
			t.Run(tc.name, func(t *testing.T) { probetest.Expect(t, err, futago.CodeUnavailable, tc.says...) })
		case err != nil:
			t.Errorf("%s: %v", tc.name, err)
		}
	}
}

func TestWatch(t *testing.T) {
	h := lab.New(t, lab.Config{Hosts: []string{"a"}}).Host("a")
	ip(t, h, `
		link add wire0 type veth peer name wire1
		address add 10.88.0.1/24 dev wire0
		link set wire0 up
		link set wire1 up`)
	ctx, cancel := context.WithCancel(t.Context())
	results := make(chan error, 100)
	ended := make(chan error, 1)
	p := link.Probe{Addresses: []netip.Addr{netip.MustParseAddr("10.88.0.1")}}
	go func() {
		ended <- h.Do(func() error { return p.Watch(ctx, func(err error) { results <- err }) })
	}()
	for _, step := range []struct {
		do   string
		says string // "" when all is well
	}{
		{"", ""}, // how it is to begin with
		{"link set wire1 down", "interface wire0 has no carrier"},
		{"link set wire1 up", ""},
		{"address add 10.88.1.1/24 dev wire0\naddress del 10.88.0.1/24 dev wire0", "no interface has an address in the network of 10.88.0.1"},
		{"address add 10.88.0.1/24 dev wire0", ""},
		{"link del wire0", "no interface has an address in the network of 10.88.0.1"},
	} {
		ip(t, h, step.do)
		for deadline := time.After(10 * time.Second); ; { // one change may come in several parts
			var err error
			select {
			case err = <-results:
			case <-deadline:
				t.Fatalf("after %q: no word of %q", step.do, step.says)
			}
			if err == nil && step.says == "" || err != nil && step.says != "" && strings.Contains(err.Error(), step.says) {
				break
			}
			t.Logf("after %q: %v", step.do, err)
		}
	}
	cancel()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	if len(results) > 0 {
		t.Errorf("and then: %v", <-results)
	}
}

func BenchmarkLook(b *testing.B) {
	h := lab.New(b, lab.Config{Hosts: []string{"a"}}).Host("a")
	err := h.Do(func() error {
		p := link.Probe{Addresses: []netip.Addr{h.Addr(), h.Addr6()}}
		for b.Loop() {
			if err := p.Look(b.Context()); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		b.Fatal(err)
	}
}
