package model

import (
	"hash/maphash"
	"testing"

	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// fenceState adds fence operations, suspensions and one disk copy, to the model of two copies.
type fenceState struct {
	state
	orders int
	// ordered[i]: an order to power off the peer of i is under way. It outlives its sender,
	// and may fail, or take effect at any time, with or without an answer.
	ordered [2]bool
	// proof[i]: i may learn at any time that the processes of its peer that it knows have ended.
	proof       [2]bool
	suspensions int

	disk             node
	diskCopy         record
	diskStanding     rules.Standing
	owner            int
	copied, reverted bool
	behind           bool // the reverted node has not caught up with its peer
}

type fenceSearch struct {
	bounds  Bounds
	orders  int
	reverts bool
	// suspensions is how often a host may be suspended.
	suspensions int
	// without names the rule that is disabled.
	without string

	model                            *Model
	seen                             map[uint64]bool
	seed                             maphash.Seed
	stack                            []fenceState
	violation                        string
	bothOff, resumed, suspendedTwice int
}

func (f *fenceSearch) run() {
	f.model, f.seen, f.seed = &Model{Bounds: f.bounds, fenced: true}, map[uint64]bool{}, maphash.MakeSeed()
	first := fenceState{state: initial()}
	first.begin(CutApart)
	for f.add(&first, first); len(f.stack) > 0 && f.violation == ""; {
		s := f.stack[len(f.stack)-1]
		f.stack = f.stack[:len(f.stack)-1]
		x := stepper{m: f.model}
		x.yield = func(next *state) {
			t := s
			t.state = *next
			switch {
			case s.behind && t.n[s.owner].role == leader && t.copies.standing[s.owner] == rules.Together: // R12
			case s.reverted && x.violation == "two leaders in one term": // R13, see TestModel_RevertedDisk
			case x.violation != "":
				f.violation = "an acknowledged entry or a vote is lost"
			default:
				f.add(&s, t)
			}
		}
		x.successors(&s.state)
		for i := range s.n {
			f.fence(&x, &s, i)
			f.suspend(&s, i)
			f.revert(&x, &s, i)
		}
	}
}

// add derives the proofs from a step, and checks the state that it leads to.
func (f *fenceSearch) add(s *fenceState, t fenceState) {
	for i := range t.n {
		j := 1 - i
		switch {
		case t.n[i].down:
			t.proof[i] = false
		case t.n[j].down: // its controller, its farewell, a device or an operator can say so
			t.proof[i] = true
		case t.n[j].met && !s.n[j].met && f.without != "F5":
			t.proof[i] = false
		}
	}
	t.behind = t.behind && (!t.sees() || logEnd(&t.n[t.owner]).Before(logEnd(&t.n[1-t.owner])))
	if t.copyOf(0).IsAlone() && t.copyOf(1).IsAlone() {
		f.violation = "both continue alone"
	}
	f.model.canonical(&t.state)
	if h := maphash.Comparable(f.seed, t); !f.seen[h] {
		f.seen[h] = true
		f.stack = append(f.stack, t)
		if t.n[0].down && t.n[1].down && t.crashes == 0 {
			f.bothOff++
		}
		if t.suspensions == 2 {
			f.suspendedTwice++
		}
		if t.sees() && !t.n[0].met && !t.n[1].met {
			f.resumed++
			if step := rules.Meet(rules.Switches{}, t.side(0), t.side(1)).Step; step >= rules.StepGiveUp {
				f.violation = "starting both is not enough"
			}
		}
	}
}

func (f *fenceSearch) fence(x *stepper, s *fenceState, i int) {
	j := 1 - i
	if t := *s; s.ordered[i] {
		t.ordered[i] = false
		f.add(s, t)
		x.restart(&t.state, j)
		t.n[j].down = true
		f.add(s, t)
	}
	if s.n[i].down || s.copies.standing[i] != rules.Together {
		return
	}
	holder := s.recs[i].holders&(1<<i) != 0
	facts := rule.Facts{
		PeerEnded: s.proof[i] || f.without == "F1" && s.ordered[i], Met: s.n[i].met || f.without == "F2",
		Holder: holder || f.without == "F3", Current: !s.behind || s.owner != i || f.without == "F4",
	}
	if t := *s; facts.MayFence() && !s.ordered[i] && s.orders < f.orders {
		if s.n[i].len < s.acked && !s.reverted {
			f.violation = "a manager that cannot lead fences the one that can"
		}
		t.ordered[i], t.orders = true, s.orders+1
		f.add(s, t)
	}
	if t := *s; facts.MayGoAlone() {
		t.copies.standing[i] = rules.Alone
		f.add(s, t)
	}
}

// suspend saves a host's memory, so that its device reports it as off. Any node may take no step
// for any time, so one step stands for the suspension and the resumption.
func (f *fenceSearch) suspend(s *fenceState, i int) {
	if s.n[i].down || s.suspensions == f.suspensions {
		return
	}
	t := *s
	t.suspensions++
	t.proof[1-i] = true
	if f.without != "F6" {
		t.n[i].met = false
	}
	f.add(s, t)
}

// revert returns a disk to an earlier state once, while the peer has everything.
func (f *fenceSearch) revert(x *stepper, s *fenceState, i int) {
	t, j := *s, 1-i
	switch {
	case !f.reverts || s.reverted:
		return
	case !s.copied && (s.copies.standing[i] == rules.Together || f.without == "the limit on snapshots"):
		x.restart(&t.state, i)
		t.disk, t.n[i], t.diskCopy, t.diskStanding, t.owner, t.copied = t.n[i], s.n[i], s.recs[i], s.copies.standing[i], i, true
	case s.copied && i == s.owner && s.copies.standing[i] == rules.Together && s.recs[j].holders&(1<<j) != 0:
		t.n[i], t.recs[i], t.copies.standing[i] = s.disk, s.diskCopy, s.diskStanding
		t.recs[i].version, t.recs[j].version = version{number: 3}, version{number: 4}
		t.n[i].down, t.reverted, t.behind, t.disk, t.diskCopy = true, true, true, node{}, record{}
	default:
		return
	}
	f.add(s, t)
}

func TestModel_Fence(t *testing.T) {
	tier.Lab(t)
	small := Bounds{Terms: 2, Log: 2, Copies: CutApart}
	crashes := Bounds{Terms: 2, Log: 2, Crashes: 2, Copies: CutApart}
	for name, c := range map[string]struct {
		search fenceSearch
		fails  bool
	}{
		"both fence":             {search: fenceSearch{bounds: Bounds{Terms: 3, Log: 2, Reads: true, Copies: CutApart}, orders: 2}},
		"late writes":            {search: fenceSearch{bounds: Bounds{Terms: 2, Log: 2, Writes: 1, Crashes: 1, Copies: CutApart}, orders: 2}},
		"reverted disk":          {search: fenceSearch{bounds: small, orders: 1, reverts: true}},
		"suspended in turn":      {search: fenceSearch{bounds: small, orders: 1, suspensions: 2}},
		"without F6":             {fenceSearch{bounds: small, suspensions: 2, without: "F6"}, true},
		"suspended without F5":   {fenceSearch{bounds: small, suspensions: 2, without: "F5"}, true},
		"without F1":             {fenceSearch{bounds: small, orders: 2, without: "F1"}, true},
		"without F2":             {fenceSearch{bounds: crashes, without: "F2"}, true},
		"without F3":             {fenceSearch{bounds: small, orders: 1, without: "F3"}, true},
		"without F4":             {fenceSearch{bounds: small, orders: 1, reverts: true, without: "F4"}, true},
		"without F5":             {fenceSearch{bounds: crashes, without: "F5"}, true},
		"reverted to a survivor": {fenceSearch{bounds: small, orders: 1, reverts: true, without: "the limit on snapshots"}, true},
	} {
		t.Run(name, func(t *testing.T) {
			f := c.search
			f.run()
			t.Logf("%d states: %s", len(f.seen), f.violation)
			if (f.violation != "") != c.fails {
				t.Errorf("found %q", f.violation)
			}
			bothDown := f.bothOff > 0 || f.suspendedTwice > 0
			if !c.fails && (!bothDown || f.resumed == 0) {
				t.Error("the search never stopped and resumed both hosts")
			}
		})
	}
}
