package address

import (
	"net"
	"net/netip"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/vishvananda/netlink"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/test/tier"
)

func TestTake_ClientFollows(t *testing.T) {
	s := newSite(t)
	s.serve("a")
	s.serve("b")
	a, b := s.mustOpen("a", Options{}), s.mustOpen("b", Options{})
	for i := range 4 {
		to, from := a, b
		if i%2 == 1 {
			to, from = b, a
		}
		if err := from.Release(); err != nil {
			t.Fatal(err)
		}
		to.mustTake(t, time.Minute)
		for _, p := range floating {
			if i > 0 { // the client knows the address, and says nothing that would renew it
				until(t, "the client hears of the new host", func() bool { return s.neighbour("c", p.Addr()) == s.mac(to.host.Name()) })
			}
			s.serves(to.host.Name(), p.Addr())
		}
		if err := to.Check(); err != nil {
			t.Error(err)
		}
	}
}

// neighbour is the hardware address that a host knows for an address.
func (s site) neighbour(host string, a netip.Addr) (mac string) {
	s.t.Helper()
	s.kernel(host, func(nl *netlink.Handle, eth0 netlink.Link) error {
		all, err := nl.NeighList(eth0.Attrs().Index, 0)
		for _, n := range all {
			if n.IP.Equal(a.AsSlice()) {
				mac = n.HardwareAddr.String()
			}
		}
		return err
	})
	return mac
}

