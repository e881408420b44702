package thirdvote

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// others are registers by their addresses, and ways to them by nodes.
type others struct {
	regs    map[string]*registertest.Register
	clients map[string]*registertest.Client
}

var errNoRegister = errors.New("no register there")

// offer makes registers that a cluster may move to, and every node's own way to
// each.
func (c *cluster) offer(regs map[string]*registertest.Register) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.others = others{regs, map[string]*registertest.Client{}}
	for at, r := range regs {
		for id := range c.nodes {
			c.others.clients[at+string(id)] = r.Client()
		}
	}
}

// way is a node's way to a register that was offered.
func (c *cluster) way(at string, n *node) *registertest.Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.others.clients[at+string(n.id)]
}

// placesOf are the registers as a node opens them, and its disk.
type placesOf struct{ n *node }

type openedClient struct{ *registertest.Client }

func (openedClient) Close() error { return nil }

func (p placesOf) Open(address string) (Opened, error) {
	if c := p.n.c.way(address, p.n); c != nil {
		return openedClient{c}, nil
	}
	return nil, errNoRegister
}

func (p placesOf) Keep(at Place) error {
	if p.n.full {
		return errNoRegister
	}
	p.n.place, p.n.client = at, p.n.c.way(at.Address, p.n)
	return nil
}

// inForce waits until both managers use a register and it names both.
func (c *cluster) inForce(r *registertest.Register) {
	c.t.Helper()
	c.reg = r
	c.wait("the new register is in force for both", func() bool {
		for _, n := range c.nodes {
			if !n.isUp() || !n.voter.Status().Reachable || n.voter.Status().Record.Generation != r.Current().Generation {
				return false
			}
		}
		return true
	})
	c.settled()
}

// worksAlone checks that the register does its work: each manager in turn goes on
// without the other, with all that was acknowledged.
func (c *cluster) worksAlone() {
	c.t.Helper()
	for range 2 {
		l := c.leader()
		l.crash()
		c.write()
		if m := c.lost(l.peer()); len(m) > 0 {
			c.t.Fatalf("%s leads without %v", l.peer().id, m)
		}
		l.start()
		c.mustHaveAll()
	}
}

func move(t *testing.T, n *node, to string) error {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	return n.voter.Move(ctx, to)
}

// The register moves under writes, on the word of either manager, with the old one
// in good health or gone for good; and back to the first one, whose record is old.
func TestMove(t *testing.T) {
	for name, standby := range map[string]bool{"by the leader": false, "by the standby": true} {
		for state, down := range map[string]bool{"": false, ", the old one is gone": true} {
			t.Run(name+state, func(t *testing.T) {
				c := start(t)
				first, second := c.reg, registertest.New()
				c.offer(map[string]*registertest.Register{"first": first, "second": second})
				c.write()
				first.SetDown(down)
				stop, stopped := make(chan struct{}), make(chan int)
				go func() {
					n := 0
					defer func() { stopped <- n }()
					for ; ; n++ {
						select {
						case <-stop:
							return
						default:
							c.write()
						}
					}
				}()
				by := c.leader()
				if standby {
					by = by.peer()
				}
				term, stalls := c.leader().raft.CurrentTerm(), tier.WatchStalls(t)
				err := move(t, by, "second")
				close(stop)
				t.Logf("%d writes meanwhile", <-stopped)
				if c.leader().raft.CurrentTerm() != term {
					stalls.Blame(t, heartbeat/5, "the move caused an election")
				}
				if err != nil { // after an election, a move rightly breaks off
					t.Fatal(err)
				}
				c.inForce(second)
				first.SetDown(true)
				c.worksAlone()
				if by.saw(EventWentBack)+by.peer().saw(EventWentBack) > 0 {
					t.Error("a register is said to have gone back")
				}

				first.SetDown(false)
				if err := move(t, c.leader(), "first"); err != nil {
					t.Fatal(err)
				}
				c.inForce(first)
				second.SetDown(true)
				c.worksAlone()
			})
		}
	}
}

