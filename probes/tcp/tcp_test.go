package tcp_test

import (
	"context"
	"errors"
	"net/netip"
	"os"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/probes/probetest"
	"github.com/futago/futago/probes/tcp"
)

func TestMain(m *testing.M) { lab.Main(m, goleak.Find) }

// look makes a look on host a that may take so long.
func look(t *testing.T, l *lab.Lab, timeout time.Duration, p tcp.Probe) error {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	return l.Host("a").Do(func() error { return p.Look(ctx) })
}

func TestLook(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a", "b"}})
	b := l.Host("b")
	for _, network := range []string{"tcp4", "tcp6"} {
		t.Run(network, func(t *testing.T) {
			addr := netip.AddrPortFrom(b.Addr(), 22)
			if network == "tcp6" {
				addr = netip.AddrPortFrom(b.Addr6(), 22)
			}
			ln, err := b.Listen(t.Context(), network, addr.String())
			if err != nil {
				t.Fatal(err)
			}
			defer ln.Close()
			if err := look(t, l, time.Minute, tcp.Probe{Address: addr}); err != nil {
				t.Error(err)
			}

			if err := ln.Close(); err != nil {
				t.Fatal(err)
			}
			probetest.Expect(t, look(t, l, time.Minute, tcp.Probe{Address: addr}), futago.CodeUnavailable, addr.String()+" refuses connections", "start the service")
			if err := look(t, l, time.Minute, tcp.Probe{Address: addr, Host: true}); err != nil {
				t.Error("a refusal shows that the host is there:", err)
			}

			if err := l.Cut("a", "b"); err != nil {
				t.Fatal(err)
			}
			defer func() {
				if err := l.HealAll(); err != nil {
					t.Error(err)
				}
			}()
			for _, host := range []bool{false, true} {
				probetest.Expect(t, look(t, l, 50*time.Millisecond, tcp.Probe{Address: addr, Host: host}), futago.CodeUnavailable, addr.String()+" did not answer within ", "firewalls")
			}
		})
	}
}

func TestLook_NoRoute(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a"}})
	err := look(t, l, time.Minute, tcp.Probe{Address: netip.MustParseAddrPort("192.0.2.1:22"), Host: true})
	probetest.Expect(t, err, futago.CodeUnavailable, "192.0.2.1:22 cannot be reached: ", "network is unreachable", "routes")
	if strings.Count(err.Error(), "192.0.2.1") != 1 || !errors.Is(err, unix.ENETUNREACH) {
		t.Error(err)
	}
}

func TestLook_NoAddress(t *testing.T) {
	probetest.Expect(t, tcp.Probe{}.Look(t.Context()), futago.CodeInvalid)
}

func BenchmarkLook(b *testing.B) {
	l := lab.New(b, lab.Config{Hosts: []string{"a"}})
	a := l.Host("a")
	addr := netip.MustParseAddrPort("127.0.0.1:9")
	err := a.Do(func() error { // nobody listens: a refusal leaves no connection behind
		p := tcp.Probe{Address: addr, Host: true}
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

// With one local port to choose from, the kernel connects a socket to itself.
func TestLook_OwnPortIsNoService(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a"}})
	err := l.Host("a").Do(func() error {
		return os.WriteFile("/proc/sys/net/ipv4/ip_local_port_range", []byte("40000 40000"), 0)
	})
	if err != nil {
		t.Fatal(err)
	}
	err = look(t, l, time.Minute, tcp.Probe{Address: netip.MustParseAddrPort("127.0.0.1:40000")})
	probetest.Expect(t, err, futago.CodeUnavailable, "refuses connections")
}
