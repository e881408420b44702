package raftfsm

import (
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
)

// errIdleOver ends a delayed request of a leadership term that has ended meanwhile.
var errIdleOver = errors.New("the leadership term ended while the log was idle")

// idleTransport delays the requests that would tell a member nothing new. It never answers in
// a member's place, so to Raft it is only a slow network.
//
// The library repeats an empty append after each commit timeout, which is short so that
// followers apply soon. It also sends heartbeats to the register as often as to the peer,
// although the register's answer only matters once the peer is silent.
type idleTransport struct {
	closableTransport
	heartbeat time.Duration
	// leads reports whether this member still leads a term.
	leads func(term uint64) bool
	// peerProof is the start of the last request that the other manager answered in a term.
	// It is nil if the third vote is a member, which must hear every heartbeat.
	peerProof func(term uint64) time.Time
	closed    <-chan struct{}
	// gap expires a [heartbeatGap] after the last heartbeat that the other manager has answered.
	// It is nil if the library's own pause is short enough.
	gap *time.Timer
	// registerAsked is when the last heartbeat went to the register.
	registerAsked atomic.Pointer[time.Time]

	mu      sync.Mutex // guards what follows
	known   map[raft.ServerID]position
	absent  map[raft.ServerID]chan struct{} // closed when a heartbeat succeeds again
	written uint64                          // the last index whose write has begun
	urgent  int                             // handovers in progress
	news    chan struct{}                   // closed when a delayed append must go; nil if none waits
}

// position is what a member has confirmed to know.
type position struct{ term, last, commit uint64 }

func positionOf(q *raft.AppendEntriesRequest) position {
	return position{q.Term, q.PrevLogEntry + uint64(len(q.Entries)), q.LeaderCommitIndex}
}

// AppendEntries implements [raft.Transport].
func (t *idleTransport) AppendEntries(id raft.ServerID, to raft.ServerAddress, q *raft.AppendEntriesRequest, a *raft.AppendEntriesResponse) error {
	heartbeat, delayed := positionOf(q) == position{term: q.Term}, false
	register := id == raft.ServerID(futago.MemberW) && t.peerProof != nil
	back := t.absence(id)
	switch {
	case !t.leads(q.Term):
	case !heartbeat:
		delayed = t.awaitNews(id, q)
	case register:
		delayed = t.awaitSilentPeer(q.Term)
	}
	if delayed && !t.leads(q.Term) {
		return errIdleOver // the next leader would take it for a sign that this one still leads
	}
	err := t.closableTransport.AppendEntries(id, to, q, a)
	if err != nil && !heartbeat && !register {
		t.awaitReturn(back, q.Term)
	}
	peerAnswered := err == nil && heartbeat && !register
	if peerAnswered && t.gap != nil {
		t.gap.Reset(heartbeatGap(Timing{Heartbeat: t.heartbeat}))
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if heartbeat {
		t.heard(id, err)
	}
	if err != nil || !a.Success { // it may have restarted, and forgotten the commit index
		delete(t.known, id)
		t.wake()
	} else if !heartbeat {
		t.known[id] = positionOf(q)
	}
	return err
}

// awaitNews delays an append to a member that has the whole log and knows that it is committed.
// The wait ends when the next write begins, so the request travels while the leader flushes.
func (t *idleTransport) awaitNews(id raft.ServerID, q *raft.AppendEntriesRequest) (delayed bool) {
	t.mu.Lock()
	at := positionOf(q)
	if t.urgent > 0 || len(q.Entries) > 0 || t.known[id] != at || at.commit != at.last || t.written > at.last {
		t.mu.Unlock()
		return false
	}
	if t.news == nil {
		t.news = make(chan struct{})
	}
	news := t.news
	t.mu.Unlock()
	select {
	case <-news:
	case <-t.closed:
	case <-time.After(2 * t.heartbeat):
	}
	return true
}

// awaitSilentPeer delays a heartbeat to the register while the peer answers its own. The peer
// gets one at least every fifth of the timeout, so a quarter without an answer is silence.
// The register is still read in each half of the timeout.
func (t *idleTransport) awaitSilentPeer(term uint64) (delayed bool) {
	defer func() { t.registerAsked.Store(new(time.Now())) }()
	asked := t.registerAsked.Load()
	if asked == nil {
		return false
	}
	for limit := asked.Add(t.heartbeat * 9 / 20); ; delayed = true {
		wait := min(time.Until(limit), time.Until(t.peerProof(term).Add(t.heartbeat/4)))
		if wait <= 0 {
			return delayed
		}
		select {
		case <-t.closed:
			return true
		case <-time.After(wait):
		}
	}
}

// writing reports that entries up to an index are about to be written to the log.
func (t *idleTransport) writing(last uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.written = last
	t.wake()
}

// hurry ends the delay of appends until done is called. A handover waits for one, and
// blocks the writes that would release it.
func (t *idleTransport) hurry() (done func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.urgent++
	t.wake()
	return func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.urgent--
	}
}

// wake releases the delayed appends. The caller holds mu.
func (t *idleTransport) wake() {
	if t.news != nil {
		close(t.news)
		t.news = nil
	}
}

// delayWhenIdle wraps the node's transport. Call it before Raft starts.
func (n *Node) delayWhenIdle(inner closableTransport) closableTransport {
	t := &idleTransport{
		closableTransport: inner, heartbeat: n.timing.Heartbeat, closed: n.closed, known: map[raft.ServerID]position{},
		leads: func(term uint64) bool {
			r := n.reign.Load()
			return r != nil && r.Term == term
		},
	}
	if n.voter != nil {
		t.peerProof = func(term uint64) time.Time { return n.contacts.proof(n.member.Peer(), term) }
	}
	if n.silenceLimit() > n.timing.Heartbeat {
		t.gap = time.NewTimer(heartbeatGap(n.timing))
	}
	n.idle, n.logs.begins = t, t.writing
	return t
}
