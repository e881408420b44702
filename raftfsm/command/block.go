package command

import (
	"encoding/binary"

	"github.com/futago/futago/internal/event/trapblock"
	"github.com/futago/futago/internal/futago"
)

// Payload of a TrapBatch, version 2: that of version 1, followed by
//
//	for each body: flags (1: claim, recipe << 2, framed << 4), content (16 bytes),
//	    host XOR that of the body before, stamp minus that of the body before
//	length of the frame, frame
//
// A framed body has no trap of its own. The log takes this from cluster version 3 on.
var blockForm = form{"TrapBatch", 2, "0.3.0", nil}

const (
	minClaim    = 1 + 16 + 1 + 1
	recipeShift = 2
	framedBit   = 1 << 4
)

func (t *TrapBatch) appendBlock(b []byte) ([]byte, error) {
	if !t.validBlock() {
		return nil, futago.Errorf(futago.CodeInvalid, "trap batch: its claims do not match its bodies")
	}
	previous := &trapblock.Claim{}
	for i := range t.Block.Claims {
		c := &t.Block.Claims[i]
		flags := c.Flags | byte(c.Recipe)<<recipeShift
		if c.Framed {
			flags |= framedBit
		}
		b = append(append(b, flags), c.Content[:]...)
		b = binary.AppendVarint(binary.AppendUvarint(b, c.Host^previous.Host), c.Stamp-previous.Stamp)
		previous = c
	}
	return append(binary.AppendUvarint(b, uint64(len(t.Block.Frame))), t.Block.Frame...), nil
}

func (t *TrapBatch) readBlock(r *reader) {
	t.Block.Claims = resized(t.Block.Claims, len(t.Bodies))
	previous := &trapblock.Claim{}
	for i := range t.Block.Claims {
		c, flags := &t.Block.Claims[i], r.byte()
		c.Flags, c.Recipe, c.Framed = flags%(1<<recipeShift), trapblock.Recipe(flags%framedBit>>recipeShift), flags&framedBit != 0
		copy(c.Content[:], r.bytes(uint64(len(c.Content))))
		c.Host, c.Stamp = previous.Host^r.uvarint(), previous.Stamp+r.varint()
		r.bad, previous = r.bad || flags >= 2*framedBit, c
	}
	if n := r.uvarint(); n > 0 {
		t.Block.Frame = r.bytes(n)
	}
	r.bad = r.bad || !t.validBlock()
}

// validBlock reports whether the traps are either all in the frame or all in their bodies.
func (t *TrapBatch) validBlock() bool {
	framed := len(t.Block.Frame) > 0
	if len(t.Block.Claims) != len(t.Bodies) || framed && len(t.Copies) > trapblock.MaxCopies {
		return false
	}
	for i := range t.Bodies {
		if c := &t.Block.Claims[i]; c.Framed && !framed || framed && len(t.Bodies[i].Trap) > 0 || c.Recipe >= trapblock.Recipes {
			return false
		}
	}
	return true
}
