package raftfsm

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
)

// ErrNoHandover says that leadership could not be given to another manager.
var ErrNoHandover = errors.New("leadership could not be transferred")

// Switch hands leadership to the other manager: a planned switch. It waits for a
// while until that one is able to lead, during which this member goes on; from then
// on changes wait for the new leader. If that does not come to pass, this member
// leads as before.
//
// Errors: CodeNotLeader on a standby, CodeUnavailable when the other one cannot
// take it.
func (n *Node) Switch(ctx context.Context) error {
	if !n.acting.Load() {
		e := futago.Errorf(futago.CodeNotLeader, "member %s is not the leader", n.member)
		e.Leader, _ = n.Leader()
		return e
	}
	ctx, cancel := context.WithTimeout(ctx, n.timing.BatchTimeout())
	defer cancel()
	if err := n.handOver(ctx); err != nil {
		code := futago.CodeUnavailable
		if errors.As(err, new(unconfirmedError)) {
			code = futago.CodeUnknown
		}
		return futago.Errorf(code, "manager %s did not take over", n.member.Peer()).
			WithAction("see futago status: it must be reachable and caught up").Wrap(err)
	}
	return nil
}

// errNotReady says that a manager is there, and could not lead now.
var errNotReady = errors.New("not ready to lead")

// handOver gives the lead to the first other manager that could have it at once. It
// waits until ctx ends for one that is there and is not ready yet.
func (n *Node) handOver(ctx context.Context) error {
	for {
		m, err := n.successor(ctx)
		if err == nil {
			return n.transferTo(m)
		}
		if !errors.Is(err, errNotReady) {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-n.closed:
			return err
		case <-time.After(n.timing.Heartbeat / 10):
		}
	}
}

// giveAway has a manager lead in this third member's place, if one can.
func (n *Node) giveAway(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, n.timing.Heartbeat)
	defer cancel()
	return n.handOver(ctx)
}

// successor asks the other managers at the same time, and returns the first one
// that is fit to lead. That comes before the library's hand-over, which stops all
// changes before it looks whether there is anybody.
func (n *Node) successor(ctx context.Context) (futago.MemberID, error) {
	ctx, cancel := context.WithTimeout(ctx, n.timing.Heartbeat)
	defer cancel()
	type answer struct {
		from futago.MemberID
		err  error
	}
	answers := make(chan answer, 2)
	asked := 0
	for m := range n.peers {
		if m == futago.MemberW {
			continue
		}
		asked++
		n.pending.Go(func() {
			h, err := n.askFit(ctx, m)
			if err == nil && (!h.Fit || h.Leader != n.member) {
				err = fmt.Errorf("manager %s is %w: it has entry %d of %d, and has applied %d", m, errNotReady, h.LastLog, n.raft.LastIndex(), h.Applied)
			}
			answers <- answer{m, err}
		})
	}
	errs := []error{ErrNoHandover}
	for range asked {
		a := <-answers
		if a.err == nil {
			return a.from, nil
		}
		errs = append(errs, a.err)
	}
	return "", errors.Join(errs...)
}

// transferTo has m take the lead. The library's own call may hang, and would choose
// the third vote, so that m is named and the wait bounded.
func (n *Node) transferTo(m futago.MemberID) error {
	term := n.raft.CurrentTerm()
	n.handedOver.Store(term)
	defer n.idle.hurry()()
	f := n.raft.LeadershipTransferToServer(raft.ServerID(m), raft.ServerAddress(m))
	done := make(chan error, 1)
	go func() { done <- f.Error() }() // ends at the latest with Raft's shutdown
	var err error
	select {
	case err = <-done:
	case <-time.After(3 * n.timing.Heartbeat):
		err = fmt.Errorf("%w to %s: no answer in time", ErrNoHandover, m)
	}
	if err != nil {
		n.handedOver.CompareAndSwap(term, 0)
		return unconfirmedError{err}
	}
	return nil
}

// unconfirmedError is the failure of a transfer that has begun. The successor may still take over.
type unconfirmedError struct{ error }

func (e unconfirmedError) Unwrap() error { return e.error }
