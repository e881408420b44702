package raftfsm

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
)

// contacts is what the requests between the members have shown. [inbound] and
// [outbound] take the notes.
type contacts struct {
	self futago.MemberID
	off  switches

	mu sync.Mutex // guards everything below
	// leader is who led last; heard is when its last request came in, or this member's
	// own lead ended, and commit how much of the log it had committed. What comes from
	// a term below floor is not heeded, and so not heard.
	leader futago.MemberID
	heard  time.Time
	commit uint64
	floor  uint64
	// byPeer is when the last request of the other manager as a leader came in.
	byPeer time.Time

	// stands is when this member began to stand for election, if that is after
	// heard, and ordered whether it was told to and did not wait for its timer.
	stands    time.Time
	ordered   bool
	orderedAt time.Time

	// answers holds, for this member's leadership of answersIn, the start of the
	// youngest request that each of the others answered; highest is the highest
	// term of their answers.
	answers   map[futago.MemberID]time.Time
	answersIn uint64
	highest   uint64
	// unanswered is how long no member had answered when this member's leadership ended.
	unanswered time.Duration
}

// switches take rules out of force, for the proof that tests would notice; see package
// rulesoff.
type switches struct {
	// ProofByAnswer: a proof counts from when its answer came in.
	ProofByAnswer bool
}

func newContacts(self futago.MemberID) *contacts {
	// What this member has answered to the other manager before a restart it has
	// forgotten.
	return &contacts{self: self, byPeer: time.Now(), answers: map[futago.MemberID]time.Time{}}
}

// cameIn notes a request, before anybody can answer it.
func (c *contacts) cameIn(command any) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	switch q := command.(type) {
	case *raft.AppendEntriesRequest:
		c.led(futago.MemberID(q.ID), q.Term, now)
		c.commit = max(c.commit, q.LeaderCommitIndex)
	case *raft.InstallSnapshotRequest:
		c.led(futago.MemberID(q.ID), q.Term, now)
	case *raft.TimeoutNowRequest:
		c.orderedAt = now
	}
}

// led notes the request of a leader. One of the past counts for byPeer too: it may
// take any answer for a proof. The caller holds mu.
func (c *contacts) led(by futago.MemberID, term uint64, now time.Time) {
	if by == c.self.Peer() {
		c.byPeer = now
	}
	if term >= c.floor {
		c.leader, c.floor, c.heard = by, term, now
	}
}

// asks notes a request for a vote, or for a pre-vote, before it is sent by this
// member in term.
func (c *contacts) asks(term uint64, ordered bool) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.floor = max(c.floor, term)
	if c.stands.After(c.heard) {
		return // in the next round already
	}
	c.stands, c.ordered = now, ordered
	if ordered && c.orderedAt.After(c.heard) {
		c.stands = c.orderedAt
	}
}

// answered notes that a member has answered a request that this one, as the leader
// of term, began at start. It is a proof of that leadership if it was given in the
// same term, and for the moment of the start alone: what has happened while the
// answer was on its way nobody knows (R8).
func (c *contacts) answered(by futago.MemberID, start time.Time, term, answerTerm uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.off.ProofByAnswer {
		start = time.Now()
	}
	c.highest = max(c.highest, answerTerm)
	if term > c.answersIn {
		clear(c.answers)
		c.answersIn = term
	}
	if answerTerm == term && term == c.answersIn && start.After(c.answers[by]) {
		c.answers[by] = start
	}
}

// proof returns the start of the youngest request that a member has answered in
// this one's leadership of term, or zero.
func (c *contacts) proof(by futago.MemberID, term uint64) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.answersIn != term {
		return time.Time{}
	}
	return c.answers[by]
}

// heardPeer is when the other manager was last heard as a leader.
func (c *contacts) heardPeer() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byPeer
}

// following returns when the last leader was heard, and what it had committed.
func (c *contacts) following() (heard time.Time, commit uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.heard, c.commit
}

// surpassed reports whether another member has answered in a higher term.
func (c *contacts) surpassed(term uint64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.highest > term
}

// won returns the time line of the election that this member has just won.
func (c *contacts) won(term uint64, now time.Time) Reign {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := Reign{Term: term, From: c.leader, Heard: c.heard, Campaign: now, Elected: now}
	if c.leader == c.self {
		r.unanswered = c.unanswered
	}
	if c.stands.After(c.heard) {
		r.Campaign, r.Transferred = c.stands, c.ordered
	}
	if term >= c.floor {
		c.leader, c.floor, c.heard = c.self, term, now
	}
	return r
}

// lost notes the end of this member's leadership.
func (c *contacts) lost(now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.leader == c.self {
		c.heard, c.unanswered = now, 0
		if c.answersIn == c.floor && len(c.answers) > 0 {
			c.unanswered = max(0, now.Sub(slices.MaxFunc(slices.Collect(maps.Values(c.answers)), time.Time.Compare)))
		}
	}
}
