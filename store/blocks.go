package store

import (
	"cmp"
	"context"
	"errors"
	"math"
	"sort"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

// Events are rows of table events, or in compressed blocks. No row lies within a block's range
// of IDs. A block without a span precedes all rows, and never has the newest event.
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

// layout says which tables for events a database has.
type layout int64

const (
	withBlocks layout = iota + 1
	withSpans
)

func layoutOf(ctx context.Context, c *litedb.Conn) (l layout, err error) {
	_, err = c.One(ctx, func(r litedb.Row) error { l = layout(r.Int(0)); return nil },
		"SELECT count(*) FROM sqlite_schema WHERE name IN ('event_blocks', 'event_spans')")
	return l, err
}

// firstRow returns the ID below which all events are packed.
func firstRow(ctx context.Context, c *litedb.Conn) (id uint64, err error) {
	id = math.MaxInt64
	_, err = c.One(ctx, func(r litedb.Row) error { id = uint64(r.Int(0)); return nil }, "SELECT id FROM events ORDER BY id LIMIT 1")
	return id, err
}

func damagedBlock(c *litedb.Conn, first uint64, err error) error {
	return litedb.Corrupt(c.Path(), "the block of events from %d in %s is damaged", first, c.Path()).Wrap(err)
}

// eachBlock visits the blocks that may hold IDs of the range.
func (w eventRange) eachBlock(ctx context.Context, c *litedb.Conn, visit func([]packedEvent) error) error {
	l, err := w.layout, error(nil)
	if l == 0 {
		l, err = layoutOf(ctx, c)
	}
	if l < withBlocks {
		return err
	}
	const blocks = " b.first BETWEEN coalesce((SELECT max(first) FROM event_blocks WHERE first <= ?1), 0) AND ?2"
	const rows = "coalesce((SELECT min(id) FROM events), ?2 + 1)"
	sql := "SELECT b.first, b.data, 0, x'' FROM event_blocks b WHERE ?1 < " + rows + " AND" + blocks
	if l == withSpans {
		sql = `SELECT b.first, b.data, coalesce(s.last, 0), coalesce(s.receipts, x'') FROM event_blocks b LEFT JOIN event_spans s USING (first)
			WHERE ?1 < coalesce(s.last + 1, ` + rows + ") AND" + blocks
	}
	return c.Query(ctx, func(r litedb.Row) error {
		events, err := w.readBlock(uint64(r.Int(0)), uint64(r.Int(2)), r.Bytes(1), r.Bytes(3))
		if err != nil {
			return damagedBlock(c, uint64(r.Int(0)), err)
		}
		return visit(events)
	}, sql+" ORDER BY b.first "+w.order(), w.lo, min(w.hi, math.MaxInt64-1))
}

// readBlock decodes a block, and compares it with its span unless last is 0.
func (w eventRange) readBlock(first, last uint64, data, receipts []byte) ([]packedEvent, error) {
	d := cmp.Or(w.decoder, new(blockDecoder))
	decode := w.decode
	if decode == nil {
		decode = d.decode
	}
	events, err := decode(data)
	if err != nil || events[0].ID != first || last != 0 && events[len(events)-1].ID != last {
		return nil, cmp.Or(err, errBlock)
	}
	if data[0] != chunkVersion {
		return events, nil
	}
	d.receipts = parseReceipts(d.receipts, first, last, receipts)
	if d.receipts == nil {
		return nil, errBlock
	}
	for i := range events {
		events[i].set(&d.receipts[i])
	}
	return events, nil
}

// unpackedRun returns how many IDs from the first on, which is in no block, are surely in none.
func unpackedRun(ctx context.Context, c *litedb.Conn, ids []uint64) (int, error) {
	if l, err := layoutOf(ctx, c); l < withBlocks {
		return len(ids), err
	}
	lo, hi := min(ids[0], ids[len(ids)-1]), max(ids[0], ids[len(ids)-1])
	// If the lowest is a row, only a block that begins among them can have any.
	rows, err := c.One(ctx, func(litedb.Row) error { return nil },
		"SELECT 1 FROM events WHERE id = ?1 AND NOT EXISTS (SELECT 1 FROM event_blocks WHERE first BETWEEN ?1 AND ?2)", lo, hi)
	if rows {
		return len(ids), nil
	}
	return 1, err
}

// replaceBlocks replaces the blocks that start at the IDs first to last with one of events, if any.
func replaceBlocks(ctx context.Context, c *litedb.Conn, first, last uint64, events []packedEvent) error {
	l, err := layoutOf(ctx, c)
	exec := func(needs layout, sql string, args ...any) {
		if err == nil && l >= needs {
			_, err = c.Exec(sql, args...)
		}
	}
	exec(withBlocks, "DELETE FROM event_blocks WHERE first BETWEEN ? AND ?", first, last)
	exec(withSpans, "DELETE FROM event_spans WHERE first BETWEEN ? AND ?", first, last)
	if err != nil || len(events) == 0 {
		return err
	}
	var data []byte
	data, err = encodeBlock(events)
	exec(withBlocks, "INSERT INTO event_blocks (first, data) VALUES (?, ?)", events[0].ID, data)
	exec(withSpans, insertSpan, events[0].ID, events[len(events)-1].ID, outlineOf(events))
	return err
}

// blockCursor finds packed events by ID. It keeps the last block, because successive
// IDs tend to be close. It is valid for one transaction.
type blockCursor struct {
	decoder blockDecoder
	events  []packedEvent
	dirty   bool
	layout  layout // as in eventRange
}

// find returns nil if the event is not in a block.
func (b *blockCursor) find(ctx context.Context, c *litedb.Conn, id uint64) (*packedEvent, error) {
	if n := len(b.events); n == 0 || id < b.events[0].ID || id > b.events[n-1].ID {
		if err := b.flush(c); err != nil { //nolint:contextcheck // apply is not interrupted
			return nil, err
		}
		b.events = nil // decoding overwrites them, even if it fails
		if err := (eventRange{lo: id, hi: id, layout: b.layout, decoder: &b.decoder}).eachBlock(ctx, c, func(events []packedEvent) error { b.events = events; return nil }); err != nil {
			return nil, err
		}
	}
	if i := sort.Search(len(b.events), func(i int) bool { return b.events[i].ID >= id }); i < len(b.events) && b.events[i].ID == id {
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
	return replaceBlocks(context.Background(), c, b.events[0].ID, b.events[0].ID, b.events)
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
	more, err = step(g)
	if more {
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
		if err != nil {
			return false, err
		} else if len(events) == 0 {
			return g.spanOldBlock(ctx)
		}
		if _, err := c.Exec("BEGIN IMMEDIATE"); err != nil {
			return false, err
		}
		if _, err = c.Exec("DELETE FROM events WHERE id BETWEEN ? AND ?", events[0].ID, events[len(events)-1].ID); err == nil {
			err = replaceBlocks(ctx, c, events[0].ID, events[len(events)-1].ID, events)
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

// nextToPack returns the oldest rows and loose chunks that follow each other, if their whole zone may be packed.
func nextToPack(ctx context.Context, c *litedb.Conn, horizon uint64, before int64) (events []packedEvent, err error) {
	l, err1 := layoutOf(ctx, c)
	first, err2 := firstRow(ctx, c)
	newest, err3 := newestEvent(ctx, c)
	if l == withSpans {
		var loose uint64
		loose, err = firstLoose(ctx, c)
		first = min(first, loose)
	}
	if err := errors.Join(err, err1, err2, err3); err != nil || l < withBlocks || zoneEnd(first) >= min(horizon, newest) {
		return nil, err
	}
	old, err := c.One(ctx, func(litedb.Row) error { return nil }, "SELECT 1 FROM zones WHERE block = ? AND hi < ?", first>>zoneShift, before)
	if err != nil || !old {
		return nil, err
	}
	w, size := eventRange{lo: first, hi: zoneEnd(first)}, 0
	if l == withSpans {
		if _, err := c.One(ctx, func(r litedb.Row) error { w.hi = uint64(r.Int(0)) - 1; return nil },
			"SELECT first FROM event_spans WHERE first BETWEEN ? AND ? AND NOT loose ORDER BY first LIMIT 1", w.lo, w.hi); err != nil {
			return nil, err
		}
	}
	add := func(list ...packedEvent) error {
		if len(events) > 0 && len(events)+len(list) > blockEvents {
			return litedb.ErrStop
		}
		events = append(events, list...)
		for i := range list {
			size += len(list[i].Trap)
		}
		if size >= blockBytes {
			return litedb.ErrStop
		}
		return nil
	}
	err = w.merged(ctx, c, func(e *EventRow) error { return add(packedEvent{*e, recipeOf(e)}) }, func(list []packedEvent) error { return add(list...) })
	return events, err
}

// checkBlocks compares the packed events with each other, the rows and the zone map.
func checkBlocks(ctx context.Context, c *litedb.Conn) error {
	var last uint64
	exists := func(sql string, args ...any) (bool, error) {
		return c.One(ctx, func(litedb.Row) error { return nil }, sql, args...)
	}
	l, err := layoutOf(ctx, c)
	if err != nil || l < withBlocks {
		return err
	}
	blocks := 0
	err = eventsFrom(0).eachBlock(ctx, c, func(events []packedEvent) error {
		var summary Tx
		for i := range events {
			summary.touchZone(&events[i].EventRow)
		}
		first, ordered := events[0].ID, events[0].ID > last
		last, blocks = events[len(events)-1].ID, blocks+1
		overlaps, err := exists("SELECT 1 FROM events WHERE id BETWEEN ? AND ?", first, last)
		covered := true
		for i := 0; i < len(summary.zones) && covered && err == nil; i++ {
			z := summary.zones[i]
			covered, err = exists("SELECT 1 FROM zones WHERE block = ? AND lo <= ? AND hi >= ? AND ~kinds & ? = 0 AND ~severities & ? = 0",
				z.block, z.lo, z.hi, z.kinds, z.severities)
		}
		wrongOutline := false
		if err == nil && l == withSpans {
			wrongOutline, err = exists("SELECT 1 FROM event_spans WHERE first = ? AND outline != ?", first, outlineOf(events))
		}
		if err == nil && (!covered || !ordered || overlaps || wrongOutline) {
			return litedb.Corrupt(c.Path(), "%s is damaged: block %d does not agree with the other tables", c.Path(), first>>zoneShift)
		}
		return err
	})
	if err != nil {
		return err
	}
	sql := "SELECT 1 WHERE (SELECT count(*) FROM event_blocks) != ?"
	if l == withSpans {
		sql += " OR EXISTS (SELECT 1 FROM event_spans WHERE first NOT IN (SELECT first FROM event_blocks))"
	}
	if lost, err := exists(sql, blocks); err != nil || !lost {
		return err
	}
	return litedb.Corrupt(c.Path(), "%s is damaged: a block of events is missing or misplaced", c.Path())
}
