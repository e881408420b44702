package store

import (
	"context"
	"fmt"
	"math"
	"slices"
	"sync"

	"github.com/futago/futago/internal/event/trapblock"
	"github.com/futago/futago/store/internal/litedb"
)

// spansSchema describes the blocks that were written from format 7 on.
const spansSchema = `CREATE TABLE IF NOT EXISTS event_spans (
  first    INTEGER PRIMARY KEY, -- as in event_blocks
  last     INTEGER NOT NULL,
  loose    INTEGER NOT NULL,    -- 1 for a chunk that is worth packing
  outline  BLOB NOT NULL,
  receipts BLOB                 -- of a chunk
);
CREATE INDEX IF NOT EXISTS loose_chunks ON event_spans (first) WHERE loose;`

// insertSpan is for a packed block.
const insertSpan = "INSERT INTO event_spans VALUES (?, ?, 0, ?, NULL)"

// A chunk stays as it arrived if it has this many events, and a quarter of its traps at most are unused.
const denseChunk = 192

// chunk is one that a transaction writes, or whose receipts it has read.
type chunk struct {
	tx       *Tx
	receipts []Receipts
	dirty    bool // the receipts

	// These are for a new chunk.
	frame    []byte
	parts    int
	heads    chunkHeads
	outline  outlineWriter
	unstored bool
}

// Chunk returns what stores the events of a log entry with a frame of so many traps. The
// frame must stay unchanged until the end of the transaction.
func (tx *Tx) Chunk(frame []byte, parts int) trapblock.Chunk[EventRow] {
	c := newChunk()
	c.tx, c.frame, c.parts = tx, frame, parts
	return c
}

// spareChunks has empty chunks with the memory of earlier transactions.
var spareChunks = sync.Pool{New: func() any { return new(chunk) }}

func newChunk() *chunk {
	c, _ := spareChunks.Get().(*chunk)
	return c
}

// recycleChunks is for the end of a transaction.
func (tx *Tx) recycleChunks() {
	for _, c := range tx.chunks {
		empty := chunk{receipts: c.receipts[:0]}
		for i, column := range c.heads.columns {
			empty.heads.columns[i] = column[:0]
		}
		*c = empty
		spareChunks.Put(c)
	}
	tx.chunks, tx.lastChunk = nil, nil
}

// Add implements [trapblock.Chunk].
func (c *chunk) Add(e *EventRow, part int, recipe trapblock.Recipe) error {
	if len(c.receipts) == 0 {
		c.receipts, c.tx.chunks = slices.Grow(c.receipts, c.parts), append(c.tx.chunks, c)
	} else if last := c.receipts[len(c.receipts)-1].ID; e.ID != last+1 {
		return fmt.Errorf("event %d does not follow %d in its chunk", e.ID, last)
	}
	c.heads.add(e, part, recipe)
	c.outline.add(e)
	c.receipts, c.unstored = append(c.receipts, e.receipts()), true
	c.tx.touchZone(e)
	return nil
}

func (c *chunk) find(id uint64) *Receipts {
	if i := id - c.receipts[0].ID; i < uint64(len(c.receipts)) {
		return &c.receipts[i]
	}
	return nil
}

// ChunkReceipts returns the receipts of an event if that is in a chunk, or nil.
func (tx *Tx) ChunkReceipts(id uint64) (*Receipts, error) {
	c, err := tx.chunkOf(id)
	if c == nil {
		return nil, err
	}
	return c.find(id), nil
}

// maxOpenChunks bounds the chunks that a transaction searches for each receipt.
const maxOpenChunks = 64

