package integration_test

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/futago"
)

// A client that only waits for a service at a floating address hears when another host
// has it. Its own TCP would never tell. Before and after, the managers' own group is on the host
// that answers for the addresses.
func TestFloating_WaitingClient_HearsOfTheSwitch(t *testing.T) {
	t.Parallel()
	s := newSite(t, rig.Options{Floating: floating})
	const port = 9
	var accepting sync.WaitGroup
	defer accepting.Wait()
	for _, host := range []string{"a", "b"} {
		l, err := s.Lab.Host(host).Listen(t.Context(), "tcp", ":9")
		s.must(err)
		defer l.Close()
		accepting.Go(func() {
			for {
				c, err := l.Accept()
				if err != nil {
					return
				}
				defer c.Close()
			}
		})
	}
	s.lead("a")
	var waiting []net.Conn
	for _, p := range floating {
		s.Await(30*time.Second, "connection", func() error {
			c, err := s.Lab.Host("d1").DialContext(t.Context(), "tcp", netip.AddrPortFrom(p.Addr(), port).String())
			if err == nil {
				waiting = append(waiting, c)
			}
			return err
		})
	}
	w := watchAddresses(s.Rig)
	s.managersOn(w, "a")
	if out := s.run("a", "groups", "move", futago.ManagersGroup, "--wait", "--dir", s.Path("a")); !strings.Contains(out, "runs on host b") {
		t.Errorf("the move says %q", out)
	}
	s.managersOn(w, "b")
	s.must(w.end())
	for _, c := range waiting {
		s.must(c.SetReadDeadline(time.Now().Add(30 * time.Second)))
		if _, err := c.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) {
			t.Errorf("who waits at %s hears %v", c.RemoteAddr(), err)
		}
		s.must(c.Close())
	}
}

// managersOn waits until both managers' lists of groups, and whoever asks in the network, say
// that a host has the floating addresses.
func (s *site) managersOn(w *watch, host string) {
	s.t.Helper()
	s.Await(20*time.Second, "the managers' group is on "+host, func() error {
		for _, ask := range []string{"a", "b"} {
			c := s.Client(ask)
			defer c.Close()
			list, err := c.Groups(s.t.Context())
			if err != nil {
				return err
			}
			g := &list[0]
			if !g.BuiltIn || g.Whole() != futago.GroupRunning || string(g.State.Host) != host || len(g.Resources) != len(floating) || g.Problem != "" {
				return fmt.Errorf("%s says that %s is %s on %q: %s", ask, g.Name, g.Whole(), g.State.Host, g.Problem)
			}
		}
		return w.holds(host)
	})
}
