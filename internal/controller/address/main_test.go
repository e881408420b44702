package address

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/vishvananda/netlink"
	"go.uber.org/goleak"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/test/tier"
)

// lease is how long a test's holder has the right to the addresses at a time.
const lease = 300 * time.Millisecond

var (
	floating4 = netip.MustParsePrefix("10.77.0.100/24")
	floating6 = netip.MustParsePrefix("fd77::100/64")
	floating  = []netip.Prefix{floating4, floating6}
)

// holderVar makes the test binary a process that takes the floating addresses and
// holds them as long as it lives.
const holderVar = "FUTAGO_ADDRESS_HOLDER"

func TestMain(m *testing.M) {
	if os.Getenv(holderVar) != "" {
		if err := hold(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	lab.Main(m, goleak.Find)
}

func hold() error {
	h, err := Open(context.Background(), Options{Addresses: floating})
	if err != nil {
		return err
	}
	for { // a machine that is busy enough takes longer than a lease
		err := h.Take(context.Background(), func() controllerlink.Instant { return controllerlink.Now().After(lease) })
		if err == nil {
			break
		}
		if !errors.Is(err, ErrLate) {
			return err
		}
	}
	fmt.Fprintln(os.Stdout, "taken")
	for last := controllerlink.Now(); ; time.Sleep(10 * time.Millisecond) {
		now := controllerlink.Now()
		if now.Sub(last) > time.Second {
			select {} // it was frozen, and somebody else leads by now
		}
		h.Hold(now.After(lease))
		last = now
	}
}

// startHolder starts a process on a host that has taken the addresses.
func startHolder(t *testing.T, h *lab.Host) *lab.Process {
	t.Helper()
	p, err := h.Start(t.Context(), lab.Proc{Name: "holder", Path: "/proc/self/exe", Env: []string{holderVar + "=1"}})
	if err != nil {
		t.Fatal(err)
	}
	until(t, "the addresses are taken", func() bool {
		if !p.Running() {
			t.Fatalf("the holder has ended: %s", p.Log())
		}
		return strings.Contains(p.Log(), "taken")
	})
	return p
}

// site is two hosts that may have the floating addresses, and a client.
type site struct {
	*lab.Lab
	t testing.TB
}

func newSite(t testing.TB) site {
	t.Helper()
	return site{lab.New(t, lab.Config{Hosts: []string{"a", "b", "c"}}), t}
}

// open makes a holder on a host, in this process.
func (s site) open(host string, o Options) (*holderOn, error) {
	if o.Addresses == nil {
		o.Addresses = floating
	}
	h := &holderOn{host: s.Host(host)}
	err := h.host.Do(func() (err error) {
		h.Holder, err = Open(s.t.Context(), o)
		return err
	})
	if err != nil {
		return nil, err
	}
	s.t.Cleanup(func() {
		if err := h.Close(); err != nil {
			s.t.Errorf("close the holder on %s: %v", host, err)
		}
	})
	return h, nil
}

func (s site) mustOpen(host string, o Options) *holderOn {
	s.t.Helper()
	h, err := s.open(host, o)
	if err != nil {
		s.t.Fatal(err)
	}
	return h
}

// holderOn is a holder whose sockets belong to a host of the lab.
type holderOn struct {
	*Holder
	host *lab.Host
}

func (h *holderOn) take(ctx context.Context, d time.Duration) error {
	return h.host.Do(func() error {
		return h.Take(ctx, func() controllerlink.Instant { return controllerlink.Now().After(d) })
	})
}

func (h *holderOn) mustTake(t testing.TB, d time.Duration) {
	t.Helper()
	if err := h.take(t.Context(), d); err != nil {
		t.Fatal(err)
	}
}

// kernel runs fn with the addresses and interfaces of a host.
func (s site) kernel(host string, fn func(nl *netlink.Handle, eth0 netlink.Link) error) {
	s.t.Helper()
	err := s.Host(host).Do(func() error {
		nl, err := netlink.NewHandle(syscall.NETLINK_ROUTE)
		if err != nil {
			return err
		}
		defer nl.Close()
		l, err := nl.LinkByName("eth0")
		if err != nil {
			return err
		}
		return fn(nl, l)
	})
	if err != nil {
		s.t.Fatal(err)
	}
}

// has reports whether a host has an address on an interface.
func (s site) has(host string, a netip.Addr) (has bool) {
	s.t.Helper()
	s.kernel(host, func(nl *netlink.Handle, _ netlink.Link) error {
		h, err := survey(nl)
		has = h.find(a) != nil
		return err
	})
	return has
}

// configure gives an address to a host for good, as its administrator would.
func (s site) configure(host string, p netip.Prefix) {
	s.t.Helper()
	s.kernel(host, func(nl *netlink.Handle, eth0 netlink.Link) error {
		return nl.AddrAdd(eth0, &netlink.Addr{IPNet: &net.IPNet{IP: p.Addr().AsSlice(), Mask: net.CIDRMask(p.Bits(), p.Addr().BitLen())}, Flags: syscall.IFA_F_NODAD})
	})
}

// unconfigure takes an address from a host by hand.
func (s site) unconfigure(host string, p netip.Prefix) {
	s.t.Helper()
	s.kernel(host, func(nl *netlink.Handle, _ netlink.Link) error {
		h, err := survey(nl)
		if err != nil {
			return err
		}
		return nl.AddrDel(nil, h.find(p.Addr()))
	})
}

// wire speaks about an address from a host.
func (s site) wire(host string, a netip.Addr) (w *wire) {
	s.t.Helper()
	s.kernel(host, func(nl *netlink.Handle, eth0 netlink.Link) error {
		h, err := survey(nl)
		if err != nil {
			return err
		}
		l, _ := h.link(eth0.Attrs().Index)
		w, err = openWire(l, a)
		return err
	})
	return w
}

func (s site) mac(host string) (mac string) {
	s.t.Helper()
	s.kernel(host, func(_ *netlink.Handle, eth0 netlink.Link) error {
		mac = eth0.Attrs().HardwareAddr.String()
		return nil
	})
	return mac
}

// serve answers each byte on a port of a host with the host's name, of one letter,
// and the byte, on all its addresses.
func (s site) serve(host string) {
	s.t.Helper()
	l, err := s.Host(host).Listen(s.t.Context(), "tcp", ":7")
	if err != nil {
		s.t.Fatal(err)
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			wg.Go(func() {
				defer c.Close()
				context.AfterFunc(s.t.Context(), func() { c.Close() })
				var b [1]byte
				for {
					if _, err := c.Read(b[:]); err != nil {
						return
					}
					if _, err := c.Write([]byte{host[0], b[0]}); err != nil {
						return
					}
				}
			})
		}
	})
	s.t.Cleanup(func() {
		l.Close()
		wg.Wait()
	})
}

