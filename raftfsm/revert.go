package raftfsm

import "context"

// Applied gives the third vote a committed position that survives a restart.
func (g greeter) Applied() (term, index uint64) {
	a := g.n.machine.Applied()
	return a.Term, a.Index
}

// PeerStarting reports whether the other manager is still opening its database.
func (g greeter) PeerStarting(ctx context.Context) bool {
	h, err := g.n.Ask(ctx, g.n.member.Peer(), 0)
	return err == nil && h.Role == "starting"
}
