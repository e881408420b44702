package store

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/store/internal/litedb"
)

// Old events are packed into compressed blocks. A block lies within one zone, all blocks
// precede all rows of table events, and the newest event is always a row.
const blocksSchema = `CREATE TABLE IF NOT EXISTS event_blocks (
  first INTEGER PRIMARY KEY, -- ID of the first event
  data  BLOB NOT NULL
);`

// A block ends at the first of these limits.
const (
	blockEvents = 1024
	blockBytes  = 256 << 10
)

func createTables(ctx context.Context, c *litedb.Conn, schema string) error {
	if err := c.Script(schema); err != nil {
		return err
	}
	sum, err := schemaSum(ctx, c)
	if err != nil {
		return err
	}
	return setMeta(c, "schema_sum", sum)
}

func hasBlocks(ctx context.Context, c *litedb.Conn) (bool, error) {
	return c.One(ctx, func(litedb.Row) error { return nil }, "SELECT 1 FROM sqlite_schema WHERE name = 'event_blocks'")
}

// firstRow returns the ID below which all events are packed.
func firstRow(ctx context.Context, c *litedb.Conn) (id uint64, err error) {
	id = math.MaxInt64
	_, err = c.One(ctx, func(r litedb.Row) error { id = uint64(r.Int(0)); return nil }, "SELECT id FROM events ORDER BY id LIMIT 1")
	return id, err
}

// eachBlock visits the blocks that may hold IDs of the range.
func (w eventRange) eachBlock(ctx context.Context, c *litedb.Conn, visit func([]packedEvent) error) error {
	if first, err := firstRow(ctx, c); err != nil || w.lo >= first {
		return err
	}
	if ok, err := hasBlocks(ctx, c); err != nil || !ok {
		return err
	}
	return c.Query(ctx, func(r litedb.Row) error {
		events, err := cmp.Or(w.decoder, new(blockDecoder)).decode(r.Bytes(1))
		if err != nil || events[0].ID != uint64(r.Int(0)) {
			return litedb.Corrupt(c.Path(), "the block of events from %d in %s is damaged", r.Int(0), c.Path()).Wrap(err)
		}
		return visit(events)
	}, `SELECT first, data FROM event_blocks
		WHERE first BETWEEN coalesce((SELECT max(first) FROM event_blocks WHERE first <= ?1), 0) AND ?2
		ORDER BY first `+w.order(), w.lo, w.hi)
}

// replaceBlock replaces the block that starts at an ID, if any, with events, if any.
func replaceBlock(c *litedb.Conn, first uint64, events []packedEvent) error {
	if _, err := c.Exec("DELETE FROM event_blocks WHERE first = ?", first); err != nil || len(events) == 0 {
		return err
	}
	data, err := encodeBlock(events)
	if err == nil {
		_, err = c.Exec("INSERT INTO event_blocks (first, data) VALUES (?, ?)", events[0].ID, data)
	}
	return err
}

// blockCursor finds packed events by ID. It keeps the last block, because successive
// IDs tend to be close. It is valid for one transaction.
type blockCursor struct {
	decoder blockDecoder
	events  []packedEvent
	dirty   bool
}

// find returns nil if the event is not in a block.
func (b *blockCursor) find(ctx context.Context, c *litedb.Conn, id uint64) (*packedEvent, error) {
	if n := len(b.events); n == 0 || id < b.events[0].ID || id > b.events[n-1].ID {
		if err := b.flush(c); err != nil {
			return nil, err
		}
		b.events = nil // decoding overwrites them, even if it fails
		if err := (eventRange{lo: id, hi: id, decoder: &b.decoder}).eachBlock(ctx, c, func(events []packedEvent) error { b.events = events; return nil }); err != nil {
			return nil, err
		}
	}
	if i, ok := slices.BinarySearchFunc(b.events, id, func(e packedEvent, id uint64) int { return cmp.Compare(e.ID, id) }); ok {
		return &b.events[i], nil
	}
	return nil, nil
}

// update replaces the receipts of a packed event, for a late copy or a replay.
func (b *blockCursor) update(c *litedb.Conn, r *Receipts) error {
	e, err := b.find(context.Background(), c, r.ID)
	if err != nil {
		return err
	}
	if e == nil {
		return futago.Errorf(futago.CodeCorrupt, "event %d is not in the database", r.ID)
	}
	e.set(r)
	b.dirty = true
	return nil
}

