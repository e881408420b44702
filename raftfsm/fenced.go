package raftfsm

import (
	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/private"
)

// CaughtUp reports whether this member leads, or has caught up with its peer since it started.
func (n *Node) CaughtUp(k private.Key) bool {
	return n.Acting() || n.voter != nil && n.voter.CaughtUp(k)
}

// PeerFenced starts an election without waiting for the timeout. Like [Node.Campaign], it is a hint.
func (n *Node) PeerFenced(private.Key) error {
	n.campaigns.Lock()
	defer n.campaigns.Unlock()
	n.PeerDied()
	if n.raft.State() == raft.Leader {
		return nil
	}
	return n.stand()
}
