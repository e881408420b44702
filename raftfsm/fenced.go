package raftfsm

import (
	"github.com/hashicorp/raft"
)

// CaughtUp reports whether this member leads, or has caught up with its peer since it started.
func (n *Node) CaughtUp() bool {
	return n.Acting() || n.voter != nil && n.voter.CaughtUp()
}

// PeerFenced starts an election without waiting for the timeout. Like [Node.Campaign], it is a hint.
func (n *Node) PeerFenced() error {
	n.campaigns.Lock()
	defer n.campaigns.Unlock()
	n.PeerDied()
	if n.raft.State() == raft.Leader {
		return nil
	}
	return n.stand()
}
