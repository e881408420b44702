package isolation

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

func fencedSite(t *testing.T) (s *site, a, b *host, rec register.Record) {
	s, a, b, rec = found(t, rules.Switches{})
	for _, h := range s.hosts {
		h.stop()
		h.hooks = rule.Hooks{Active: func() bool { return true }, Current: func() bool { return true }, Silent: func() {}, Contact: func() {}, Directory: rec.Identity(h.id)}
		h.hooks.NetworkFaulty = h.faulty.Load
		h.sync.Store(new(func(*os.File) error { return nil }))
	}
	a.start()
	b.start()
	a.reads(rec)
	b.reads(rec)
	return s, a, b, rec
}

func TestFenced_NeedsProof(t *testing.T) {
	bubble(t, func(t *testing.T) {
		s, a, b, rec := fencedSite(t)
		old := a.reg.PeerInstances()
		b.stop()
		b.start()
		b.reads(rec)
		s.change(func() { s.cut = true })
		a.reg.PeerEnded(t.Context(), old...) // late, and of an earlier process
		a.refuses(rec, "not confirmed to be off")
		if n := a.reg.FenceNeed(); n.Since.IsZero() || n.Refusal != nil {
			t.Errorf("a does not fence: %+v", n)
		}
		b.stop()
		a.reg.PeerEnded(t.Context(), a.reg.PeerInstances()...)
		rec, _ = a.writes(rec)
		b.start()
		b.refuses(rec, "no contact")
		if b.reg.FenceNeed().Refusal == nil {
			t.Error("b would fence after its restart")
		}
		s.change(func() { s.cut = false })
		b.reads(rec)
		if err := a.reg.Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		b.writes(rec)
		a.reg.PeerEnded(t.Context(), b.reg.Instance())
		if a.standing() != rules.Together {
			t.Error("a continued alone after it had left")
		}
	})
}

// suspend is a suspension during which the peer's fence device reports the host as off.
func (h *host) suspend(peer *Register) (instances []uint64) {
	instances = peer.PeerInstances()
	h.paused.Add(int64(2 * rule.PauseLimit))
	return instances
}

func TestFenced_SuspendedInTurn(t *testing.T) {
	bubble(t, func(t *testing.T) {
		s, a, b, rec := fencedSite(t)
		s.change(func() { s.cut = true })
		a.reg.PeerEnded(t.Context(), b.suspend(a.reg)...)
		first, _ := a.writes(rec)
		b.reg.PeerEnded(t.Context(), a.suspend(b.reg)...)
		b.refuses(rec, "since its host was paused")
		if b.reg.FenceNeed().Refusal == nil {
			t.Error("b would fence after its pause")
		}
		second, _ := a.writes(first) // a copy that is already alone continues
		s.change(func() { s.cut = false })
		b.reads(second)
	})
}

// A proof from the time of a pause must not count once the managers have met again.
func TestFenced_LateProofOfPause(t *testing.T) {
	bubble(t, func(t *testing.T) {
		s, a, b, rec := fencedSite(t)
		proof := b.suspend(a.reg)
		time.Sleep(2 * heartbeat)
		b.reads(rec)
		s.change(func() { s.cut = true })
		a.reg.PeerEnded(t.Context(), proof...)
		a.refuses(rec, "not confirmed to be off")
		b.refuses(rec, "not confirmed to be off")
	})
}

// A host whose network is faulty lets its peer continue, whichever of them asks, and returns when it is repaired.
func TestFenced_StepsAside(t *testing.T) {
	for _, faultyAsks := range []bool{false, true} {
		bubble(t, func(t *testing.T) {
			s, a, b, rec := fencedSite(t)
			a.faulty.Store(true)
			b.reads(rec)
			if b.standing() != rules.Together {
				t.Error("b continued alone although the link was reliable")
			}
			s.change(func() { s.cut = true })
			a.refuses(rec, "not confirmed to be off")
			b.refuses(rec, "not confirmed to be off")
			s.change(func() { s.cut = false })
			if faultyAsks {
				a.refuses(rec, "network is faulty")
			} else {
				b.reads(rec)
			}
			if b.standing() == rules.Together {
				t.Fatal("b did not continue alone")
			}
			rec, _ = b.writes(rec)
			a.refuses(rec, "network is faulty")
			a.faulty.Store(false)
			a.reads(rec)
		})
	}
}

// A fault that both hosts see, such as the gateway's, makes neither step aside.
func TestFenced_BothFaulty(t *testing.T) {
	bubble(t, func(t *testing.T) {
		s, a, b, rec := fencedSite(t)
		a.faulty.Store(true)
		b.faulty.Store(true)
		s.change(func() { s.cut = true })
		a.refuses(rec, "not confirmed to be off")
		b.refuses(rec, "not confirmed to be off")
		s.change(func() { s.cut = false })
		a.reads(rec)
		b.reads(rec)
		if a.standing() != rules.Together || b.standing() != rules.Together {
			t.Errorf("the copies are %s and %s", a.standing(), b.standing())
		}
	})
}

// Whatever is late, at most one copy stands alone, and both meet again without an operator.
func TestFenced_Random(t *testing.T) {
	alone := 0
	for seed := range uint64(40) {
		bubble(t, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 0))
			s, a, b, rec := fencedSite(t)
			var late sync.WaitGroup
			for range 60 {
				h := []*host{a, b}[rng.IntN(2)]
				r, other, delay := h.reg, s.hosts[h.id.Peer()], time.Duration(rng.Int64N(int64(3*heartbeat)))
				switch step := rng.IntN(8); {
				case r == nil:
					h.start()
				case step == 0:
					s.change(func() { s.cut, s.delay = rng.IntN(3) == 0, delay/15 })
				case step == 1, step == 4:
					instances := other.suspend(r)
					if step == 1 {
						other.stop()
					}
					late.Go(func() {
						time.Sleep(delay)
						if h.now() == r {
							r.PeerEnded(t.Context(), instances...)
						}
					})
				case step == 2:
					ctx, cancel := context.WithTimeout(t.Context(), heartbeat)
					_ = r.Leave(ctx) // it may be cut off
					cancel()
					h.stop()
				case step == 5:
					h.faulty.Store(rng.IntN(2) == 0)
				case step == 3:
					good := h.sync.Swap(new(func(*os.File) error { return errors.New("disk") }))
					time.Sleep(delay)
					h.sync.Store(good)
				}
				time.Sleep(time.Duration(rng.Int64N(int64(heartbeat))))
				synctest.Wait()
				alone += int(a.standing())
				if a.standing() != rules.Together && b.standing() != rules.Together {
					t.Fatalf("seed %d: both are alone", seed)
				}
			}
			late.Wait()
			s.change(func() { s.cut, s.delay = false, 0 })
			for _, h := range s.hosts {
				h.stop()
				h.faulty.Store(false)
				h.start()
			}
			a.reads(rec)
			b.reads(rec)
		})
	}
	if alone == 0 {
		t.Error("no manager ever continued alone")
	}
}
