package store

import (
	"bytes"
	"context"
	"errors"
	"math"
	"slices"

	"github.com/futago/futago/store/internal/litedb"
)

// eventRange reads the events with IDs lo to hi, whether they are rows or packed.
type eventRange struct {
	lo, hi     uint64
	descending bool
	headsOnly  bool    // omit the traps
	filter     *Filter // optional; only its conditions on columns apply
	// decoder is for a visitor of blocks that keeps none of them.
	decoder *blockDecoder
}

func eventsFrom(id uint64) eventRange { return eventRange{lo: id, hi: math.MaxInt64} }

func headsFrom(id uint64) eventRange { return eventRange{lo: id, hi: math.MaxInt64, headsOnly: true} }

func (w eventRange) order() string {
	if w.descending {
		return "DESC"
	}
	return "ASC"
}

// consistently gives all statements of f one snapshot, so that packing cannot move events
// between two of them. It may be nested in a transaction.
func consistently(c *litedb.Conn, f func() error) error {
	if _, err := c.Exec("SAVEPOINT reading"); err != nil {
		return err
	}
	err := f()
	if _, released := c.Exec("RELEASE reading"); err == nil {
		return released
	}
	return err
}

// each visits the events until visit returns an error, which may be litedb.ErrStop.
func (w eventRange) each(ctx context.Context, c *litedb.Conn, visit func(*EventRow) error) error {
	if w.lo > math.MaxInt64 {
		return nil
	}
	first, second := w.packed, w.rows
	if w.descending {
		first, second = second, first
	}
	return consistently(c, func() error {
		stopped := false
		err := first(ctx, c, func(e *EventRow) error {
			err := visit(e)
			stopped = errors.Is(err, litedb.ErrStop)
			return err
		})
		if err != nil || stopped {
			return err
		}
		return second(ctx, c, visit)
	})
}

// limit visits at most n events, or all if n is negative.
func (w eventRange) limit(ctx context.Context, c *litedb.Conn, n int, visit func(*EventRow) error) error {
	if n == 0 {
		return nil
	}
	return w.each(ctx, c, func(e *EventRow) error {
		n--
		if err := visit(e); err != nil || n != 0 {
			return err
		}
		return litedb.ErrStop
	})
}

func (w eventRange) rows(ctx context.Context, c *litedb.Conn, visit func(*EventRow) error) error {
	columns, where, args := rowColumns, "", []any{w.lo, w.hi}
	if w.headsOnly {
		columns = headColumns
	}
	if w.filter != nil {
		where, args = w.filter.where, append(args, w.filter.args...)
	}
	return c.Query(ctx, func(r litedb.Row) error {
		var e EventRow
		if err := parseRow(c.Path(), r, &e); err != nil {
			return err
		}
		return visit(&e)
	}, "SELECT "+columns+" FROM events WHERE id BETWEEN ? AND ?"+where+" ORDER BY id "+w.order(), args...)
}

func (w eventRange) packed(ctx context.Context, c *litedb.Conn, visit func(*EventRow) error) error {
	w.decoder = new(blockDecoder)
	return w.eachBlock(ctx, c, func(events []packedEvent) error {
		if w.descending {
			slices.Reverse(events)
		}
		for i := range events {
			p := &events[i]
			if p.ID < w.lo || p.ID > w.hi || w.filter != nil && !w.filter.admits(&p.EventRow) {
				continue
			}
			if err := visit(p.detach(w.headsOnly)); err != nil {
				return err
			}
		}
		return nil
	})
}

// detach returns a copy that does not keep the whole block in memory.
func (p *packedEvent) detach(headOnly bool) *EventRow {
	e := *p.row()
	if e.Trap = nil; !headOnly {
		e.Trap = bytes.Clone(p.Trap)
	}
	return &e
}

// admits is f.where for packed events.
func (f *Filter) admits(e *EventRow) bool {
	if e.At < f.from || e.At > f.to || bit(uint8(e.Kind))&f.kindBits() == 0 || f.MaxSeverity != nil && e.Severity > *f.MaxSeverity {
		return false
	}
	if !f.Source.IsValid() {
		return true
	}
	lo, hi := f.SourceRange()
	a := e.Source.AsSlice()
	return len(a) == len(lo) && bytes.Compare(a, lo) >= 0 && bytes.Compare(a, hi) <= 0
}
