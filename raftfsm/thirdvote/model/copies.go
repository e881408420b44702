package model

import (
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// Network says what may happen, once, to the network between managers that keep the
// register themselves.
type Network uint8

// The networks.
const (
	// NoCopies: the register is somewhere else, and nobody asks for the network.
	NoCopies Network = iota
	// Whole: messages get lost, no more.
	Whole
	// OneCutOff: one manager is cut off from everything for a while.
	OneCutOff
	// CutApart: the managers do not see each other for a while, and both see the
	// outside.
	CutApart
)

// cut is the state of the network.
type cut uint8

const (
	notCut cut = iota
	cutOffA
	cutOffB
	cutApart
	healed
)

// copies is what the managers have of the register if it is their own: recs are
// their copies then.
type copies struct {
	kept     bool
	standing [2]rules.Standing
	cut      cut
	// split: both managers have a history of their own, and their copies show it.
	split bool
}

// begin has the managers keep the register.
func (s *state) begin(n Network) {
	if n == NoCopies {
		return
	}
	s.recs[1] = s.recs[0]
	s.copies.kept = true
	for i := range s.n {
		s.n[i].met, s.n[i].agreed = true, true
	}
}

func (s *state) copyOf(i int) rules.Copy {
	c := rules.Copy{Standing: s.copies.standing[i]}
	if s.recs[i].version.number > 0 {
		c.Record = toRecord(s.recs[i])
	}
	return c
}

func (s *state) side(i int) rules.Side { return rules.Side{Copy: s.copyOf(i), Met: s.n[i].met} }

// sees reports whether the managers see each other.
func (s *state) sees() bool {
	return !s.n[0].down && !s.n[1].down && (s.copies.cut == notCut || s.copies.cut == healed)
}

// cutOff reports whether node i is cut off from everything.
func (s *state) cutOff(i int) bool { return s.copies.cut == cutOffA+cut(i) }

// sight is what node i sees when its question for the other copy had no answer. How
// long that takes is a matter of order here.
func (s *state) sight(i int) rules.Sight {
	j := 1 - i
	return rules.Sight{Peer: s.sees(), Outside: !s.cutOff(i), Over: s.n[j].down || !s.cutOff(j) || !s.n[j].met}
}

// mixes reports whether node i takes part in votes and entries, as far as its copy
// goes.
func (x *stepper) mixes(s *state, i int) bool {
	return !s.copies.kept || !s.n[i].down && rules.MayMix(x.m.Switches, s.copyOf(i))
}

// talk reports whether a request between the nodes is answered.
func (x *stepper) talk(s *state) bool {
	return !s.copies.kept || s.sees() && x.mixes(s, 0) && x.mixes(s, 1)
}

// readCopies has node i read the record: its copy, if it is alone, and else both.
func (x *stepper) readCopies(t *state, i int) bool {
	if t.copyOf(i).IsAlone() {
		return true
	}
	if !t.sees() || t.copyOf(i).Empty() || rules.Meet(x.m.Switches, t.side(i), t.side(1-i)).Step != rules.StepNone {
		return false
	}
	t.agree(0, 1)
	return true
}

// agree has nodes learn that both copies are one record.
func (s *state) agree(nodes ...int) {
	for _, i := range nodes {
		s.n[i].met, s.n[i].agreed = true, true
	}
}

// meet makes one step towards one record (R10), or has a node learn that there is
// one.
func (x *stepper) meet(i int) {
	if !x.s.sees() {
		return
	}
	t, j := *x.s, 1-i
	m := rules.Meet(x.m.Switches, t.side(i), t.side(j))
	together := t.copies.standing[i] == rules.Together
	switch m.Step {
	case rules.StepOwn:
		x.putCopy(&t, i, m.Copy)
		if t.copies.standing[j] == rules.Together {
			t.agree(i)
		}
	case rules.StepPeer:
		x.putCopy(&t, j, m.Copy)
		if together {
			t.agree(0, 1)
		}
	case rules.StepGiveUp:
		x.restart(&t, i)
		t.copies.standing[i], t.n[i].down = rules.GivenUp, true
		x.say("%s GIVES ITS HISTORY UP", name(i))
	case rules.StepNone:
		t.agree(j) // the answer is lost
		x.say("%s tells its copy", name(i))
		if t.n[j] != x.s.n[j] {
			x.emit(&t)
		}
		t.agree(i)
		x.say("%s and its peer see that their copies are one", name(i))
		if t.n[i] == x.s.n[i] {
			x.text = ""
			return
		}
	case rules.StepKeep, rules.StepStuck:
		return
	}
	x.emit(&t)
}

// putCopy writes a copy that comes from one of the two.
func (x *stepper) putCopy(t *state, i int, c rules.Copy) {
	other := &t.recs[1-i]
	if c.Record.Same(toRecord(*other)) && t.recs[i] != *other {
		if t.copies.split && t.recs[i].version.number > 0 {
			x.violation = "one of two histories is lost without a word"
		}
		t.recs[i] = *other
		t.n[i].agreed = false
	}
	t.copies.standing[i] = c.Standing
	x.say("the copy of %s is %s, %s now", name(i), x.recordText(t.recs[i]), c.Standing)
}

// leave has a node go on alone whose peer does not answer.
func (x *stepper) leave(i int) {
	if x.s.copies.standing[i] != rules.Together || x.s.copyOf(i).Empty() || x.s.sees() || x.m.fenced {
		return
	}
	if x.s.cutOff(i) && x.s.n[i].met {
		t := *x.s
		t.n[i].met = false
		x.say("%s notices that it is cut off", name(i))
		x.emit(&t)
	}
	t := *x.s
	agreed := rules.Mark{}
	if t.n[i].agreed {
		agreed = rules.MarkOf(t.copyOf(i).Record)
	}
	c, _, ok := rules.GoAlone(x.m.Switches, t.side(i), agreed, t.sight(i))
	if !ok {
		return
	}
	t.copies.standing[i] = c.Standing
	x.say("%s goes on alone: %s", name(i), t.copies.standing[i])
	x.emit(&t)
}

// writeCopies sends a change for node i: into its own copy, if it is alone, and else
// into that of A first, which is where writers meet, and then into the other.
func (x *stepper) writeCopies(t *state, i int, w write, sent func(t *state)) {
	text := x.text
	if t.copyOf(i).IsAlone() {
		if _, ok := rules.MayWriteAlone(x.m.Switches, t.side(i), t.sight(i)); !ok && !x.m.fenced {
			return
		}
		w.state = refused
		if w.on == t.recs[i].version {
			w.state = done
			t.recs[i] = t.written(w)
			t.copies.standing[i] = rules.Wrote
		}
		w.on = t.recs[i].version
		u := *t
		sent(&u)
		x.say("%s writes its copy alone for %s t%d, and does not learn that it is %s", name(i), w.kind, w.term, w.state)
		x.emit(&u)
	} else {
		if int(t.nWrites) < x.m.Bounds.Writes {
			u := *t
			sent(&u)
			u.addWrite(w)
			x.say("%s sends a %s write t%d, which is delayed", name(i), w.kind, w.term)
			x.emit(&u)
		}
		w.state = refused
		if w.on == t.recs[0].version {
			w.state = done
			t.recs[0] = t.written(w)
			t.recs[1], w.on = t.recs[0], t.recs[0].version
		}
	}
	u := *t
	x.text = text
	x.say("%s: %s write t%d: %s -> %s", name(i), w.kind, w.term, w.state, x.recordText(u.recs[i]))
	x.answered(&u, &w)
	x.emit(&u)
}

// written is the record that w makes of the one before, with a version that no copy
// has: a nonce is new.
func (s *state) written(w write) record {
	r := w.next
	r.version = version{number: w.on.number + 1}
	for r.version == s.recs[0].version || r.version == s.recs[1].version {
		r.version.history++
	}
	return r
}

// copiesUnderWay is what becomes of a write under way to the copy of A, and of one
// that is there and not in the other copy yet. It reports whether it was one of them.
func (x *stepper) copiesUnderWay(k int) bool {
	s := x.s
	w := s.writes[k]
	i := int(w.owner)
	switch w.state {
	case underWay:
		if s.n[0].down {
			break
		}
		t := *s
		if w.on == s.recs[0].version && s.copies.standing[0] == rules.Together {
			t.recs[0] = s.written(w)
			t.n[0].agreed = false
			w.on, w.state = t.recs[0].version, placed
		} else {
			w.state = refused
		}
		t.writes[k] = w
		if !w.attended {
			t.dropWrite(k)
		}
		x.say("the delayed %s write t%d of %s is %s -> %s", w.kind, w.term, name(i), w.state, x.recordText(t.recs[0]))
		x.emit(&t)
	case placed:
		t := *s
		if !x.readCopies(&t, i) {
			break
		}
		t.dropWrite(k)
		if t.recs[i].version == w.on {
			w.state = done
			x.say("%s learns: %s write t%d is done", name(i), w.kind, w.term)
			x.answer(&t, &w)
		} else {
			x.say("%s cannot learn what became of its %s write", name(i), w.kind)
		}
		x.emit(&t)
	default:
		return false
	}
	t := *s
	t.dropWrite(k)
	x.say("the %s write of %s is lost, or its answer", w.kind, name(i))
	x.emit(&t)
	if w.attended {
		t = *s
		t.writes[k].attended = false
		x.say("%s gives up waiting for its %s write", name(i), w.kind)
		x.emit(&t)
	}
	return true
}

// failCopies is a crash, after which the node is away until it starts, or the loss of
// a disk.
func (x *stepper) failCopies(i int) {
	s := x.s
	stop := func(t *state) {
		x.restart(t, i)
		t.n[i].down = true
		for k := 0; i == 0 && k < int(t.nWrites); {
			if t.writes[k].state == underWay {
				t.dropWrite(k) // with the connection
			} else {
				k++
			}
		}
	}
	if int(s.crashes) < x.m.Bounds.Crashes {
		t := *s
		t.crashes++
		stop(&t)
		x.say("%s dies", name(i))
		x.emit(&t)
	}
	if int(s.losses) < x.m.Bounds.DiskLosses && s.n[i].ident == 0 {
		t := *s
		t.losses++
		t.n[i] = node{ident: 1}
		stop(&t)
		t.recs[i], t.copies.standing[i] = record{}, rules.Together
		x.say("%s dies and LOSES ITS DISK", name(i))
		x.emit(&t)
	}
}

// start has a node come back. Without a say it needs the record (R6).
func (x *stepper) start(i int) {
	if x.s.copies.standing[i] == rules.GivenUp {
		return
	}
	t := *x.s
	t.n[i].down = false
	if !t.n[i].admitted {
		if !t.sees() {
			return
		}
		if m := rules.Meet(x.m.Switches, t.side(i), t.side(1-i)); m.Step == rules.StepOwn {
			x.putCopy(&t, i, m.Copy)
		}
		if !x.readCopies(&t, i) {
			x.text = ""
			return
		}
		t.n[i].term = uint8(rules.FirstTerm(x.m.Switches, uint64(t.n[i].term), toRecord(*t.at(i))))
	}
	x.say("%s starts in term %d", name(i), t.n[i].term)
	x.emit(&t)
}

// cuts is what happens to the network.
func (x *stepper) cuts() {
	next := map[Network][]cut{OneCutOff: {cutOffA, cutOffB}, CutApart: {cutApart}}[x.m.Bounds.Copies]
	switch x.s.copies.cut {
	case notCut:
	case healed:
		return
	default:
		next = []cut{healed}
	}
	for _, c := range next {
		t := *x.s
		t.copies.cut = c
		x.say("THE NETWORK: %s", [...]string{"", "A is cut off", "B is cut off", "the managers are cut apart", "whole again"}[c])
		x.emit(&t)
	}
}

// relativeCopies counts versions from the older copy, and makes all others one.
func relativeCopies(s *state) {
	a, b := s.recs[0].version, s.recs[1].version
	na, nb := version{number: 1}, version{number: 1}
	switch {
	case a == b:
	case a.number > b.number:
		na.number = 2
	case a.number < b.number:
		nb.number = 2
	default:
		nb.history = 1
	}
	if a == (version{}) {
		na = a
	}
	if b == (version{}) {
		nb = b
	}
	rel := func(v *version) {
		switch *v {
		case version{}:
		case a:
			*v = na
		case b:
			*v = nb
		default:
			*v = version{}
		}
	}
	for i := range s.n {
		s.n[i].mark = version{}
		if s.n[i].phase == rules.PhaseNone {
			s.n[i].on = version{}
		}
		rel(&s.n[i].on)
	}
	for k := range s.writes[:s.nWrites] {
		rel(&s.writes[k].on)
	}
	s.recs[0].version, s.recs[1].version = na, nb
}
