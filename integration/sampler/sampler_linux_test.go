package sampler_test

import (
	"context"
	"io"
	"net"
	"net/netip"
	"slices"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/sampler"
	"github.com/futago/futago/internal/test/tier"
)

func TestMain(m *testing.M) { lab.Main(m, goleak.Find) }

var (
	floating4 = netip.MustParsePrefix("10.77.0.100/24")
	floating6 = netip.MustParsePrefix("fd77::100/64")
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// until polls a condition for at most ten seconds.
func until(t *testing.T, what string, cond func() bool) {
	t.Helper()
	for deadline := time.Now().Add(10 * time.Second); !cond(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			tier.Missedf(t, "not within ten seconds: %s", what)
		}
	}
}

// more waits until so many more answers have come from a host.
func more(t *testing.T, s *sampler.Sampler, holder string, n int) {
	t.Helper()
	count := func() (c int) {
		for _, a := range s.Report().Answers {
			if a.Holder == holder {
				c++
			}
		}
		return c
	}
	goal := count() + n
	until(t, "answers of "+holder, func() bool { return count() >= goal })
}

func stop(t *testing.T, s *sampler.Sampler) *sampler.Report {
	t.Helper()
	r, err := s.Stop()
	must(t, err)
	return r
}

// An address that moves is seen on both hosts and never on two at once; one
// that two hosts have for a moment is found.
func TestNeighbours(t *testing.T) {
	for name, test := range map[string]struct {
		fabric lab.Fabric
		prefix netip.Prefix
	}{"bridge, IPv4": {lab.Bridge, floating4}, "bridge, IPv6": {lab.Bridge, floating6}, "switch, IPv4": {lab.Switch, floating4}, "switch, IPv6": {lab.Switch, floating6}} {
		t.Run(name, func(t *testing.T) {
			l := lab.New(t, lab.Config{Fabric: test.fabric, Hosts: []string{"a", "b", "d1"}})
			a, b := l.Host("a").Interface("eth0"), l.Host("b").Interface("eth0")
			ask := func() *sampler.Sampler {
				s, err := sampler.Neighbours(t.Context(), sampler.Config{Lab: l, Client: "d1", Address: test.prefix.Addr()})
				must(t, err)
				return s
			}
			s := ask()
			must(t, a.AddAddr(test.prefix))
			more(t, s, "a", 20)
			must(t, a.DelAddr(test.prefix))
			moved := time.Now()
			must(t, b.AddAddr(test.prefix))
			more(t, s, "b", 20)
			if last, ok := s.Last(); !ok || last.Holder != "b" {
				t.Errorf("the last answer is %+v", last)
			}
			r := stop(t, s)
			if o := r.Overlaps(); o != nil {
				t.Errorf("the address moved, and there are overlaps %v: %s", o, r)
			}
			if at, ok := r.First(moved, "a"); !ok || at.Before(moved) {
				t.Errorf("b's first answer is at %s, %v; the address moved at %s", at, ok, moved)
			}

			s = ask()
			more(t, s, "b", 10)
			must(t, a.AddAddr(test.prefix))
			more(t, s, "a", 10)
			must(t, b.DelAddr(test.prefix))
			more(t, s, "a", 10)
			r = stop(t, s)
			found := r.Overlaps()
			if len(found) == 0 {
				t.Fatalf("two hosts had the address and nobody noticed (resolution %s): %s", r.Resolution(), r)
			}
			who := found[0].Holders[:]
			if slices.Sort(who); !slices.Equal(who, []string{"a", "b"}) {
				t.Errorf("the overlap is between %v", who)
			}
		})
	}
}

// Datagrams go where the client's kernel believes the address to be.
func TestDatagrams(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a", "b", "d1"}})
	a, b := l.Host("a").Interface("eth0"), l.Host("b").Interface("eth0")
	for _, h := range []string{"a", "b"} {
		end, err := sampler.Respond(t.Context(), l.Host(h), 9)
		must(t, err)
		defer end()
	}
	must(t, a.AddAddr(floating4))
	s, err := sampler.Datagrams(t.Context(), sampler.Config{Lab: l, Client: "d1", Address: floating4.Addr()}, 9)
	must(t, err)
	more(t, s, "a", 10)
	must(t, b.AddAddr(floating4)) // a word from nobody: clients go on to a
	more(t, s, "a", 10)
	r := stop(t, s)
	if _, ok := r.First(time.Time{}, "a"); ok {
		t.Errorf("b was asked: %s", r)
	}
}

func TestAsk(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a", "d1"}})
	ln, err := l.Host("a").Listen(t.Context(), "tcp", ":80")
	must(t, err)
	go func() {
		for {
			c, err := ln.Accept()
			if err != nil {
				return
			}
			_, _ = io.WriteString(c, "a")
			c.Close()
		}
	}()
	defer ln.Close()
	must(t, l.Host("a").Interface("eth0").AddAddr(floating4))
	s, err := sampler.Ask(t.Context(), sampler.Config{Lab: l, Client: "d1", Address: floating4.Addr(), Every: 10 * time.Millisecond},
		func(ctx context.Context) (string, error) {
			c, err := l.Host("d1").DialContext(ctx, "tcp", net.JoinHostPort(floating4.Addr().String(), "80"))
			if err != nil {
				return "", err
			}
			defer c.Close()
			name, err := io.ReadAll(c)
			return string(name), err
		})
	must(t, err)
	more(t, s, "a", 5)
	stop(t, s)
}

// The asking ends by itself.
func TestLimit(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a", "d1"}})
	s, err := sampler.Neighbours(t.Context(), sampler.Config{Lab: l, Client: "d1", Address: floating4.Addr(), Limit: 30 * time.Millisecond})
	must(t, err)
	last := -1
	until(t, "it asks no more", func() bool {
		n := len(s.Report().Asked)
		defer func() { last = n }()
		time.Sleep(20 * time.Millisecond)
		return n == last
	})
	if r := stop(t, s); len(r.Answers) > 0 {
		t.Errorf("somebody answers for an address that nobody has: %s", r)
	}
}
