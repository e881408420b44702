package command

import (
	"slices"
	"sync"
)

// spareBatches has empty batches whose slices have capacity.
var spareBatches = sync.Pool{New: func() any { return new(TrapBatch) }}

// NewBatch returns an empty batch, with the memory of a recycled one if there is any.
func NewBatch() *TrapBatch {
	t, _ := spareBatches.Get().(*TrapBatch)
	return t
}

// Recycle lets NewBatch and Decode reuse a batch. The caller must not use it or its bodies,
// copies and claims again. Its traps and its frame stay valid.
func Recycle(t *TrapBatch) {
	clear(t.Bodies) // they would keep their traps in memory
	empty := TrapBatch{Bodies: t.Bodies[:0], Copies: t.Copies[:0]}
	empty.Block.Claims = t.Block.Claims[:0]
	*t = empty
	spareBatches.Put(t)
}

// EncodeBatch is [Encode] into the memory of buffer.
func EncodeBatch(buffer []byte, t *TrapBatch) ([]byte, error) {
	f, _ := formOf(t.EntryType()) // a batch has one
	return encodeInto(buffer, f, t)
}

// resized returns n elements with any contents, or nil for none.
func resized[T any](list []T, n int) []T {
	if n == 0 {
		return nil
	}
	return slices.Grow(list[:0], n)[:n]
}
