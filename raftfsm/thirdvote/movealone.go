package thirdvote

import (
	"context"
	"errors"
	"math/rand/v2"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/internal/sole"
	"github.com/futago/futago/raftfsm/thirdvote/register"
)

// paired is a register with a copy on each manager.
type paired interface {
	// OwnCopy returns this manager's copy as a register of its own.
	OwnCopy() register.Register
}

// MoveAlone replaces the register of a manager that has never had a peer (R14). The caller admits
// none until it returns. After an error or a crash, one of the two registers is in use.
func (v *Voter) MoveAlone(ctx context.Context, address string) error {
	v.taking.Lock()
	defer v.taking.Unlock()
	current, err := v.reads.do(ctx)
	if err != nil {
		return futago.Errorf(futago.CodeUnavailable, "the register cannot be read").Wrap(err)
	}
	reg, err := v.cfg.Places.Open(address)
	if err != nil {
		return err
	}
	p := Place{Address: address}
	if p.Generation, err = v.continueIn(ctx, reg, current); err == nil {
		err = v.cfg.Places.Keep(p)
	}
	if err != nil {
		return errors.Join(err, reg.Close())
	}
	v.mu.Lock()
	v.place = p
	v.reg = reg
	v.opened = append(v.opened, reg)
	v.mu.Unlock()
	_, _ = v.reads.do(ctx) // for the status; the move is complete
	return nil
}

// continueIn writes the successor of the current record, and returns its generation.
func (v *Voter) continueIn(ctx context.Context, reg register.Register, current register.Record) (uint64, error) {
	copies, hasCopies := reg.(paired)
	if hasCopies {
		reg = copies.OwnCopy()
	}
	unusable := futago.Errorf(futago.CodeUnavailable, "the new register cannot be used")
	found, err := reg.Read(ctx)
	empty := errors.Is(err, register.ErrMissing)
	if err != nil && !empty {
		return 0, unusable.Wrap(err)
	}
	next, ok := sole.Successor(v.local(), current, found, rand.Uint32())
	next.Nonce = register.NewNonce()
	switch {
	case !ok:
		return 0, futago.Errorf(futago.CodeConflict, "the new register serves another cluster").
			WithAction("choose another name in the witness, or another directory on the share")
	case empty:
		_, err = reg.Create(ctx, next)
	case found.Generation == current.Generation && found.Version >= current.Version:
		return current.Generation, nil // the same register under another address
	default:
		_, err = reg.CompareAndSet(ctx, found, next)
	}
	if err != nil {
		return 0, unusable.Wrap(err)
	}
	return next.Generation, nil
}
