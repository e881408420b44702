package tickle

import (
	"context"
	"errors"
	"net/netip"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/test/tier"
)

// waiting makes for each address a client that has never asked anything, and one whose
// question has arrived and is not answered. Neither has anything to repeat.
func (s *site) waiting() (list []*client) {
	s.t.Helper()
	for _, a := range floating {
		idle, busy := s.connect(a), s.connect(a)
		busy.echoes()
		if _, err := busy.Write([]byte("?")); err != nil {
			s.t.Fatal(err)
		}
		list = append(list, idle, busy)
	}
	return list
}

func TestTickler_DeadHost_ItsClientsHear(t *testing.T) {
	s := newSite(t)
	s.a.run()
	s.b.run()
	s.a.take()
	clients := s.waiting()
	for range 2 * batch {
		clients = append(clients, s.connect(floating[0]))
	}
	s.a.isKnown(len(clients))
	if err := s.Host("a").PowerOff(); err != nil {
		t.Fatal(err)
	}
	s.a.deaf.Store(true)
	s.b.take()
	s.b.Taken()
	areReset(clients)
	for _, a := range floating {
		s.connect(a).echoes()
	}
}

// Clients that came after the last question are known to the old holder alone.
func TestTickler_LivingHost_NewestClientsHear(t *testing.T) {
	s := newSite(t)
	ask := s.b.o.Ask
	s.b.o.Ask = func(ctx context.Context, m Mark) (Answer, error) {
		if !s.b.holds.Load() {
			return Answer{}, errDeaf
		}
		return ask(ctx, m)
	}
	s.a.run()
	s.b.run()
	s.a.take()
	clients := s.waiting()
	s.a.lose()
	s.b.take()
	s.b.Taken()
	areReset(clients)
}

// A request that comes while nobody has the address is repeated when somebody has, and
// not after the second that TCP waits.
func TestTickler_RequestInTheGap_IsRepeated(t *testing.T) {
	const second = time.Second
	s := newSite(t)
	s.a.run()
	s.b.run()
	for _, a := range floating {
		quick := false
		for try := 0; try < 20 && !quick; try++ { // on a busy machine a try may tell nothing
			s.a.take()
			s.connect(a).echoes() // so that c knows the way to a
			s.a.lose()
			before := s.a.asked()
			called := s.call(a)
			await(t, "the request has come", func() bool { return len(without(s.a.asked(), before)) > 0 })
			s.b.take()
			s.b.Taken()
			c := <-called
			if c.err != nil {
				t.Fatal(c.err)
			}
			quick = c.took < second
			s.b.lose()
		}
		if !quick {
			tier.Latef(t, "no client of %s connected within %s", a, second)
		}
	}
}

// The kernel of the old holder would refuse who comes when the server has died and the
// host does not know it yet.
func TestTickler_DeadServer_NobodyIsRefused(t *testing.T) {
	s := newSite(t)
	s.a.run()
	s.b.run()
	s.a.take()
	s.a.listener.Close()
	var calls []<-chan caller
	for _, a := range floating {
		calls = append(calls, s.call(a))
	}
	await(t, "the requests have come", func() bool { return len(s.a.asked()) == len(floating) })
	s.a.lose()
	s.b.take()
	s.b.Taken()
	for _, called := range calls {
		if c := <-called; c.err != nil {
			t.Error(c.err)
		}
	}
}

// firewall is what distributions install: no packets that fit no connection.
const firewall = `
table inet firewall {
	chain input {
		type filter hook input priority filter; policy drop
		ct state invalid drop
		ct state established,related accept
		iif lo accept
		meta l4proto icmpv6 accept
		tcp dport 7 accept
	}
}`

func TestTickler_Firewalls_ClientsHear(t *testing.T) {
	s := newSite(t)
	for _, host := range []string{"b", "c"} {
		if out, err := s.Host(host).Run(t.Context(), lab.Proc{Path: "nft", Args: []string{firewall}}); err != nil {
			t.Fatal(err, out)
		}
	}
	s.a.run()
	s.b.run()
	s.a.take()
	var clients []*client
	for range 5 { // each has numbers of its own, that may suit or not
		clients = append(clients, s.waiting()...)
	}
	s.a.lose()
	s.b.take()
	s.b.Taken()
	areReset(clients)
}