// dial connects to the server of whoever has an address.
func (s site) dial(from string, a netip.Addr, d time.Duration) (*conn, error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), d)
	defer cancel()
	c, err := s.Host(from).DialContext(ctx, "tcp", netip.AddrPortFrom(a, 7).String())
	if err != nil {
		return nil, err
	}
	s.t.Cleanup(func() { c.Close() })
	return &conn{Conn: c}, nil
}

type conn struct {
	net.Conn
	question byte
	answer   []byte // as far as it has come
}

// who asks for the name of the host at the other end. An answer to an earlier
// question does not count.
func (c *conn) who(d time.Duration) (string, error) {
	if err := c.SetDeadline(time.Now().Add(d)); err != nil {
		return "", err
	}
	c.question++
	if _, err := c.Write([]byte{c.question}); err != nil {
		return "", err
	}
	for {
		var b [1]byte
		if _, err := c.Read(b[:]); err != nil {
			return "", err
		}
		c.answer = append(c.answer, b[0])
		if len(c.answer) < 2 {
			continue
		}
		name, question := string(c.answer[:1]), c.answer[1]
		c.answer = nil
		if question == c.question {
			return name, nil
		}
	}
}

// serves waits until a host answers at an address.
func (s site) serves(host string, a netip.Addr) {
	s.t.Helper()
	until(s.t, fmt.Sprintf("%s answers at %s", host, a), func() bool {
		c, err := s.dial("c", a, time.Second)
		if err != nil {
			return false
		}
		name, err := c.who(time.Second)
		return err == nil && name == host
	})
}

func until(t testing.TB, what string, ok func() bool) {
	t.Helper()
	deadline := time.Now().Add(30 * time.Second)
	for !ok() {
		if time.Now().After(deadline) {
			tier.Missedf(t, "never: %s", what)
		}
		time.Sleep(2 * time.Millisecond)
	}
}

// require is until for an invariant: the test is not rerun after a timeout.
func require(t testing.TB, what string, ok func() bool) {
	t.Helper()
	tier.Strict(t, func() { t.Helper(); until(t, what, ok) })
}

// wantErrors checks that err is of the code and says all parts.
func wantError(t *testing.T, err error, code futago.Code, parts ...string) {
	t.Helper()
	if futago.CodeOf(err) != code {
		t.Errorf("want an error with code %s, got: %v", code, err)
	}
	for _, p := range parts {
		if err != nil && !strings.Contains(err.Error(), p) {
			t.Errorf("want %q in: %v", p, err)
		}
	}
}
