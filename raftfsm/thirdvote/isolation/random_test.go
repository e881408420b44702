package isolation

import (
	"flag"
	"math/rand/v2"
	"os"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

var seeds = flag.Int("seeds", 40, "random schedules")

// Managers and hosts die and come back, one host at a time is cut off from everything:
// what both managers saw is the history of one register.
func TestRegister_Random_OneRegister(t *testing.T) {
	tier.Lab(t)
	ambiguous := 0
	for seed := range *seeds {
		var h *registertest.History
		var last register.Record
		synctest.Test(t, func(t *testing.T) { h, last = harm(t, uint64(seed), rules.Switches{}) })
		ambiguous += h.Judge(t, last)
		if t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
	if ambiguous < *seeds/2 {
		t.Errorf("faults struck %d writes", ambiguous)
	}
}

// harm has both managers write while a seeded schedule harms them, and returns what
// they saw.
func harm(t *testing.T, seed uint64, sw rules.Switches) (*registertest.History, register.Record) {
	s, a, b, rec := found(t, sw)
	rng := rand.New(rand.NewPCG(seed, 0))
	s.change(func() { s.delay = time.Duration(10+rng.IntN(50)) * time.Millisecond })
	for _, host := range []*host{a, b} {
		slow := func(*os.File) error { time.Sleep(40 * time.Millisecond); return nil }
		host.sync.Store(&slow)
	}
	h := registertest.NewHistory(rec)
	stop := make(chan struct{})
	var clients sync.WaitGroup
	for i, host := range []*host{a, b} {
		clients.Go(func() { h.Client(t, i+1, host, stop) })
	}
	for range 20 {
		one := s.hosts[futago.MemberOfSlot(rng.IntN(2))]
		switch rng.IntN(6) {
		case 0, 1:
			one.stop()
		case 2: // with its host
			s.change(func() { one.off = true })
			one.stop()
		case 3:
			s.change(func() { one.cut = !s.hosts[one.id.Peer()].cut })
		default:
			s.change(func() { a.cut, b.cut = false, false })
			for _, host := range []*host{a, b} {
				if host.now() == nil {
					host.start()
				}
			}
		}
		time.Sleep(time.Duration(rng.IntN(4000)) * time.Millisecond)
	}
	s.change(func() { a.cut, b.cut = false, false })
	for _, host := range []*host{a, b} {
		if host.now() == nil {
			host.start()
		}
	}
	time.Sleep(6 * heartbeat)
	close(stop)
	clients.Wait()
	time.Sleep(6 * heartbeat)
	last, err := a.Read(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	b.reads(last)
	return h, last
}