// The first announcement and the first packet are lost.
func TestTickler_LostPacket_ClientsHearTheNext(t *testing.T) {
	s := newSite(t)
	s.a.run()
	s.b.run()
	for range 5 { // on a busy machine the second packet may be lost as well
		s.a.take()
		clients := s.waiting()
		s.a.lose()
		if err := s.CutOneWay("b", "c"); err != nil {
			t.Fatal(err)
		}
		s.b.take()
		lost := s.Stats("b", "c").Cut
		s.b.Taken()
		await(t, "the first packets are lost", func() bool { return s.Stats("b", "c").Cut >= lost+uint64(len(clients)) })
		if err := s.HealAll(); err != nil {
			t.Fatal(err)
		}
		heard := 0
		for _, c := range clients {
			if c.isReset(3 * time.Second) {
				heard++
			}
		}
		if heard == len(clients) {
			return
		}
		s.b.lose()
	}
	tier.Latef(t, "the clients hear nothing")
}

// What the other host says may be old, wrong or meant badly.
func TestTickler_WrongClients_NoHarm(t *testing.T) {
	s := newSite(t)
	s.b.take()
	clients := s.waiting()
	wrong := Clients{}
	for _, c := range clients {
		server, client := netip.MustParseAddrPort(c.RemoteAddr().String()), netip.MustParseAddrPort(c.LocalAddr().String())
		wrong[server] = append(wrong[server], client, client)
	}
	for _, a := range floating {
		server := netip.AddrPortFrom(a, port)
		for _, client := range []string{
			"10.77.0.12:1", "[fd77::c]:1", "10.77.0.99:1", "[fd77::99]:1", "0.0.0.0:0", "[::]:0", "10.77.0.255:7", "255.255.255.255:7",
			"224.0.0.1:7", "[ff02::1]:7", "[fe80::1%nowhere]:7", "192.0.2.1:7", "10.77.0.100:7", "[fd77::100]:7",
		} {
			wrong[server] = append(wrong[server], netip.MustParseAddrPort(client))
		}
		wrong[server] = append(wrong[server], netip.AddrPort{})
	}
	asked := make(chan struct{}, 2)
	s.b.o.Ask = func(context.Context, Mark) (Answer, error) {
		asked <- struct{}{}
		return Answer{Mark: Mark{List: 1, Known: -5}, Clients: wrong}, nil
	}
	s.b.run()
	s.b.Taken()
	<-asked
	s.b.Taken() // it begins again, so it has been through
	<-asked
	for i, c := range clients {
		if i%2 == 0 { // the others wait for an answer that does not come
			c.echoes()
		}
		if c.isReset(10 * time.Millisecond) {
			t.Errorf("a living connection of %s was reset", c.RemoteAddr())
		}
	}
}

func TestSender_OnlyTheHolderSpeaks(t *testing.T) {
	s := newSite(t)
	for _, a := range floating {
		client := s.Host("c").Addr()
		if a.Is6() {
			client = s.Host("c").Addr6()
		}
		c := conn{netip.AddrPortFrom(a, port), netip.AddrPortFrom(client, 1)}
		for _, x := range []struct {
			what string
			do   func() error
			want error
		}{
			{"without the address", s.b.holder.Release, unix.EADDRNOTAVAIL},
			{"with the address", func() error { s.b.take(); return nil }, nil},
			{"with the address, and silent", s.b.holder.Silence, unix.EPERM},
		} {
			s.b.must(func() error {
				if err := x.do(); err != nil {
					return err
				}
				from := sender{}
				defer from.close()
				if err := from.send(t.Context(), c); !errors.Is(err, x.want) {
					t.Errorf("%s, %s: want %v, got %v", a, x.what, x.want, err)
				}
				return nil
			})
		}
	}
}

// The old holder must not say good-bye: its clients would come back before there is a
// new one.
func TestTickler_LostAddresses_ConnectionsEndInSilence(t *testing.T) {
	s := newSite(t)
	s.a.take()
	clients := s.waiting()
	s.a.lose()
	s.a.held = time.Now().Add(-grace)
	s.a.must(func() error {
		if open, err := sockets(floating); err != nil || len(open) != len(clients) {
			t.Errorf("%d connections, %v", len(open), err)
		}
		s.a.look(t.Context())
		if open, err := sockets(floating); err != nil || len(open) != 0 {
			t.Errorf("still %d connections, %v", len(open), err)
		}
		return nil
	})
	for _, c := range clients {
		if c.isReset(10 * time.Millisecond) {
			t.Errorf("the client of %s was told", c.RemoteAddr())
		}
	}
}

func TestTickler_FlushedRuleset_IsMended(t *testing.T) {
	s := newSite(t)
	s.a.run()
	s.a.take()
	if out, err := s.a.host.Run(t.Context(), lab.Proc{Path: "nft", Args: []string{"flush", "ruleset"}}); err != nil {
		t.Fatal(err, out)
	}
	await(t, "requests are noted again", s.a.notes)
}