func (tx *Tx) chunkOf(id uint64) (found *chunk, err error) {
	if c := tx.lastChunk; c != nil && c.find(id) != nil {
		return c, nil
	}
	for _, c := range tx.chunks {
		if c.find(id) != nil {
			tx.lastChunk = c
			return c, nil
		}
	}
	if tx.spanned == nil {
		last, err := lastSpanned(context.Background(), tx.c)
		tx.spanned = &last
		if err != nil {
			return nil, err
		}
	}
	if id > *tx.spanned {
		return nil, nil
	}
	_, err = tx.c.One(context.Background(), func(r litedb.Row) error {
		first, last := uint64(r.Int(0)), uint64(r.Int(1))
		if id > last || len(r.Bytes(2)) == 0 {
			return nil
		}
		found = newChunk()
		found.receipts = parseReceipts(found.receipts, first, last, r.Bytes(2))
		if found.receipts == nil {
			return damagedBlock(tx.c, first, errBlock)
		}
		return nil
	}, "SELECT first, last, receipts FROM event_spans WHERE first <= ? ORDER BY first DESC LIMIT 1", id)
	if err != nil || found == nil {
		return nil, err
	}
	if len(tx.chunks) >= maxOpenChunks {
		err = tx.closeChunks()
	}
	tx.chunks, tx.lastChunk = append(tx.chunks, found), found
	return found, err
}

// closeChunks writes the chunks and forgets them, except for the newest one, which may still grow.
func (tx *Tx) closeChunks() error {
	err := tx.flushChunks()
	var newest []*chunk
	for _, c := range tx.chunks {
		if c.frame != nil {
			newest = append(newest[:0], c)
		}
	}
	tx.chunks, tx.lastChunk, tx.spanned, tx.block.events = newest, nil, nil, nil
	return err
}

func (tx *Tx) flushChunks() error {
	for _, c := range tx.chunks {
		if err := c.flush(tx); err != nil {
			return err
		}
	}
	return nil
}

func (c *chunk) flush(tx *Tx) (err error) {
	if !c.unstored && !c.dirty {
		return nil
	}
	n := len(c.receipts)
	first, receipts := c.receipts[0].ID, appendReceipts(make([]byte, 0, 8*n), c.receipts)
	if !c.unstored {
		_, err = tx.c.Exec("UPDATE event_spans SET receipts = ? WHERE first = ?", receipts, first)
	} else if err = ensureSpans(context.Background(), tx.c); err != nil {
		return err
	} else if _, err = tx.c.Exec("INSERT OR REPLACE INTO event_blocks (first, data) VALUES (?, ?)", first, encodeChunk(first, &c.heads, c.frame)); err == nil {
		loose := 0
		if n < denseChunk || 4*n < 3*c.parts {
			loose = 1
		}
		_, err = tx.c.Exec("INSERT OR REPLACE INTO event_spans VALUES (?, ?, ?, ?, ?)", first, c.receipts[n-1].ID, loose, c.outline.bytes(), receipts)
	}
	c.unstored, c.dirty = false, false
	return err
}

// ensureSpans creates the tables of chunks, which an excerpt of a history lacks.
func ensureSpans(ctx context.Context, c *litedb.Conn) error {
	if l, err := layoutOf(ctx, c); err != nil || l == withSpans {
		return err
	}
	return createTables(ctx, c, blocksSchema+spansSchema)
}

// lastSpanned returns the last ID of the newest block that has a span, or 0.
func lastSpanned(ctx context.Context, c *litedb.Conn) (id uint64, err error) {
	if l, err := layoutOf(ctx, c); l < withSpans {
		return 0, err
	}
	_, err = c.One(ctx, func(r litedb.Row) error { id = uint64(r.Int(0)); return nil }, "SELECT last FROM event_spans ORDER BY first DESC LIMIT 1")
	return id, err
}

// firstLoose returns the first ID of the oldest chunk that is worth packing.
func firstLoose(ctx context.Context, c *litedb.Conn) (id uint64, err error) {
	id = math.MaxInt64
	_, err = c.One(ctx, func(r litedb.Row) error { id = uint64(r.Int(0)); return nil }, "SELECT first FROM event_spans WHERE loose ORDER BY first LIMIT 1")
	return id, err
}