func (b *blockCursor) flush(c *litedb.Conn) error {
	if !b.dirty {
		return nil
	}
	b.dirty = false
	return replaceBlock(c, b.events[0].ID, b.events)
}

// maintain runs a local change between two of the state machine's transactions. It does
// nothing during a long read, when every write would only grow the WAL.
func (s *Store) maintain(ctx context.Context, step func(*generation) (bool, error)) (more bool, err error) {
	select {
	case s.writing <- struct{}{}:
		defer func() { <-s.writing }()
	case <-ctx.Done():
		return false, ctx.Err()
	}
	s.mu.Lock()
	g := s.gen
	s.mu.Unlock()
	if g == nil || s.longReads.Load() > 0 {
		return false, nil
	}
	if more, err = step(g); more {
		g.ckpt.committed()
	}
	return more, err
}

func (h history) Reclaim(ctx context.Context) (bool, error) {
	return h.s.maintain(ctx, func(g *generation) (bool, error) { return g.reclaimer.Step(ctx, g.writer) })
}

func (h history) Pack(ctx context.Context, horizon uint64, before int64) (bool, error) {
	return h.s.maintain(ctx, func(g *generation) (bool, error) {
		c := g.writer
		events, err := nextToPack(ctx, c, horizon, before)
		if err != nil || len(events) == 0 {
			return false, err
		}
		if _, err := c.Exec("BEGIN IMMEDIATE"); err != nil {
			return false, err
		}
		if _, err = c.Exec("DELETE FROM events WHERE id BETWEEN ? AND ?", events[0].ID, events[len(events)-1].ID); err == nil {
			err = replaceBlock(c, events[0].ID, events)
		}
		if err == nil {
			_, err = c.Exec("COMMIT")
		}
		if err != nil {
			_, _ = c.Exec("ROLLBACK") // SQLite may have done so already
		}
		return err == nil, err
	})
}

// nextToPack returns the oldest rows if their whole zone may be packed.
func nextToPack(ctx context.Context, c *litedb.Conn, horizon uint64, before int64) (events []packedEvent, err error) {
	raised, err1 := hasBlocks(ctx, c)
	first, err2 := firstRow(ctx, c)
	newest, err3 := newestEvent(ctx, c)
	if err := errors.Join(err1, err2, err3); err != nil || !raised || zoneEnd(first) >= min(horizon, newest) {
		return nil, err
	}
	old, err := c.One(ctx, func(litedb.Row) error { return nil }, "SELECT 1 FROM zones WHERE block = ? AND hi < ?", first>>zoneShift, before)
	if err != nil || !old {
		return nil, err
	}
	size := 0
	err = eventRange{lo: first, hi: zoneEnd(first)}.each(ctx, c, func(e *EventRow) error {
		events = append(events, packedEvent{*e, recipeOf(e)})
		if size += len(e.Trap); size >= blockBytes || len(events) == blockEvents {
			return litedb.ErrStop
		}
		return nil
	})
	return events, err
}

// checkBlocks compares the packed events with each other, the rows and the zone map.
func checkBlocks(ctx context.Context, c *litedb.Conn) error {
	rows, err := firstRow(ctx, c)
	if err != nil {
		return err
	}
	var last uint64
	return eventsFrom(0).eachBlock(ctx, c, func(events []packedEvent) error {
		var summary Tx
		for i := range events {
			summary.touchZone(&events[i].EventRow)
		}
		z, ordered := summary.zones[0], events[0].ID > last
		last = events[len(events)-1].ID
		covered, err := c.One(ctx, func(litedb.Row) error { return nil },
			"SELECT 1 FROM zones WHERE block = ? AND lo <= ? AND hi >= ? AND ~kinds & ? = 0 AND ~severities & ? = 0",
			z.block, z.lo, z.hi, z.kinds, z.severities)
		if err == nil && (!covered || !ordered || last >= rows) {
			return litedb.Corrupt(c.Path(), "%s is damaged: block %d does not agree with the other tables", c.Path(), z.block)
		}
		return err
	})
}
