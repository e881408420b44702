package store

import (
	"context"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/store/internal/litedb"
)

// History returns the store as retention uses it.
func (s *Store) History() retention.History { return history{s} }

// Expiry deletes what retention selected.
func (tx *Tx) Expiry() retention.Tx { return expiryTx{tx} }

// One log entry deletes events of one zone, and stays within these limits.
const (
	expireBytes      = 2 << 20
	expireMilestones = 2000
)

type history struct{ s *Store }

func zoneEnd(id uint64) uint64 { return id | (1<<zoneShift - 1) }

// mayExpire reports whether the zone can hold an expired event.
func (z zone) mayExpire(q *retention.Query) bool {
	swept := zoneEnd(uint64(z.block)<<zoneShift) < q.Swept.Below
	for k := range q.Cutoffs {
		for s, cutoff := range q.Cutoffs[k] {
			if swept && z.hi < q.Swept.Cutoffs[k][s] {
				continue
			}
			if z.lo < cutoff && z.kinds&bit(uint8(k)) != 0 && z.severities&bit(uint8(s)) != 0 {
				return true
			}
		}
	}
	return false
}

// nextExpiring returns the first ID, from an ID on, of a zone that may hold expired events.
func nextExpiring(ctx context.Context, c *litedb.Conn, q *retention.Query) (id uint64, err error) {
	id = math.MaxInt64
	err = c.Query(ctx, func(r litedb.Row) error {
		if !(zone{r.Int(0), r.Int(1), r.Int(2), r.Int(3), r.Int(4)}).mayExpire(q) {
			return nil
		}
		id = max(q.From, uint64(r.Int(0))<<zoneShift)
		return litedb.ErrStop
	}, "SELECT block, lo, hi, kinds, severities FROM zones WHERE block >= ? ORDER BY block", q.From>>zoneShift)
	return id, err
}

func (h history) Expired(ctx context.Context, q retention.Query) (sel retention.Selection, err error) {
	err = h.s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		newest, err := newestEvent(ctx, c)
		if err != nil {
			return err
		}
		from, err := nextExpiring(ctx, c, &q)
		if err != nil || from >= newest {
			return err
		}
		sel.Next = zoneEnd(from) + 1
		size, adjacent := 0, false
		return eventRange{lo: from, hi: min(sel.Next, newest) - 1}.each(ctx, c, func(e *EventRow) error {
			if size >= expireBytes {
				sel.Next = e.ID
				return litedb.ErrStop
			}
			size += len(e.Trap)
			if !q.Cutoffs.Expired(e.Kind, e.Severity, q.Arrival(e.ID, e.At)) {
				adjacent = false
				return nil
			}
			if !adjacent {
				sel.Ranges = append(sel.Ranges, [2]uint64{e.ID})
			}
			sel.Ranges[len(sel.Ranges)-1][1], adjacent = e.ID, true
			sel.Count++
			sel.Newest = max(sel.Newest, q.Arrival(e.ID, e.At))
			if !q.WithEvents {
				return nil
			}
			ev, err := e.Event()
			sel.Events = append(sel.Events, ev)
			return err
		})
	})
	return sel, err
}

func (h history) OldMilestones(ctx context.Context, before time.Time) (uint64, error) {
	n, err := h.number(ctx, "SELECT max(log_index) FROM (SELECT log_index, log_time FROM milestones ORDER BY log_index LIMIT +?) WHERE log_time < ?",
		expireMilestones, nanoseconds(before))
	return uint64(n), err
}

type expiryTx struct{ *Tx }

func (tx expiryTx) DeleteMilestones(through uint64) error {
	_, err := tx.c.Exec("DELETE FROM milestones WHERE log_index <= ?", through)
	return err
}

func (tx expiryTx) DeleteEvents(ranges [][2]uint64, deleted func(futago.Key, uint64)) error {
	if len(ranges) == 0 {
		return nil
	}
	if err := tx.flush(); err != nil {
		return err
	}
	tx.block, tx.chunks, tx.lastChunk, tx.spanned = blockCursor{}, nil, nil, nil
	ctx := context.Background()
	span := eventRange{lo: ranges[0][0], hi: ranges[len(ranges)-1][1], headsOnly: true}
	expire := func(e packedEvent) bool {
		i := sort.Search(len(ranges), func(i int) bool { return ranges[i][1] >= e.ID })
		if i == len(ranges) || e.ID < ranges[i][0] {
			return false
		}
		deleted(e.row().Key, e.ID)
		return true
	}
	var blocks [][]packedEvent
	if err := span.eachBlock(ctx, tx.c, func(b []packedEvent) error { blocks = append(blocks, b); return nil }); err != nil {
		return err
	}
	for _, b := range blocks {
		first := b[0].ID
		if kept := slices.DeleteFunc(b, expire); len(kept) < len(b) {
			if err := replaceBlocks(ctx, tx.c, first, first, kept); err != nil {
				return err
			}
		}
	}
	if err := span.rows(ctx, tx.c, func(e *EventRow) error { expire(packedEvent{EventRow: *e}); return nil }); err != nil {
		return err
	}
	for _, r := range ranges {
		if _, err := tx.c.Exec("DELETE FROM events WHERE id BETWEEN ? AND ?", r[0], r[1]); err != nil {
			return err
		}
	}
	return tx.narrowZone(ctx, span.lo>>zoneShift)
}

// narrowZone summarises what is left of a zone, so that later passes skip it. A zone that
// is too large to read within one entry keeps its wider summary.
func (tx expiryTx) narrowZone(ctx context.Context, block uint64) error {
	size := 0
	err := eventRange{lo: block << zoneShift, hi: zoneEnd(block << zoneShift)}.each(ctx, tx.c, func(e *EventRow) error {
		tx.touchZone(e)
		size += len(e.Trap)
		if size > 2*expireBytes {
			return litedb.ErrStop
		}
		return nil
	})
	if err == nil && size <= 2*expireBytes {
		_, err = tx.c.Exec("DELETE FROM zones WHERE block = ?", block)
	}
	if err != nil {
		return err
	}
	return tx.flushZones() //nolint:contextcheck // apply is not interrupted
}