// An address that another host has is refused; the others are taken.
func TestTake_ForeignHolder(t *testing.T) {
	for i, foreign := range floating {
		t.Run(foreign.Addr().String(), func(t *testing.T) {
			s := newSite(t)
			s.configure("b", foreign)
			a := s.mustOpen("a", Options{ProbeTime: time.Second}) // b may be slow on a busy machine
			err := a.take(t.Context(), time.Minute)
			wantError(t, err, futago.CodeConflict, foreign.Addr().String(), s.mac("b"), "eth0")
			for j, st := range a.Status() {
				if st.Held != (i != j) || (st.Problem == "") != (i != j) {
					t.Errorf("status %+v", st)
				}
				if s.has("a", st.Address.Addr()) != (i != j) {
					t.Errorf("%s is in the wrong state", st.Address)
				}
			}
			if err := a.Check(); err == nil {
				t.Error("the check says that all is well")
			}
			s.unconfigure("b", foreign)
			a.mustTake(t, time.Minute)
			if err := a.Check(); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestTake_Silenced(t *testing.T) {
	s := newSite(t)
	a := s.mustOpen("a", Options{ProbeTime: 200 * time.Millisecond})
	done := make(chan error)
	go func() { done <- a.take(t.Context(), time.Minute) }()
	time.Sleep(50 * time.Millisecond) // or it has not begun, which is as good
	if err := a.Silence(); err != nil {
		t.Fatal(err)
	}
	if err := <-done; err == nil || a.gate.answers() || s.has("a", floating4.Addr()) {
		t.Errorf("the Take has gone on: %v", err)
	}
	if err := a.Check(); err != nil {
		t.Errorf("what this host wanted itself counts as a fault: %v", err)
	}
	if err := a.take(t.Context(), -time.Second); err == nil || s.has("a", floating4.Addr()) {
		t.Errorf("taken without the right to: %v", err)
	}
}

// A shut gate stops connections that exist, and nothing else; an open one lets
// them go on.
func TestSilence(t *testing.T) {
	s := newSite(t)
	s.serve("a")
	s.serve("b")
	a := s.mustOpen("a", Options{})
	s.mustOpen("b", Options{}) // the gate of a standby must not keep it from the leader
	a.mustTake(t, time.Minute)
	for _, p := range floating {
		own := s.Host("a").Addr()
		if p.Addr().Is6() {
			own = s.Host("a").Addr6()
		}
		s.serves("a", p.Addr())
		through, err := s.dial("b", p.Addr(), 10*time.Second)
		if err != nil {
			t.Fatalf("the standby does not reach %s: %v", p, err)
		}
		beside, err := s.dial("c", own, 10*time.Second)
		if err != nil {
			t.Fatal(err)
		}
		if err := a.Silence(); err != nil {
			t.Fatal(err)
		}
		if name, err := through.who(300 * time.Millisecond); err == nil {
			t.Errorf("%s answers at %s through a shut gate", name, p)
		}
		if _, err := beside.who(10 * time.Second); err != nil {
			t.Errorf("the host's own address %s: %v", own, err)
		}
		a.mustTake(t, time.Minute)
		if name, err := through.who(10 * time.Second); err != nil || name != "a" {
			t.Errorf("the connection to %s does not go on: %q, %v", p, name, err)
		}
	}
}

func TestRelease_Repeated(t *testing.T) {
	s := newSite(t)
	a := s.mustOpen("a", Options{})
	for range 2 {
		if err := a.Release(); err != nil {
			t.Error(err)
		}
	}
	a.mustTake(t, time.Minute)
	for range 2 {
		if err := a.Release(); err != nil {
			t.Error(err)
		}
	}
	for _, st := range a.Status() {
		if st.Held || st.Problem != "" || s.has("a", st.Address.Addr()) {
			t.Errorf("after a Release: %+v", st)
		}
	}
	a.Hold(controllerlink.Now().After(time.Minute))
	if a.gate.answers() {
		t.Error("Hold opens a gate that was shut")
	}
	a.mustTake(t, time.Second)
	if a.gate.until > controllerlink.Now().After(time.Second) {
		t.Error("a Hold from before the Take counts")
	}
}

// What a dead process left is silent as soon as the next one starts, and gone.
func TestOpen_LeftOvers(t *testing.T) {
	s := newSite(t)
	p := startHolder(t, s.Host("a"))
	if err := p.Kill9(); err != nil {
		t.Fatal(err)
	}
	a := s.mustOpen("a", Options{})
	for _, f := range floating {
		if s.has("a", f.Addr()) {
			t.Errorf("%s is still there", f)
		}
	}
	if a.gate.answers() {
		t.Error("the gate is open")
	}
	a.mustTake(t, time.Minute)
}

func TestOpen_Refuses(t *testing.T) {
	s := newSite(t)
	s.configure("b", floating4)
	err := s.Host("c").Do(func() error { return os.WriteFile("/proc/sys/net/ipv6/conf/eth0/disable_ipv6", []byte("1"), 0o600) })
	if err != nil {
		t.Fatal(err)
	}
	for name, x := range map[string]struct {
		host string
		o    Options
		code futago.Code
		say  []string
	}{
		"no interface of that name":    {"a", Options{Interface: "eth7"}, futago.CodeNotFound, []string{"eth7", "eth0"}},
		"no interface in the network":  {"a", Options{Addresses: []netip.Prefix{netip.MustParsePrefix("192.0.2.1/24")}}, futago.CodeNotFound, []string{"192.0.2.1/24", "floating.interface"}},
		"an interface without address": {"a", Options{Interface: "lo"}, futago.CodeInvalid, []string{"lo", "Ethernet"}},
		"IPv6 is off":                  {"c", Options{Interface: "eth0"}, futago.CodeInvalid, []string{"IPv6", "fd77::100", "disable_ipv6"}},
		"configured for good":          {"b", Options{}, futago.CodeConflict, []string{"10.77.0.100", "eth0", "network configuration"}},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := s.open(x.host, x.o)
			wantError(t, err, x.code, x.say...)
		})
	}
	if !s.has("b", floating4.Addr()) {
		t.Error("an address that was configured is gone")
	}
}

// An interface that has no address in the network gets the way there with the
// floating one.
func TestTake_OnlyAddress(t *testing.T) {
	s := newSite(t)
	s.serve("a")
	p := netip.MustParsePrefix("192.0.2.1/24")
	s.configure("c", netip.MustParsePrefix("192.0.2.9/24"))
	a := s.mustOpen("a", Options{Interface: "eth0", Addresses: []netip.Prefix{p}})
	a.mustTake(t, time.Minute)
	s.serves("a", p.Addr())
}

// The host may get another address of its own meanwhile.
func TestTake_OwnAddressGoes(t *testing.T) {
	s := newSite(t)
	a := s.mustOpen("a", Options{})
	a.mustTake(t, time.Minute)
	s.unconfigure("a", netip.PrefixFrom(s.Host("a").Addr(), 24))
	if !s.has("a", floating4.Addr()) {
		t.Error("the floating address went too")
	}
}

// Changes that others make are told, and Check finds them.
func TestChanged(t *testing.T) {
	s := newSite(t)
	var mu sync.Mutex
	told := map[netip.Prefix]futago.AddressStatus{}
	a := s.mustOpen("a", Options{Changed: func(st futago.AddressStatus) {
		mu.Lock()
		defer mu.Unlock()
		told[st.Address] = st
	}})
	hears := func(what string, p netip.Prefix, ok func(futago.AddressStatus) bool) {
		t.Helper()
		until(t, "told that "+p.String()+" "+what, func() bool {
			mu.Lock()
			defer mu.Unlock()
			return ok(told[p])
		})
	}
	a.mustTake(t, time.Minute)

	s.unconfigure("a", floating4)
	hears("is deleted", floating4, func(st futago.AddressStatus) bool {
		return !st.Held && strings.Contains(st.Problem, "was deleted from eth0")
	})
	wantError(t, a.Check(), futago.CodeConflict, "was deleted")
	a.mustTake(t, time.Minute)

	s.kernel("a", func(nl *netlink.Handle, eth0 netlink.Link) error { return nl.LinkSetDown(eth0) })
	for _, p := range floating { // the kernel keeps only the IPv4 one
		hears("has no link", p, func(st futago.AddressStatus) bool { return strings.Contains(st.Problem, "is down") })
	}
	wantError(t, a.take(t.Context(), time.Minute), futago.CodeUnavailable, "eth0", "is down", "cable")
	s.kernel("a", func(nl *netlink.Handle, eth0 netlink.Link) error {
		if err := nl.LinkSetName(eth0, "wan"); err != nil {
			return err
		}
		return nl.LinkSetUp(eth0)
	})
	hears("is on wan", floating4, func(st futago.AddressStatus) bool { return st.Held && st.Problem == "" && st.Interface == "wan" })
}

// An expired address does not come back by a renewal, whichever comes first, the
// word of its end or the next beat.
func TestBeat_Expired(t *testing.T) {
	s := newSite(t)
	a := s.mustOpen("a", Options{})
	a.mustTake(t, time.Hour)
	a.mu.Lock() // nobody looks meanwhile
	for _, p := range floating {
		s.unconfigure("a", p)
	}
	a.mu.Unlock()
	a.beat()
	for _, p := range floating {
		if s.has("a", p.Addr()) {
			t.Errorf("%s is back", p)
		}
	}
}

// The end of its own right is nothing that was done to a host: one that was frozen
// takes the address again, and must not lose the leadership for it meanwhile.
func TestChanged_Expired(t *testing.T) {
	s := newSite(t)
	var mu sync.Mutex
	var told []string
	a := s.mustOpen("a", Options{Changed: func(st futago.AddressStatus) {
		mu.Lock()
		defer mu.Unlock()
		if st.Problem != "" {
			told = append(told, st.Problem)
		}
	}})
	a.mustTake(t, lease)
	for _, p := range floating {
		require(t, "the address vanishes", func() bool { return !s.has("a", p.Addr()) })
	}
	until(t, "Check finds it", func() bool { return a.Check() != nil })
	wantError(t, a.Check(), futago.CodeUnavailable, "has expired")
	a.mustTake(t, time.Minute)
	s.unconfigure("a", floating4)
	until(t, "the next change is told", func() bool {
		mu.Lock()
		defer mu.Unlock()
		return len(told) > 0
	})
	mu.Lock()
	defer mu.Unlock()
	if strings.Contains(told[0], "expired") {
		t.Errorf("told of what this host did itself: %q", told)
	}
}

// Another host that claims an address while it is held is named, and answered.
func TestChanged_Claim(t *testing.T) {
	for _, p := range floating {
		t.Run(p.Addr().String(), func(t *testing.T) {
			s := newSite(t)
			changes := make(chan futago.AddressStatus, 100)
			a := s.mustOpen("a", Options{Addresses: []netip.Prefix{p}, Changed: func(st futago.AddressStatus) { changes <- st }})
			a.mustTake(t, time.Hour)
			s.configure("b", p) // which says nothing until it is asked
			select {
			case st := <-changes:
				if !st.Held || !strings.Contains(st.Problem, s.mac("b")) {
					t.Errorf("status %+v", st)
				}
			case <-time.After(30 * time.Second):
				tier.Missedf(t, "never told")
			}
			wantError(t, a.Check(), futago.CodeConflict, s.mac("b"))
			s.unconfigure("b", p)
			for range memory + 1 {
				a.beat()
			}
			if err := a.Check(); err != nil {
				t.Errorf("a claim is never forgotten: %v", err)
			}
		})
	}
}

// A late announcement of a host that had the address before, say one that was
// frozen, leads nobody astray for long.
func TestContest(t *testing.T) {
	for _, p := range floating {
		t.Run(p.Addr().String(), func(t *testing.T) {
			s := newSite(t)
			s.serve("a")
			a := s.mustOpen("a", Options{Addresses: []netip.Prefix{p}})
			a.mustTake(t, time.Hour)
			s.serves("a", p.Addr())
			for range eager { // the next announcement would come in half a minute
				a.beat()
			}
			w := s.wire("b", p.Addr())
			defer w.close()
			if err := w.send(w.announcements...); err != nil {
				t.Fatal(err)
			}
			until(t, "the claim is heard", func() bool { return a.Status()[0].Problem != "" })
			time.Sleep(slack)
			until(t, "the client is back", func() bool { return s.neighbour("c", p.Addr()) == s.mac("a") })
			a.mu.Lock()
			defer a.mu.Unlock()
			if a.places[0].beats >= steady {
				t.Error("only the next regular announcement brought the client back")
			}
		})
	}
}

// Nothing is announced when the right to the addresses has ended, however late
// this process finds out.
func TestBeat_AfterDeadline(t *testing.T) {
	s := newSite(t)
	a := s.mustOpen("a", Options{Addresses: []netip.Prefix{floating4}})
	heard := make(chan net.HardwareAddr, 1000)
	w := s.wire("c", floating4.Addr())
	done := make(chan struct{})
	go func() { defer close(done); w.listen(func(mac net.HardwareAddr) { heard <- mac }) }()
	t.Cleanup(func() { w.close(); <-done })
	a.mustTake(t, lease)
	select {
	case <-heard:
	case <-time.After(30 * time.Second):
		tier.Missedf(t, "nothing is announced")
	}
	require(t, "the time is over", func() bool { return !a.gate.answers() })
	time.Sleep(slack)
	for len(heard) > 0 {
		<-heard
	}
	a.beat()
	time.Sleep(10 * slack)
	if len(heard) > 0 {
		t.Error("announced after the deadline")
	}
}

// Whoever flushes the ruleset of the host takes the gate away; it comes back by itself.
func TestHold_FlushedRuleset(t *testing.T) {
	s := newSite(t)
	a := s.mustOpen("a", Options{})
	a.mustTake(t, lease)
	if out, err := a.host.Run(t.Context(), lab.Proc{Path: "nft", Args: []string{"flush", "ruleset"}}); err != nil {
		t.Fatal(out, err)
	}
	until(t, "the gate is back", func() bool {
		a.Hold(controllerlink.Now().After(lease))
		out, err := a.host.Run(t.Context(), lab.Proc{Path: "nft", Args: []string{"list", "ruleset"}})
		return err == nil && strings.Count(out, DefaultTable) == 2
	})
}
