package model

import (
	"hash/maphash"
	"testing"

	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/thirdvote/internal/revert"
)

// revertState adds one disk copy, and the state of R11 and R12, to the model.
type revertState struct {
	state
	floor    revert.Position
	disk     node
	owner    int
	copied   bool
	reverted bool
	current  bool // the reverted node has caught up with its peer
}

// revertSearch explores every schedule in which a disk returns to an earlier state once.
type revertSearch struct {
	off         revert.Switches
	peerAnswers bool
	seen        map[uint64]bool
	queue       []revertState
	violation   string
}

func logEnd(n *node) revert.Position {
	return revert.Position{Term: uint64(n.lastTerm()), Index: uint64(n.len)}
}

func (r *revertSearch) run() {
	m := &Model{Bounds: Bounds{Terms: 3, Log: 2}}
	r.seen = map[uint64]bool{}
	seed := maphash.MakeSeed()
	add := func(s revertState) {
		m.canonical(&s.state)
		s.current = s.current || s.reverted && r.peerAnswers && !logEnd(&s.n[s.owner]).Before(logEnd(&s.n[1-s.owner]))
		if h := maphash.Comparable(seed, s); !r.seen[h] {
			r.seen[h] = true
			r.queue = append(r.queue, s)
		}
	}
	for add(revertState{state: initial()}); len(r.queue) > 0 && r.violation == ""; r.queue = r.queue[1:] {
		s := r.queue[0]
		x := stepper{m: m}
		x.yield = func(next *state) {
			t := s
			t.state = *next
			// A schedule ends at a loss inside the window, which the rules permit.
			if r.allows(&s, &t) && (x.violation == "" || x.violation == "two leaders in one term") {
				add(t)
			}
		}
		x.successors(&s.state)
		for i, n := range s.n {
			if t := s; !r.peerAnswers && n.role == leader && n.ownTermCommitted() && s.recs[0].term <= n.term {
				t.floor = revert.Later(t.floor, revert.Position{Term: uint64(n.term), Index: uint64(n.commit)})
				add(t)
			}
			if t := s; !s.copied {
				x.restart(&t.state, i)
				t.disk, t.n[i], t.owner, t.copied = t.n[i], n, i, true
				add(t)
			}
		}
		if t := s; s.copied && !s.reverted {
			t.n[s.owner], t.disk, t.reverted = s.disk, node{}, true
			add(t)
		}
	}
}

// allows applies the rules to a step that elects a leader, and checks that leader's log.
func (r *revertSearch) allows(s, t *revertState) bool {
	for i := range t.n {
		n, peer := &t.n[i], &t.n[1-i]
		if n.role != leader || s.n[i].role == leader {
			continue
		}
		if revert.BelowFloor(r.off, logEnd(n), s.floor) {
			if !s.reverted {
				r.violation = "the floor blocks an intact manager"
			}
			return false
		}
		if r.peerAnswers && s.reverted && i == s.owner && !s.current && revert.Yields(r.off, logEnd(n), logEnd(peer)) {
			return false
		}
		// R13, with a gap that is wide enough.
		if !r.off.NoGap && !r.peerAnswers && s.reverted && i == s.owner && s.recs[0].holders == 3 && s.leaders>>n.term != 0 {
			return false
		}
		for k := range t.acked {
			switch {
			case n.log[k] == t.ackedTerm[k]:
				continue
			case uint64(k) < s.floor.Index:
				r.violation = "an entry below the floor is lost"
			case r.peerAnswers && i == s.owner && peer.log[k] == t.ackedTerm[k]:
				r.violation = "a peer that answers is overruled"
			}
			return false
		}
	}
	return true
}

func TestModel_RevertedDisk(t *testing.T) {
	tier.Lab(t)
	for name, c := range map[string]struct {
		search revertSearch
		want   string
	}{
		"peer silent":  {},
		"peer answers": {search: revertSearch{peerAnswers: true}},
		"without R11":  {revertSearch{off: revert.Switches{NoFloor: true}}, "an entry below the floor is lost"},
		"without R13":  {revertSearch{off: revert.Switches{NoGap: true}}, "an entry below the floor is lost"},
		"without R12":  {revertSearch{off: revert.Switches{NoPeer: true}, peerAnswers: true}, "a peer that answers is overruled"},
	} {
		t.Run(name, func(t *testing.T) {
			c.search.run()
			t.Logf("%d states", len(c.search.seen))
			if c.search.violation != c.want {
				t.Errorf("found %q, want %q", c.search.violation, c.want)
			}
		})
	}
}
