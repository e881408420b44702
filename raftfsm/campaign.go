package raftfsm

import (
	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
)

// Campaign has this member stand for election at once, for the leader of term is
// dead: its controller said so. It is heeded only by a follower of exactly that
// leader in that term; otherwise, and when the data directory has no say (R6), it
// returns an error that says why. It returns when Raft has taken the hint, and not
// before Raft's own write of the log has ended.
//
// It is a hint. A wrong one costs an election, and never a change that was
// acknowledged: Raft and the third vote decide as ever.
func (n *Node) Campaign(term uint64, leader futago.MemberID) error {
	// One at a time: a second order would reach a member that leads already, and
	// end its lead.
	n.campaigns.Lock()
	defer n.campaigns.Unlock()
	if err := n.follows(term, leader); err != nil {
		return err
	}
	n.PeerDied()
	if err := n.stand(); err != nil {
		return futago.Errorf(futago.CodeConflict, "member %s does not stand for election", n.member).Wrap(err)
	}
	return nil
}

// stand gives this member's Raft the order that a leader gives who hands over: no
// pre-vote, and the others vote although they know a leader.
func (n *Node) stand() error {
	return n.inbound.ask(&raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}})
}

// standInstead has this member stand in the place of one that was told to and cannot
// win, for this one has more of the log: the dead leader's last entry may have reached
// the third member alone. Without it all would wait for their timers, in a cluster that
// has no leader any more.
func (n *Node) standInstead(q *raft.RequestVoteRequest) {
	n.campaigns.Lock()
	defer n.campaigns.Unlock()
	var last raft.Log
	if n.logs.GetLog(n.raft.LastIndex(), &last) != nil || n.raft.State() != raft.Follower || n.raft.CurrentTerm() != q.Term {
		return
	}
	// The request can arrive after the candidate has won with the other vote, and even
	// after its first entries. Another election would depose it.
	if _, won := n.Leader(); won || last.Term == q.Term {
		return
	}
	if last.Term < q.LastLogTerm || last.Term == q.LastLogTerm && last.Index <= q.LastLogIndex {
		return
	}
	if err := n.stand(); err != nil {
		n.log.Info("could not start an election on behalf of another member", "err", err)
	}
}

// follows returns nil if this member follows that leader in that term.
func (n *Node) follows(term uint64, leader futago.MemberID) error {
	state, now := n.raft.State(), n.raft.CurrentTerm()
	led, known := n.Leader()
	switch {
	case state != raft.Follower:
		return futago.Errorf(futago.CodeConflict, "member %s is not a follower but a %s, in term %d", n.member, role(state), now)
	case now != term:
		return futago.Errorf(futago.CodeConflict, "member %s is in term %d, not %d", n.member, now, term)
	case !known:
		return futago.Errorf(futago.CodeConflict, "member %s has no leader in term %d", n.member, term)
	case led != leader:
		return futago.Errorf(futago.CodeConflict, "member %s follows %s, not %q", n.member, led, leader)
	}
	return nil
}

// PeerDied says that the other manager's process is dead: its controller said so.
// A leader that has only the register left then goes on alone with the next change,
// and does not first find out. A wrong hint is forgotten at the next answer of the
// other manager.
func (n *Node) PeerDied() {
	if n.voter != nil {
		n.voter.PeerDied()
	}
}
