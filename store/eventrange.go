package store

import (
	"bytes"
	"context"
	"errors"
	"math"
	"sync"

	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store/internal/litedb"
)

// eventRange reads the events with IDs lo to hi, whether they are rows or packed.
type eventRange struct {
	lo, hi     uint64
	descending bool
	headsOnly  bool    // omit the traps
	filter     *Filter // optional; only its conditions on columns apply
	layout     layout  // of the database; 0 if it has to be read
	// decoder is for a visitor of blocks that keeps none of them.
	decoder *blockDecoder
	// decode replaces the decoder's method of that name.
	decode func([]byte) ([]packedEvent, error)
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

// decoders keeps the memory of readers.
var decoders = sync.Pool{New: func() any { return new(blockCursor) }}

// each visits the events until visit returns an error, which may be litedb.ErrStop.
func (w eventRange) each(ctx context.Context, c *litedb.Conn, visit func(*EventRow) error) error {
	cursor, _ := decoders.Get().(*blockCursor)
	defer decoders.Put(cursor)
	w.decoder = &cursor.decoder
	return w.merged(ctx, c, visit, func(events []packedEvent) error { return w.visitPacked(events, visit) })
}

// merged visits rows and blocks in the order of their IDs. A block may exceed the range.
func (w eventRange) merged(ctx context.Context, c *litedb.Conn, row func(*EventRow) error, block func([]packedEvent) error) error {
	if w.lo > math.MaxInt64 {
		return nil
	}
	rest, stopped := w, false
	stop := func(err error) error {
		stopped = errors.Is(err, litedb.ErrStop)
		return err
	}
	return consistently(c, func() error {
		err := w.eachBlock(ctx, c, func(events []packedEvent) error {
			first, last, before := events[0].ID, events[len(events)-1].ID, rest
			if w.descending {
				before.lo, rest.hi = max(rest.lo, last+1), first-1
			} else {
				before.hi, rest.lo = min(rest.hi, first-1), max(rest.lo, last+1)
			}
			if err := before.rows(ctx, c, func(e *EventRow) error { return stop(row(e)) }); err != nil {
				return err
			} else if stopped {
				return litedb.ErrStop
			}
			return stop(block(events))
		})
		if err != nil || stopped {
			return err
		}
		return rest.rows(ctx, c, row)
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
	if w.lo > w.hi {
		return nil
	}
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

func (w eventRange) visitPacked(events []packedEvent, visit func(*EventRow) error) error {
	for i := range events {
		if w.descending {
			i = len(events) - 1 - i
		}
		p := &events[i]
		if p.ID < w.lo || p.ID > w.hi || w.filter != nil && !w.filter.passes(&p.EventRow) {
			continue
		}
		if err := visit(p.detach(w.headsOnly)); err != nil {
			return err
		}
	}
	return nil
}

// detach returns a copy that does not keep the whole block in memory.
func (p *packedEvent) detach(headOnly bool) *EventRow {
	e := *p.row()
	e.Trap = nil
	if !headOnly {
		e.Trap = bytes.Clone(p.Trap)
	}
	return &e
}

// passes spares most packed events the cost of detach. A trap that cannot be decoded passes,
// so that the visitor reports it.
func (f *Filter) passes(e *EventRow) bool {
	if ok := f.admits(e) && !f.lacksWords(e); !ok || !f.decode {
		return ok
	}
	t, err := command.DecodeTrap(e.Trap)
	return err != nil || f.accept(&t)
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
