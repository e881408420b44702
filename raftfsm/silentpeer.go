package raftfsm

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/beat"
)

// writeWithoutPeer appends an empty entry each second while this member leads and its peer is
// silent, until ctx is done. A leader becomes the only holder when an entry needs the third vote.
// An idle one would otherwise stop with the register, however long the peer had been gone.
func (n *Node) writeWithoutPeer(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-beat.After(time.Second):
		}
		term, leads := n.leads()
		silent := time.Since(n.contacts.proof(n.member.Peer(), term)) >= n.timing.Heartbeat/2
		if leads && silent && n.acting.Load() && !n.holdsWithoutPeer() {
			n.raft.Barrier(n.timing.Heartbeat) // nobody waits for the result
		}
	}
}

// holdsWithoutPeer reports whether this member is the only holder, and no other manager has joined.
func (n *Node) holdsWithoutPeer() bool {
	return n.link.Paths(n.member.Peer()) == 0 && n.voter.Status().Solo
}

// yetToJoin reports whether another member has no address, in a cluster that has only this manager so far.
func (n *Node) yetToJoin(m futago.MemberID) bool {
	onlyManager := n.member != futago.MemberW && n.link.Paths(n.member.Peer()) == 0
	return onlyManager && m != n.member && n.link.Paths(m) == 0
}
