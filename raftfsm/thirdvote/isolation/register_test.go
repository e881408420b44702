package isolation

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

func contains(err error, text string) bool { return strings.Contains(err.Error(), text) }

// While the managers see each other it is a register like any other, from both sides.
func TestRegister_Conforms(t *testing.T) {
	registertest.Conform(t, func(t *testing.T) registertest.Opener {
		s := newSlowSite(t, rules.Switches{}, 10*time.Second)
		n := 0
		return func(testing.TB) register.Register {
			n++
			return s.hosts[futago.MemberOfSlot(n%2)].reg
		}
	})
}

func TestRegister_ProcessDies(t *testing.T) {
	for _, dies := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		t.Run(string(dies), func(t *testing.T) {
			bubble(t, func(t *testing.T) {
				s, _, _, rec := found(t, rules.Switches{})
				dead, alive := s.hosts[dies], s.hosts[dies.Peer()]
				dead.stop()
				next, took := alive.writes(rec)
				if took > heartbeat/2 {
					t.Errorf("the first write alone took %s", took)
				}
				if alive.reg.Apart() == nil || alive.standing() != rules.Wrote {
					t.Error("it does not know that it is alone")
				}
				dead.start()
				dead.reads(next)
				alive.reads(next)
				if alive.reg.Apart() != nil || dead.reg.Apart() != nil || alive.standing() != rules.Together {
					t.Error("they have met, and do not know it")
				}
				last, _ := dead.writes(next)
				alive.reads(last)
			})
		})
	}
}

// A host that falls silent may be cut off: it has to notice before the other one writes.
func TestRegister_HostDies(t *testing.T) {
	bubble(t, func(t *testing.T) {
		s, a, b, rec := found(t, rules.Switches{})
		s.change(func() { b.off = true })
		b.stop()
		if got, err := a.Read(t.Context()); err != nil || got != rec {
			t.Fatalf("the first read alone: %v, %v", got, err)
		}
		_, took := a.writes(rec)
		if took < heartbeat || took > 2*heartbeat {
			t.Errorf("the first write came %s later", took)
		}
	})
}

func TestRegister_CutOff(t *testing.T) {
	bubble(t, func(t *testing.T) {
		s, a, b, rec := found(t, rules.Switches{})
		s.change(func() { b.cut = true })
		next, _ := a.writes(rec)
		b.refuses(rec, rules.ReasonIsolated)
		s.change(func() { b.cut = false })
		b.reads(next)
		if a.reg.Apart() != nil || b.reg.Apart() != nil {
			t.Error("still apart")
		}
	})
}

// The one that was cut off must not go on after the other one has worked alone and died.
func TestRegister_CutOff_ThenTheOtherDies(t *testing.T) {
	bubble(t, func(t *testing.T) {
		s, a, b, rec := found(t, rules.Switches{})
		s.change(func() { b.cut = true })
		next, _ := a.writes(rec)
		a.stop()
		s.change(func() { b.cut = false })
		b.refuses(rec, rules.ReasonNotMet)
		a.start()
		a.reads(next)
		b.reads(next)
	})
}

func TestRegister_BothRestart(t *testing.T) {
	bubble(t, func(t *testing.T) {
		_, a, b, rec := found(t, rules.Switches{})
		a.stop()
		next, _ := b.writes(rec)
		b.stop()
		// Only the stale one boots.
		a.start()
		a.refuses(rec, rules.ReasonNotMet)
		b.start()
		b.reads(next)
		a.reads(next)
		a.stop()
		b.stop()
		a.start()
		b.start()
		a.reads(next)
		b.reads(next)
	})
}

func TestRegister_AloneRestarts(t *testing.T) {
	bubble(t, func(t *testing.T) {
		_, a, b, rec := found(t, rules.Switches{})
		b.stop()
		next, _ := a.writes(rec)
		a.stop()
		a.start()
		a.reads(next)
		next, _ = a.writes(next)
		b.start()
		b.reads(next)
	})
}

// What the handbook warns of: cut apart, both write. They see it when they meet, one
// gives up, and it stays so.
func TestRegister_CutApart_Named(t *testing.T) {
	bubble(t, func(t *testing.T) {
		s, a, b, rec := found(t, rules.Switches{})
		s.change(func() { s.cut = true })
		atA, _ := a.writes(rec)
		atB, _ := b.writes(rec)
		atB, _ = b.writes(atB) // in a higher term
		s.change(func() { s.cut = false })
		time.Sleep(2 * heartbeat)
		a.refuses(atA, rules.ReasonGivenUp)
		b.reads(atB)
		for range 2 {
			if err := a.reg.Apart(); futago.CodeOf(err) != futago.CodeConflict || !contains(err, "the history of manager b was kept") {
				t.Errorf("a: %v", err)
			}
			if err := b.reg.Apart(); futago.CodeOf(err) != futago.CodeUnavailable {
				t.Errorf("b: %v", err)
			}
			next, _ := b.writes(atB)
			atB = next
			a.stop()
			b.stop()
			a.start()
			b.start()
		}
		// The one that gave up joins with an empty directory.
		a.stop()
		remove(t, a.path)
		a.start()
		a.reads(atB)
		if a.reg.Apart() != nil || b.reg.Apart() != nil {
			t.Error("still apart")
		}
	})
}

// A cut in which at most one of them writes is no harm.
func TestRegister_CutApart_OneWrites(t *testing.T) {
	for _, writes := range []string{"nobody", "a", "b"} {
		t.Run(writes, func(t *testing.T) {
			bubble(t, func(t *testing.T) {
				s, a, b, rec := found(t, rules.Switches{})
				s.change(func() { s.cut = true })
				a.reads(rec)
				b.reads(rec)
				if h := s.hosts[futago.MemberID(writes)]; h != nil {
					rec, _ = h.writes(rec)
				}
				s.change(func() { s.cut = false })
				a.reads(rec)
				b.reads(rec)
				time.Sleep(2 * heartbeat)
				a.reads(rec)
				if a.reg.Apart() != nil || b.reg.Apart() != nil {
					t.Errorf("a: %v, b: %v", a.reg.Apart(), b.reg.Apart())
				}
			})
		})
	}
}

func TestRegister_FloatingAddressAnswers(t *testing.T) {
	bubble(t, func(t *testing.T) {
		s, a, b, rec := found(t, rules.Switches{})
		s.change(func() { s.floating = true })
		b.stop()
		a.refuses(rec, rules.ReasonFloatingThere)
		s.change(func() { s.floating = false })
		a.writes(rec)
	})
}

// Two managers of one process and their disks: what is not the network.
func BenchmarkRegister(b *testing.B) {
	s := newSlowSite(b, rules.Switches{}, 10*time.Second)
	h := s.hosts[futago.MemberB]
	cur, err := h.Create(b.Context(), registertest.First())
	if err != nil {
		b.Fatal(err)
	}
	b.Run("Read", func(b *testing.B) {
		for b.Loop() {
			if _, err := h.reg.Read(b.Context()); err != nil {
				b.Fatal(err)
			}
		}
	})
	b.Run("CompareAndSet", func(b *testing.B) {
		for b.Loop() {
			if cur, err = h.reg.CompareAndSet(b.Context(), cur, registertest.After(cur)); err != nil {
				b.Fatal(err)
			}
		}
	})
}