// A register whose record went back is put in force again where it is, while both
// managers work.
func TestMove_WentBack(t *testing.T) {
	c := start(t)
	c.offer(map[string]*registertest.Register{"same": c.reg})
	old, l := c.reg.Current(), c.leader()
	l.peer().crash()
	c.write()
	l.peer().start()
	c.settled()
	c.reg.Restore(old)
	c.require("both say so", func() bool { return l.saw(EventWentBack) > 0 && l.peer().saw(EventWentBack) > 0 })
	if _, why, err := Look(t.Context(), c.reg.Client(), 0, l.file(), l.identity); err != nil || why != rules.ReasonWentBack {
		t.Errorf("seen from outside: %q, %v", why, err)
	}
	if err := move(t, c.leader(), "same"); err != nil {
		t.Fatal(err)
	}
	c.inForce(c.reg)
	c.worksAlone()
	l = c.nodes["a"]
	c.require("a knows the latest record", func() bool {
		_, why, err := Look(t.Context(), c.reg.Client(), l.place.Generation, l.file(), l.identity)
		if err != nil || why != rules.ReasonSame && why != rules.ReasonNewer {
			t.Fatalf("seen from outside: %q, %v", why, err)
		}
		return why == rules.ReasonSame
	})
}

// The managers get another way to the register that they have: a new password.
func TestMove_SameRegister(t *testing.T) {
	c := start(t)
	c.offer(map[string]*registertest.Register{"again": c.reg})
	c.write()
	if err := move(t, c.leader(), "again"); err != nil {
		t.Fatal(err)
	}
	if c.reg.Current().Generation == 0 {
		t.Errorf("not moved: %v", c.reg.Current())
	}
	c.inForce(c.reg)
	c.worksAlone()
}

// What cannot work is refused while nothing has changed.
func TestMove_Refused(t *testing.T) {
	c := start(t)
	full, foreign, half := registertest.New(), registertest.New(registertest.First()), registertest.New()
	c.offer(map[string]*registertest.Register{"full": full, "foreign": foreign, "half": half, "good": registertest.New()})
	l := c.leader()
	c.write()
	c.way("full", l).SetFate(func(_, _ register.Record) registertest.Fate { return registertest.Lose })
	full.SetDown(true)
	c.way("half", l.peer()).SetDown(true)
	for to, code := range map[string]futago.Code{"nowhere": futago.CodeInternal, "full": futago.CodeUnavailable, "foreign": futago.CodeConflict, "half": futago.CodeUnavailable} {
		err := move(t, l, to)
		if err == nil || futago.CodeOf(err) != code {
			t.Errorf("%s: code %q, %v", to, futago.CodeOf(err), err)
		}
	}
	l.peer().full = true
	if err := move(t, l, "good"); futago.CodeOf(err) != futago.CodeUnavailable {
		t.Errorf("the peer cannot write it down: %v", err)
	}
	l.peer().crash()
	if err := move(t, l, "good"); futago.CodeOf(err) != futago.CodeUnavailable {
		t.Errorf("without the peer: %v", err)
	}
	l.peer().start()
	c.mustHaveAll()
	for _, n := range c.nodes {
		if n.place.Generation != 0 || n.voter.Status().Record.Generation != 0 {
			t.Errorf("%s uses %v", n.id, n.place)
		}
	}
	c.worksAlone()
}

