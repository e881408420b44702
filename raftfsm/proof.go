package raftfsm

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
)

// Proof is what whoever holds an address for the leader must know (R8). Moments
// that are not known are zero; the others have a monotonic reading.
type Proof struct {
	Term   uint64
	Leader futago.MemberID // as far as this member knows
	// Acting: this member leads Term and has applied all that was acknowledged before.
	Acting bool
	// Fit: this member could lead now: it follows a leader, nearly caught up, and
	// has a say.
	Fit bool

	// Elected is when this member won Term, or a little later.
	Elected time.Time
	// Heard is when the last request of the other manager as a leader came in, of
	// whatever term; the start of this Node when none has.
	Heard time.Time
	// ByPeer and ByThird are the starts of the youngest proofs that this member leads
	// Term: of a request that the other manager answered in Term, and of one that the
	// third member answered, or of a look at the register. The only holder has a proof
	// at any moment.
	ByPeer, ByThird time.Time
}

// Proof returns what is known now. It asks nobody and does not wait.
func (n *Node) Proof() Proof {
	p := Proof{Heard: n.contacts.heardPeer(), Fit: n.fit()}
	p.Leader, _ = n.Leader()
	term, leads := n.leads()
	p.Term = term
	if !leads {
		return p
	}
	p.Leader = n.member
	if r := n.reign.Load(); r != nil && r.Term == term {
		p.Elected, p.Acting = r.Elected, n.acting.Load() && !r.Acting.IsZero()
	}
	p.ByPeer = n.contacts.proof(n.member.Peer(), term)
	if n.voter != nil {
		p.ByThird = n.voter.Evidence(term)
	} else {
		p.ByThird = n.contacts.proof(futago.MemberW, term)
	}
	return p
}

// A member is nearly caught up with so many entries missing from its log, and so
// many bytes of them waiting to be applied: one transaction.
const (
	fitEntries = 256
	fitBytes   = applyBytes
)

func (n *Node) fit() bool {
	heard, commit := n.contacts.following()
	_, known := n.Leader()
	return n.raft.State() == raft.Follower && known && time.Since(heard) < n.timing.Heartbeat &&
		n.raft.LastIndex()+fitEntries >= commit && n.logs.backlog.size() <= fitBytes &&
		(n.voter == nil || n.voter.Admitted()) && len(n.failure) == 0
}
