package pairing

import (
	"github.com/futago/futago/internal/event/trapblock"
	"github.com/futago/futago/raftfsm/command"
)

// AddClaims gives claims to a batch that has none. A controller of 0.8.0 begins each connection with such batches.
func AddClaims(b *command.TrapBatch) {
	if len(b.Block.Claims) > 0 {
		return
	}
	claims := make([]trapblock.Claim, len(b.Bodies))
	for i := range b.Bodies {
		body, complete := &b.Bodies[i], false
		claims[i], complete = ClaimOf(body)
		if !complete {
			body.Trap = nil
		} else if t, err := command.DecodeTrap(body.Trap); err == nil {
			claims[i] = trapblock.LoggedClaimOf(&t, trapblock.RecipeOf(&t, body.Kind, body.Source, body.Key))
		}
	}
	b.Block = trapblock.Batch{Claims: claims}
}

// Frame moves the traps of a batch with claims into one frame, if they are enough for that.
func Frame(b *command.TrapBatch) {
	traps, size := make([][]byte, 0, len(b.Bodies)), 0
	for i := range b.Bodies {
		if trap := b.Bodies[i].Trap; len(trap) > 0 {
			traps, size = append(traps, trap), size+len(trap)
		}
	}
	if len(traps) < trapblock.MinFramed || max(len(traps), len(b.Copies)) > trapblock.MaxCopies || size > trapblock.MaxBytes {
		return
	}
	block := &b.Block
	block.Frame = trapblock.AppendFrame(make([]byte, 0, size/4), traps)
	for i := range b.Bodies {
		block.Claims[i].Framed, b.Bodies[i].Trap = len(b.Bodies[i].Trap) > 0, nil
	}
}
