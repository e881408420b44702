package timeseries

import (
	"context"
	"errors"
	"slices"

	"github.com/futago/futago/internal/replica/samples"
)

// Limits of the chunks that one statement reads ahead.
const (
	aheadSeries = 128
	aheadBytes  = 256 << 10
)

// readAhead has the raw chunks of the series that a view is expected to read next.
type readAhead struct {
	order  []uint32
	chunks map[uint32][][]byte
}

var errAheadFull = errors.New("enough chunks have been read")

// eachChunk visits the raw chunks of a series. One that is large or out of turn is read alone.
func (v *view) eachChunk(ctx context.Context, series uint32, visit func([]byte) error) error {
	a := &v.ahead
	if len(v.raw) > 0 && len(a.order) > 1 && a.order[0] == series {
		if err := a.fill(ctx, v.db, v.raw); err != nil {
			return err
		}
	}
	chunks, found := a.chunks[series]
	if !found {
		return v.db.Chunks(ctx, v.raw, series, visit)
	}
	delete(a.chunks, series)
	return visitAll(chunks, visit)
}

func (a *readAhead) fill(ctx context.Context, r samples.Reader, blocks []uint32) error {
	next := a.order[:min(len(a.order), aheadSeries)]
	chunks, size := make([][][]byte, len(next)), 0
	complete := 0 // series
	err := r.ChunksOf(ctx, blocks, next, func(series uint32, data []byte) error {
		complete += slices.Index(next[complete:], series)
		chunks[complete] = append(chunks[complete], data)
		size += len(data)
		if size > aheadBytes {
			return errAheadFull
		}
		return nil
	})
	if err == nil {
		complete = len(next)
	} else if !errors.Is(err, errAheadFull) {
		return err
	}
	a.chunks = make(map[uint32][][]byte, complete)
	for i, series := range next[:complete] {
		a.chunks[series] = chunks[i]
	}
	a.order = a.order[complete:]
	return nil
}

// batchedReader reads the chunks of many series at once, for a caller that goes through them by rising ID.
type batchedReader struct {
	samples.Reader
	series []uint32
	// batches are for the first lists of blocks that were asked for.
	batches []*chunkBatch
}

type chunkBatch struct {
	blocks []uint32
	readAhead
}

const maxBatches = 4

// Chunks implements [samples.Reader].
func (r *batchedReader) Chunks(ctx context.Context, blocks []uint32, series uint32, visit func([]byte) error) error {
	i := slices.IndexFunc(r.batches, func(b *chunkBatch) bool { return slices.Equal(b.blocks, blocks) })
	if len(blocks) == 0 || (i < 0 && len(r.batches) == maxBatches) {
		return r.Reader.Chunks(ctx, blocks, series, visit)
	}
	if i < 0 {
		i = len(r.batches)
		r.batches = append(r.batches, &chunkBatch{blocks: blocks})
	}
	b := r.batches[i]
	chunks, found := b.chunks[series]
	if !found {
		next, _ := slices.BinarySearch(r.series, series)
		b.order = r.series[next:]
		if err := b.fill(ctx, r.Reader, blocks); err != nil {
			return err
		}
		chunks, found = b.chunks[series]
	}
	if !found {
		return r.Reader.Chunks(ctx, blocks, series, visit)
	}
	return visitAll(chunks, visit)
}

func visitAll(chunks [][]byte, visit func([]byte) error) error {
	for _, data := range chunks {
		if err := visit(data); err != nil {
			return err
		}
	}
	return nil
}
