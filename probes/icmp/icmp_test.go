package icmp_test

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
	"github.com/futago/futago/probes/icmp"
	"github.com/futago/futago/probes/probetest"
)

func TestMain(m *testing.M) { lab.Main(m, goleak.Find) }

// look makes a look on host a that may take so long.
func look(t *testing.T, l *lab.Lab, timeout time.Duration, addr netip.Addr) error {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	return l.Host("a").Do(func() error { return icmp.Probe{Address: addr}.Look(ctx) })
}

// awake returns a lab whose hosts answer: a new one has its IPv6 address some
// milliseconds late, and an echo request is sent only once.
func awake(t *testing.T, hosts ...string) *lab.Lab {
	t.Helper()
	l := lab.New(t, lab.Config{Hosts: hosts})
	for _, h := range hosts {
		for _, addr := range []netip.Addr{l.Host(h).Addr(), l.Host(h).Addr6()} {
			for try := 1; ; try++ {
				err := look(t, l, 100*time.Millisecond, addr)
				if err == nil {
					break
				}
				if try == 100 {
					t.Fatal(err)
				}
			}
		}
	}
	return l
}

// dropRawSockets takes the right to raw sockets from the calling thread.
func dropRawSockets() error {
	head := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	var data [2]unix.CapUserData
	if err := unix.Capget(&head, &data[0]); err != nil {
		return err
	}
	data[0].Effective &^= 1 << unix.CAP_NET_RAW
	return unix.Capset(&head, &data[0])
}

func TestLook_Rights(t *testing.T) {
	l := awake(t, "a", "b")
	b := l.Host("b")
	for _, tc := range []struct {
		name   string
		groups string // net.ipv4.ping_group_range
		raw    bool
		code   futago.Code
	}{
		{name: "raw sockets", groups: "1 0", raw: true},
		{name: "ICMP sockets", groups: "0 0"},
		{name: "either", groups: "0 0", raw: true},
		{name: "neither", groups: "1 0", code: futago.CodeForbidden},
	} {
		t.Run(tc.name, func(t *testing.T) {
			for _, addr := range []netip.Addr{b.Addr(), b.Addr6(), netip.AddrFrom16(b.Addr().As16())} {
				// The thread of Do ends with it, so it may lose its rights.
				err := l.Host("a").Do(func() error {
					if err := os.WriteFile("/proc/sys/net/ipv4/ping_group_range", []byte(tc.groups), 0); err != nil {
						return err
					}
					if !tc.raw {
						if err := dropRawSockets(); err != nil {
							return err
						}
					}
					return icmp.Probe{Address: addr}.Look(t.Context())
				})
				if tc.code == "" {
					if err != nil {
						t.Errorf("%s: %v", addr, err)
					}
					continue
				}
				probetest.Expect(t, err, tc.code, addr.Unmap().String(), "operation not permitted", "CAP_NET_RAW", "ping_group_range")
			}
		})
	}
}

func TestLook_SilentHost(t *testing.T) {
	l := awake(t, "a", "b")
	b := l.Host("b")
	if err := l.Cut("a", "b"); err != nil {
		t.Fatal(err)
	}
	for _, addr := range []netip.Addr{b.Addr(), b.Addr6()} {
		probetest.Expect(t, look(t, l, 50*time.Millisecond, addr), futago.CodeUnavailable, addr.String()+" did not answer within ", "firewalls")
	}
	if err := l.HealAll(); err != nil {
		t.Fatal(err)
	}
	if err := look(t, l, time.Minute, b.Addr()); err != nil {
		t.Error(err)
	}
}

// A raw socket hears the reply to a look that has given up already. The host is
// still too slow then.
func TestLook_LateReply_IsNotTakenForAnother(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a", "b"}, Fabric: lab.Switch})
	if err := l.Delay("b", "a", 400*time.Millisecond, 0); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		probetest.Expect(t, look(t, l, 250*time.Millisecond, l.Addr("b")), futago.CodeUnavailable, "did not answer within ")
	}
	if err := look(t, l, time.Minute, l.Addr("b")); err != nil {
		t.Error(err)
	}
}

func TestLook_NoWay(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a"}})
	a := l.Host("a")
	for addr, kind := range map[string]string{"192.0.2.1": "prohibit", "192.0.2.2": "unreachable", "2001:db8::1": "prohibit"} {
		if out, err := a.Run(t.Context(), lab.Proc{Path: "ip", Args: []string{"route", "add", kind, addr}}); err != nil {
			t.Fatal(err, out)
		}
	}
	for addr, cause := range map[string]unix.Errno{
		"192.0.2.1":   unix.EACCES,
		"192.0.2.2":   unix.EHOSTUNREACH,
		"192.0.2.3":   unix.ENETUNREACH,
		"2001:db8::1": unix.EACCES,
	} {
		err := look(t, l, time.Minute, netip.MustParseAddr(addr))
		probetest.Expect(t, err, futago.CodeUnavailable, addr+" cannot be reached: ", "routes")
		if !errors.Is(err, cause) || strings.Count(err.Error(), addr) != 1 {
			t.Errorf("%s: %v", addr, err)
		}
	}
}

func TestLook_NoAddress(t *testing.T) {
	probetest.Expect(t, icmp.Probe{}.Look(t.Context()), futago.CodeInvalid)
}

func BenchmarkLook(b *testing.B) {
	l := lab.New(b, lab.Config{Hosts: []string{"a", "b"}})
	err := l.Host("a").Do(func() error {
		p := icmp.Probe{Address: l.Addr("b")}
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
