package tickle

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/controller/address"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/test/tier"
)

func TestMain(m *testing.M) { lab.Main(m, goleak.Find) }

var (
	floating4 = netip.MustParsePrefix("10.77.0.100/24")
	floating6 = netip.MustParsePrefix("fd77::100/64")
	floating  = []netip.Addr{floating4.Addr(), floating6.Addr()}
)

// port is where the hosts serve.
const port = 7

// site is two hosts that may have the floating addresses, and clients on a third.
type site struct {
	*lab.Lab
	t    testing.TB
	a, b *server
}

func newSite(t testing.TB) *site {
	t.Helper()
	s := &site{Lab: lab.New(t, lab.Config{Hosts: []string{"a", "b", "c"}}), t: t}
	s.a, s.b = s.serve("a"), s.serve("b")
	s.a.o.Ask, s.b.o.Ask = s.b.answer, s.a.answer
	return s
}

// server is a host that may have the addresses, and answers there.
type server struct {
	*Tickler
	t        testing.TB
	host     *lab.Host
	holder   *address.Holder
	listener net.Listener
	holds    atomic.Bool
	deaf     atomic.Bool  // to what the other host asks
	marked   atomic.Int64 // how many clients the other host knows
}

// serve repeats what comes in. Nothing is answered to what begins with "?".
func (s *site) serve(host string) *server {
	s.t.Helper()
	v := &server{t: s.t, host: s.Host(host)}
	v.must(func() (err error) {
		v.holder, err = address.Open(s.t.Context(), address.Options{Addresses: []netip.Prefix{floating4, floating6}})
		return err
	})
	v.Tickler = New(Options{Addresses: floating, Port: port, Holds: v.holds.Load, Logger: slog.New(slog.DiscardHandler)})
	l, err := v.host.Listen(s.t.Context(), "tcp", ":7")
	if err != nil {
		s.t.Fatal(err)
	}
	v.listener = l
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			wg.Go(func() {
				defer c.Close()
				defer context.AfterFunc(s.t.Context(), func() { c.Close() })()
				b := make([]byte, 64)
				for {
					n, err := c.Read(b)
					if err != nil {
						return
					}
					if b[0] != '?' {
						_, _ = c.Write(b[:n])
					}
				}
			})
		}
	})
	s.t.Cleanup(func() {
		l.Close()
		wg.Wait()
		if err := v.holder.Close(); err != nil {
			s.t.Error(err)
		}
	})
	return v
}

// must runs fn on the host.
func (v *server) must(fn func() error) {
	v.t.Helper()
	if err := v.host.Do(fn); err != nil {
		v.t.Fatal(err)
	}
}

// run runs the Tickler until the end of the test.
func (v *server) run() {
	var wg sync.WaitGroup
	wg.Go(func() { _ = v.host.Do(func() error { v.Run(v.t.Context()); return nil }) })
	v.t.Cleanup(wg.Wait)
	await(v.t, "the kernel notes connection requests", func() bool { return v.notes() })
}

func (v *server) notes() bool {
	return v.host.Do(func() error { _, err := v.requests.list(); return err }) == nil
}

var errDeaf = errors.New("there is no answer")

// answer answers the other host.
func (v *server) answer(_ context.Context, m Mark) (a Answer, err error) {
	if v.deaf.Load() {
		return a, errDeaf
	}
	v.marked.Store(int64(m.Known))
	err = v.host.Do(func() error { a = v.Answer(m); return nil })
	return a, err
}

// isKnown waits until the other host knows n clients.
func (v *server) isKnown(n int) {
	v.t.Helper()
	await(v.t, "the other host knows the clients", func() bool { return v.marked.Load() == int64(n) })
}

// take takes the addresses for a minute.
func (v *server) take() {
	v.t.Helper()
	v.must(func() error {
		return v.holder.Take(v.t.Context(), func() controllerlink.Instant { return controllerlink.Now().After(time.Minute) })
	})
	v.holds.Store(true)
}

// lose makes the host silent.
func (v *server) lose() {
	v.t.Helper()
	v.holds.Store(false)
	v.must(v.holder.Release)
}

// dial connects from c.
func (s *site) dial(a netip.Addr) (*client, error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	c, err := s.Host("c").DialContext(ctx, "tcp", netip.AddrPortFrom(a, port).String())
	if err != nil {
		return nil, err
	}
	s.t.Cleanup(func() { c.Close() })
	// Else it would find out by itself some time.
	return &client{c, s.t}, c.(*net.TCPConn).SetKeepAlive(false)
}

func (s *site) connect(a netip.Addr) *client {
	s.t.Helper()
	c, err := s.dial(a)
	if err != nil {
		s.t.Fatal(err)
	}
	return c
}

// caller connects while others do something else.
type caller struct {
	took time.Duration
	err  error
}

func (s *site) call(a netip.Addr) <-chan caller {
	done, start := make(chan caller, 1), time.Now()
	go func() { // ends within a minute
		_, err := s.dial(a)
		done <- caller{time.Since(start), err}
	}()
	return done
}

// asked are the connection requests that the host's kernel remembers.
func (v *server) asked() (list []conn) {
	v.t.Helper()
	v.must(func() (err error) { list, err = v.requests.list(); return err })
	return list
}

type client struct {
	net.Conn
	t testing.TB
}

// echoes checks that the connection works.
func (c *client) echoes() {
	c.t.Helper()
	b := []byte("hello")
	_, err := c.Write(b)
	if err == nil {
		err = c.SetReadDeadline(time.Now().Add(time.Minute))
	}
	if err == nil {
		_, err = io.ReadFull(c, b)
	}
	if err != nil || string(b) != "hello" {
		c.t.Errorf("a living connection says %q, %v", b, err)
	}
}

// isReset reports whether the client hears of the end of its connection within d, while it
// waits for something to read.
func (c *client) isReset(d time.Duration) bool {
	c.t.Helper()
	if err := c.SetReadDeadline(time.Now().Add(d)); err != nil {
		c.t.Fatal(err)
	}
	_, err := c.Read(make([]byte, 1))
	return errors.Is(err, syscall.ECONNRESET)
}

// areReset checks that all clients hear.
func areReset(clients []*client) {
	deadline := time.Now().Add(30 * time.Second)
	for _, c := range clients {
		c.t.Helper()
		if !c.isReset(time.Until(deadline)) {
			c.t.Errorf("the client of %s hears nothing", c.RemoteAddr())
		}
	}
}

func await(t testing.TB, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); !ok(); time.Sleep(2 * time.Millisecond) {
		if time.Now().After(deadline) {
			tier.Missedf(t, "never: %s", what)
		}
	}
}
