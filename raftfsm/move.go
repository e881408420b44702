package raftfsm

import (
	"context"

	"github.com/futago/futago/internal/futago"
)

// MoveRegister has both managers use the register at another address, while they
// work; see [thirdvote.Voter.Move].
func (n *Node) MoveRegister(ctx context.Context, address string) error {
	if n.voter == nil {
		return futago.Errorf(futago.CodeInvalid, "the third vote of this cluster is a manager, not a register").
			WithAction("replace it with another host, using a join token (futago token join --member w)")
	}
	return n.voter.Move(ctx, address)
}

// MoveRegisterAlone is MoveRegister before a second manager has joined; see [thirdvote.Voter.MoveAlone].
func (n *Node) MoveRegisterAlone(ctx context.Context, address string) error {
	if n.voter == nil {
		return n.MoveRegister(ctx, address)
	}
	return n.voter.MoveAlone(ctx, address)
}
