package sole

import (
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/register"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// The model has managers a and b, a's local register (0) and a witness (1). Only a writes entries,
// so a log is a length. It explores every order of the steps of moves, the admission of b,
// elections, commits, readmissions, crashes, and writes that arrive late.

const maxTerm, maxEntries, maxMoves = 3, 2, 2

var (
	members    = [2]futago.MemberID{futago.MemberA, futago.MemberB}
	identities = [2]register.Identity{{1}, {2}}
)

type place struct {
	register   int
	generation uint64
}

type manager struct {
	place       place
	term        uint64
	leads, solo bool
	log         int
}

type phase int

const (
	idle phase = iota
	sent
	written
	kept
)

type write struct {
	over uint64 // version
	next register.Record
}

type world struct {
	registers [2]register.Record
	managers  [2]manager
	stored    place // on a's disk
	joined    bool

	phase  phase
	moves  int
	writes [maxMoves]write

	acknowledged int
	leaders      [maxTerm + 1]futago.MemberID
	violation    string
}

// omissions switch off parts of the rule.
type omissions struct{ durability, writeFirst, noPeer bool }

func (w *world) local(i int) rules.Local {
	m := w.managers[i]
	return rules.Local{Self: members[i], Identity: identities[i], Term: m.term, Leader: m.leads, Admitted: true, Generation: m.place.generation}
}

func (w *world) read(i int) (rec register.Record, usable bool) {
	rec = w.registers[w.managers[i].place.register]
	_, inForce := rules.InForce(rules.Switches{}, w.local(i), rec)
	return rec, inForce && rec.Version > 0
}

func (w *world) set(at int, next register.Record) {
	next.Version = w.registers[at].Version + 1
	w.registers[at] = next
}

func (w *world) elect(i int) {
	m := &w.managers[i]
	rec, usable := w.read(i)
	term := max(m.term, rec.Term) + 1
	vote := rules.Vote(rules.Switches{}, w.local(i), rec, term)
	if !usable || !vote.Write || term > maxTerm || i == 1 && !w.joined {
		return
	}
	w.set(m.place.register, vote.Change.Next)
	*m = manager{place: m.place, term: term, leads: true, log: m.log}
	if m.log < w.acknowledged || w.leaders[term] != "" {
		w.violation = "a leader lacks an entry, or shares its term"
	}
	w.leaders[term] = members[i]
}

func (w *world) commitAlone() {
	a := &w.managers[0]
	rec, usable := w.read(0)
	change, _, allowed := rules.PrepareSolo(rules.Switches{}, w.local(0), rec)
	switch {
	case a.log == maxEntries:
	case a.solo:
		a.log++
		w.acknowledged = a.log
		if w.managers[1].leads && w.managers[1].term >= a.term {
			w.violation = "a deposed leader acknowledges"
		}
	case usable && allowed:
		w.set(a.place.register, change.Next)
		a.solo = true
	}
}

// readmit is R3 as one step; package model has its parts.
func (w *world) readmit() {
	a, b := &w.managers[0], &w.managers[1]
	rec, usable := w.read(0)
	together := w.joined && a.leads && a.place == b.place && b.term <= a.term
	if !together || !usable || !rec.Holders.Only(futago.MemberA) || a.solo && a.log == b.log {
		return
	}
	a.solo = false
	*b = manager{place: b.place, term: a.term, log: a.log}
	rec.Holders |= register.HolderOf(futago.MemberB)
	rec.Term = a.term
	rec.VotedFor = futago.MemberA
	w.set(a.place.register, rec.WithIdentity(futago.MemberB, identities[1]))
}

func (w *world) move(omit omissions) {
	if w.phase == idle {
		current, usable := w.read(0)
		next, allowed := Successor(w.local(0), current, w.registers[1], uint32(w.moves))
		if usable && allowed && w.moves < maxMoves && w.managers[0].place.register == 0 && (!w.joined || omit.noPeer) {
			w.writes[w.moves] = write{w.registers[1].Version, next}
			w.moves++
			w.phase = sent
		}
		return
	}
	target := place{1, w.writes[w.moves-1].next.Generation}
	switch {
	case w.phase == sent && (w.registers[1].Generation == target.generation || omit.writeFirst):
		w.phase = written
	case w.phase == written:
		w.phase = kept
		if !omit.durability {
			w.stored = target
		}
	case w.phase == kept:
		w.managers[0].place = target
		w.phase = idle
	}
}

func (w *world) deliver(i int) {
	if i < w.moves && w.writes[i].over == w.registers[1].Version {
		w.set(1, w.writes[i].next)
	}
}

func (w *world) admit(omit omissions) {
	replaced := w.phase == idle && w.managers[0].place.register == 1
	if !w.joined && (replaced || omit.noPeer) {
		w.joined = true
		w.managers[1].place = w.managers[0].place
	}
}

func (w *world) crash() {
	a := &w.managers[0]
	*a = manager{place: w.stored, term: a.term, log: a.log}
	w.phase = idle
	_, usable := w.read(0)
	if !usable {
		w.violation = "a restarts without a register"
	}
}

func explore(omit omissions) (states int, failedOver bool, violation string) {
	steps := []func(*world){
		func(w *world) { w.elect(0) }, func(w *world) { w.elect(1) },
		func(w *world) { w.deliver(0) }, func(w *world) { w.deliver(1) },
		func(w *world) { w.move(omit) }, func(w *world) { w.admit(omit) },
		(*world).commitAlone, (*world).readmit, (*world).crash,
	}
	var first world
	first.set(0, register.Record{Holders: register.HolderOf(futago.MemberA), IdentityA: identities[0]})
	seen := map[world]bool{first: true}
	for queue := []world{first}; len(queue) > 0; queue = queue[1:] {
		for _, step := range steps {
			w := queue[0]
			step(&w)
			if w.violation != "" {
				return len(seen), failedOver, w.violation
			}
			failedOver = failedOver || w.managers[1].leads && w.acknowledged > 0
			if !seen[w] {
				seen[w] = true
				queue = append(queue, w)
			}
		}
	}
	return len(seen), failedOver, ""
}

func TestModel_FirstRegister(t *testing.T) {
	states, failedOver, violation := explore(omissions{})
	t.Logf("%d states", states)
	if violation != "" || !failedOver {
		t.Errorf("want no violation and a failover to b, got %q and %t", violation, failedOver)
	}
	for _, omit := range []omissions{{durability: true}, {writeFirst: true}, {noPeer: true}} {
		_, _, violation := explore(omit)
		if violation == "" {
			t.Errorf("want a violation with %+v", omit)
		}
	}
}