// A move that breaks off at any point ends in one register for both, as soon as
// both managers are there.
func TestMove_BreaksOff(t *testing.T) {
	newPlace := func(c *cluster) (*registertest.Register, Place) {
		l := c.leader()
		r := registertest.New(register.Record{Generation: 1, Holders: register.HolderOf(l.id)}.WithIdentity(l.id, l.identity))
		c.offer(map[string]*registertest.Register{"second": r})
		return r, Place{Generation: 2, Address: "second"}
	}
	t.Run("after the peer has taken it", func(t *testing.T) {
		c := start(t)
		c.write()
		l := c.leader()
		second, p := newPlace(c)
		c.link.set(linkState{noGreets: true})
		if err := l.peer().voter.take(t.Context(), p); err != nil {
			t.Fatal(err)
		}
		// The old register is in force for the leader, and for it alone.
		l.peer().crash()
		c.write()
		l.peer().start()
		l.crash()
		c.never("the peer leads by a register that is not in force", 6*heartbeat, func() bool { return l.peer().write("x", heartbeat) })
		l.start()
		c.link.set(linkState{})
		c.inForce(second)
		c.worksAlone()
	})
	t.Run("after both have taken it", func(t *testing.T) {
		c := start(t)
		c.write()
		l := c.leader()
		second, p := newPlace(c)
		// The write that puts it in force is under way when the leader dies.
		for _, n := range c.nodes {
			c.way("second", n).SetFate(toLate)
		}
		for _, n := range []*node{l.peer(), l} {
			if err := n.voter.take(t.Context(), p); err != nil {
				t.Fatal(err)
			}
		}
		c.wait("the write is under way", func() bool { return second.Pending() > 0 })
		c.write() // by both
		l.crash()
		c.never("the other one goes on alone", 6*heartbeat, func() bool { return l.peer().write("x", heartbeat) })
		second.Release() // its late write may be the one that counts
		for _, n := range c.nodes {
			c.way("second", n).SetFate(nil)
		}
		l.start()
		c.inForce(second)
		c.worksAlone()
	})
}

// The new register dies before it is in force: both managers serve, and move on.
func TestMove_NewRegisterDies(t *testing.T) {
	c := start(t)
	c.write()
	second, third := registertest.New(), registertest.New()
	c.offer(map[string]*registertest.Register{"second": second, "third": third})
	l := c.leader()
	lose := func(_, _ register.Record) registertest.Fate { return registertest.Lose }
	c.way("second", l).SetFate(lose)
	ctx, cancel := context.WithTimeout(t.Context(), 5*heartbeat)
	defer cancel()
	if err := l.voter.Move(ctx, "second"); futago.CodeOf(err) != futago.CodeUnknown {
		t.Fatal(err)
	}
	second.SetDown(true)
	c.write()
	if err := move(t, c.leader(), "third"); err != nil {
		t.Fatal(err)
	}
	c.inForce(third)
	c.worksAlone()
}

// b has taken a register that was made ready by it and that nobody has put in
// force, and a works alone by the old one.
func TestRule_R9_InForce(t *testing.T) {
	bothWays(t, "b", rules.Switches{}, rules.Switches{R9AnyGeneration: true}, func(c *cluster) bool {
		a, b := c.nodes["a"], c.nodes["b"]
		c.offer(map[string]*registertest.Register{
			"second": registertest.New(register.Record{Generation: 1, Holders: register.HolderB, IdentityB: b.identity}),
		})
		c.transfer(a)
		c.link.set(linkState{cut: true})
		if err := b.voter.take(c.t.Context(), Place{Generation: 2, Address: "second"}); err != nil {
			c.upset("%v", err)
		}
		c.alone("e1")
		a.crash()
		return c.leadsWithout(b, "e1", 15*heartbeat)
	})
}

// a puts a new register in force, and b uses the old one still.
func TestRule_R9_BothHaveLeft(t *testing.T) {
	bothWays(t, "a", rules.Switches{}, rules.Switches{R9PeerStays: true}, func(c *cluster) bool {
		a, b := c.nodes["a"], c.nodes["b"]
		second := registertest.New(register.Record{Generation: 1, Holders: register.HolderA, IdentityA: a.identity})
		c.offer(map[string]*registertest.Register{"second": second})
		c.transfer(a)
		c.settled()
		c.way("second", b).SetDown(true) // so that it does not follow
		if err := a.voter.take(c.t.Context(), Place{Generation: 2, Address: "second"}); err != nil {
			c.upset("%v", err)
		}
		for end := time.Now().Add(12 * heartbeat); time.Now().Before(end) && second.Current().Generation != 2; {
			time.Sleep(time.Millisecond)
		}
		if a.raft.State() != raft.Leader {
			c.upset("a does not lead")
		}
		c.link.set(linkState{cut: true})
		acked := a.write("e1", 10*heartbeat)
		a.crash()
		return acked && c.leadsWithout(b, "e1", 15*heartbeat)
	})
}
