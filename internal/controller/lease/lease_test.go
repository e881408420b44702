package lease

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/futago/futago/internal/host/controllerlink"
)

// The world of the simulation: two hosts, time in ticks, and a register of votes
// in place of the third vote. Requests and answers take any time, or are lost;
// managers and whole hosts stand still at any moment.
type world struct {
	rnd   *rand.Rand
	now   controllerlink.Instant
	voted uint64 // the highest term in which the third vote took part
	solo  *host  // the only one that the third vote would vote for
	cut   bool   // the managers do not hear each other
	hosts [2]host

	without string // the rule that is out of force
}

type host struct {
	Holder
	term    uint64 // of its Raft member
	leads   bool
	proof   controllerlink.Pulse // as the manager knows it
	until   controllerlink.Instant
	claimed bool // a claim of its term is under way or answered
	flights []flight
}

// flight is a message under way. asked is when it began, and at when it arrives.
type flight struct {
	asked, at controllerlink.Instant
	then      func(asked controllerlink.Instant)
}

const length = 100 * time.Nanosecond // a tick is a nanosecond

func newWorld(seed uint64, without string) *world {
	w := &world{rnd: rand.New(rand.NewPCG(seed, 1)), now: 10000, without: without}
	for i := range w.hosts {
		w.hosts[i].Length = length
		w.hosts[i].proof.Heard = w.now
	}
	return w
}

func (w *world) send(h *host, then func(controllerlink.Instant)) {
	if w.rnd.IntN(10) == 0 || len(h.flights) > 8 {
		return // lost
	}
	d := controllerlink.Instant(w.rnd.IntN(4))
	if w.rnd.IntN(5) == 0 {
		d = controllerlink.Instant(w.rnd.IntN(60))
	}
	h.flights = append(h.flights, flight{w.now, w.now + d, then})
}

func (w *world) step() {
	w.now++
	for i := range w.hosts {
		h := &w.hosts[i]
		var due []flight
		kept := h.flights[:0:0]
		for _, f := range h.flights {
			if f.at <= w.now {
				due = append(due, f)
			} else {
				kept = append(kept, f)
			}
		}
		h.flights = kept
		for _, f := range due {
			f.then(f.asked)
		}
	}
	h, other := &w.hosts[0], &w.hosts[1]
	if w.rnd.IntN(2) == 0 {
		h, other = other, h
	}
	if w.rnd.IntN(300) == 0 {
		w.cut = !w.cut
	}
	switch w.rnd.IntN(12) {
	case 0: // an election, by the other's vote or by the third's
		w.elect(h, other)
	case 1, 2, 3, 4:
		if h.leads {
			w.ask(h, other)
		}
	case 5, 6, 7, 8: // the controller hears its manager
		h.proof.Term = h.term
		h.Pulse(h.proof)
	case 9, 10: // the controller tells the kernel
		w.renew(h, other)
	default:
	}
}

func (w *world) elect(h, other *host) {
	if w.rnd.IntN(8) != 0 || h.leads {
		return
	}
	term := max(h.term, other.term*uint64(w.rnd.IntN(2)), w.voted*uint64(w.rnd.IntN(2))) + 1
	switch {
	case !w.cut && w.rnd.IntN(3) == 0 && other.term < term: // the other one votes, and steps down
		other.term, other.leads = term, false
		other.proof = controllerlink.Pulse{Heard: other.proof.Heard}
		if w.solo == other {
			w.solo = nil
		}
	case w.voted < term && (w.solo == nil || w.solo == h):
		w.voted = term
	default:
		h.term = term
		return
	}
	h.term, h.leads, h.claimed = term, true, false
	h.proof = controllerlink.Pulse{Term: term, Acting: true, Elected: w.now, Heard: h.proof.Heard}
}

// ask asks for proofs of h's leadership.
func (w *world) ask(h, other *host) {
	term := h.term
	note := func(at *controllerlink.Instant, asked controllerlink.Instant) func(controllerlink.Instant) {
		return func(controllerlink.Instant) {
			if h.leads && h.term == term {
				if w.without == "asked" {
					asked = w.now
				}
				*at = max(*at, asked)
			}
		}
	}
	if w.solo == h {
		if !w.cut && w.rnd.IntN(8) == 0 { // both hold everything again
			w.solo = nil
		}
		h.proof.ByThird = w.now
		return
	}
	if w.rnd.IntN(2) == 0 {
		asked := w.now
		w.send(h, func(controllerlink.Instant) {
			if w.solo == nil && w.voted <= term && w.rnd.IntN(30) == 0 {
				w.voted, w.solo = term, h
			}
			if w.voted > term {
				return
			}
			w.send(h, note(&h.proof.ByThird, asked))
		})
		return
	}
	asked := w.now
	w.send(h, func(controllerlink.Instant) {
		if w.cut || other.term > term {
			return
		}
		if other.term < term || !other.leads {
			other.term, other.leads = term, false
		}
		other.proof.Heard = w.now
		w.send(h, note(&h.proof.ByPeer, asked))
	})
}

// renew does what a controller does after a pulse.
func (w *world) renew(h, other *host) {
	if term := h.Term(); term != 0 && !h.claimed {
		h.claimed = true
		w.send(h, func(controllerlink.Instant) {
			if w.cut || !other.GiveWay(term) {
				return
			}
			if w.without != "closed" {
				other.until = 0
			}
			w.send(h, func(controllerlink.Instant) { h.Granted(term) })
		})
	}
	if h.held != h.pulse.Term && h.granted != h.pulse.Term {
		// What From would say without one of its two parts.
		switch w.without {
		case "heard":
			h.pulse.Heard = 0
		case "elected":
			h.pulse.Elected = 1
		case "term":
			if h.until > w.now {
				h.held = h.pulse.Term
			}
		}
	}
	if w.without == "remembered" {
		h.gave = 0
	}
	h.until = h.Until(w.now)
}

func (w *world) both() bool { return w.hosts[0].until > w.now && w.hosts[1].until > w.now }

// run returns the step at which both hosts answered, 0 for never, and for how many
// steps one did.
func run(seed uint64, without string, steps int) (at, held int) {
	w := newWorld(seed, without)
	for i := range steps {
		w.step()
		if w.both() {
			return i + 1, held
		}
		if w.hosts[0].until > w.now || w.hosts[1].until > w.now {
			held++
		}
	}
	return 0, held
}

func TestHolder_NeverTwo(t *testing.T) {
	held := 0
	for seed := range uint64(2000) {
		at, n := run(seed, "", 2000)
		if at != 0 {
			t.Fatalf("seed %d: two holders at step %d", seed, at)
		}
		held += n
	}
	if held < 100_000 {
		t.Errorf("one host held the address for %d steps of 4 million: this proves little", held)
	}
}

// Each rule is needed: without it the same simulation finds two holders.
func TestHolder_EachRuleIsNeeded(t *testing.T) {
	for _, rule := range []string{"asked", "heard", "elected", "term", "closed", "remembered"} {
		t.Run(rule, func(t *testing.T) {
			for seed := range uint64(2000) {
				if at, _ := run(seed, rule, 2000); at != 0 {
					t.Logf("seed %d: two holders at step %d", seed, at)
					return
				}
			}
			t.Error("nobody notices that it is missing")
		})
	}
}
