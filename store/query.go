package store

import (
	"context"
	"errors"
	"iter"
	"math"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store/internal/litedb"
)

// defaultLimit is the size of a page that names none.
const defaultLimit = 100

// DefaultBudget is how long a page may take when Options name no budget.
const DefaultBudget = 2 * time.Second

// Page is part of a query's result, as a walk over some range of ids found it.
type Page struct {
	Events []futago.Event
	// Next is the last id that was looked at or passed over.
	Next uint64
	// More says that ids beyond Next were not looked at.
	More bool
	// Complete is false when the budget ran out before the page was full.
	Complete bool

	bytes int
}

// pageBytes is about the greatest size of a page: one of large events ends
// before its limit, and its cursor goes on.
const pageBytes = 8 << 20

// Add appends an event and reports whether the page is full.
func (p *Page) Add(ev futago.Event, limit int) (full bool) {
	p.Events = append(p.Events, ev)
	p.bytes += 512 + len(ev.Trap.Message) + 2*len(ev.Trap.Raw)
	return len(p.Events) >= limit || p.bytes >= pageBytes
}

// EventPage turns the result of a walk over the whole history into that of a query.
func (p *Page) EventPage() futago.EventPage {
	out := futago.EventPage{Events: p.Events, Complete: p.Complete}
	if p.More {
		out.Next = p.Next
	}
	if out.Events == nil {
		out.Events = []futago.Event{} // an empty list in JSON
	}
	return out
}

// event decodes a row and reports whether the filter wants it.
func (f *Filter) event(e *EventRow) (ev futago.Event, ok bool, err error) {
	if f.lacksWords(e) {
		return ev, false, nil
	}
	t, err := e.decodeTrap()
	if err != nil || f.Late && !f.isLate(e, &t) || f.decode && !f.accept(&t) {
		return ev, false, err
	}
	return e.event(&t), true, nil
}

// Events returns a page by walking the history from the cursor on, skipping
// blocks by the zone map. Filters on text, host and source look at every row
// that the others leave; package search is for these, and for facilities.
func (s *Store) Events(ctx context.Context, q futago.EventQuery) (futago.EventPage, error) {
	f, err := NewFilter(q, nil, nil)
	if err != nil {
		return futago.EventPage{}, err
	}
	return s.Page(ctx, f)
}

// Page is [Store.Events] for a filter.
func (s *Store) Page(ctx context.Context, f *Filter) (futago.EventPage, error) {
	budget, cancel := context.WithTimeout(ctx, s.o.Budget)
	defer cancel()
	p, err := s.Scan(ctx, budget, f, 1, math.MaxInt64)
	if err != nil {
		return futago.EventPage{}, err
	}
	return p.EventPage(), nil
}

// Scan walks over ids lo to hi, both included, as far as the filter's cursors
// leave them. budget ends the walk early, ctx fails it.
func (s *Store) Scan(ctx, budget context.Context, f *Filter, lo, hi uint64) (p Page, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		p, err = f.scan(ctx, budget, c, max(lo, f.Lo), min(hi, f.Hi))
		return err
	})
	return p, err
}

func (f *Filter) scan(ctx, budget context.Context, c *litedb.Conn, lo, hi uint64) (Page, error) {
	// What is committed later is not looked at, so that Next is true.
	newest, err := newestEvent(ctx, c)
	if err != nil {
		return Page{}, err
	}
	hi = min(hi, newest)
	p := Page{Next: lo, Complete: true}
	if f.Ascending {
		p.Next = hi
	}
	// The walk is cut into blocks. Within one, SQL filters and bounds; between
	// two, the budget is looked at.
	for lo <= hi {
		z, found, err := f.nextZone(ctx, c, lo, hi)
		if err != nil || !found {
			return p, err
		}
		first, last := max(lo, uint64(z)<<zoneShift), min(hi, (uint64(z)+1)<<zoneShift-1)
		full, err := f.block(ctx, c, first, last, &p)
		if err != nil {
			return p, err
		}
		if f.Ascending {
			lo = last + 1
		} else {
			hi = first - 1
		}
		if full {
			p.Next, p.More = p.Events[len(p.Events)-1].ID, true
			return p, nil
		}
		if budget.Err() != nil && lo <= hi {
			if err := ctx.Err(); err != nil {
				return p, err
			}
			p.Next, p.More, p.Complete = last, true, false
			if !f.Ascending {
				p.Next = first
			}
			return p, nil
		}
	}
	return p, nil
}

// nextZone finds the next block in the direction of the walk in which the
// filter can find anything.
func (f *Filter) nextZone(ctx context.Context, c *litedb.Conn, lo, hi uint64) (block int64, found bool, err error) {
	order := "DESC"
	if f.Ascending {
		order = "ASC"
	}
	found, err = c.One(ctx, func(r litedb.Row) error { block = r.Int(0); return nil },
		`SELECT block FROM zones WHERE block BETWEEN ? AND ? AND hi >= ? AND lo <= ?
		 AND kinds & ? <> 0 AND severities & ? <> 0 ORDER BY block `+order+` LIMIT 1`,
		lo>>zoneShift, hi>>zoneShift, f.from, f.to, f.kindBits(), f.severityBits())
	return block, found, err
}

// block adds what the filter wants of ids first to last and reports whether
// the page is full.
func (f *Filter) block(ctx context.Context, c *litedb.Conn, first, last uint64, p *Page) (full bool, err error) {
	err = eventRange{lo: first, hi: last, descending: !f.Ascending, filter: f}.each(ctx, c, func(e *EventRow) error {
		ev, ok, err := f.event(e)
		if err != nil || !ok {
			return err
		}
		if full = p.Add(ev, f.Limit); full {
			return litedb.ErrStop
		}
		return nil
	})
	return full, err
}

// lookupIDs is how many ids one statement looks up.
const lookupIDs = 32

var lookupWhere = "id IN (?" + strings.Repeat(",?", lookupIDs-1) + ")"

// Lookup goes through ids in the order given, which must be that of the
// filter, and visits the events that the filter wants, until visit returns
// false.
func (s *Store) Lookup(ctx context.Context, f *Filter, ids []uint64, visit func(futago.Event) bool) error {
	return s.lookupWith(ctx, func(ctx context.Context, c *litedb.Conn) error { return f.lookup(ctx, c, ids, visit) })
}

// lookupWith runs a lookup in one snapshot.
func (s *Store) lookupWith(ctx context.Context, lookup func(context.Context, *litedb.Conn) error) error {
	err := s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		return consistently(c, func() error { return lookup(ctx, c) })
	})
	if errors.Is(err, errYieldEnd) {
		return nil
	}
	return err
}

// lookup returns errYieldEnd when take wants no more.
func (f *Filter) lookup(ctx context.Context, c *litedb.Conn, ids []uint64, take func(futago.Event) bool) (err error) {
	if len(ids) == 0 {
		return nil
	}
	visit := func(e *EventRow) error {
		ev, ok, err := f.event(e)
		if err == nil && ok && !take(ev) {
			return errYieldEnd
		}
		return err
	}
	decoder, _ := decoders.Get().(*blockCursor)
	defer decoders.Put(decoder)
	decoder.events = nil
	decoder.layout, err = layoutOf(ctx, c)
	defer func() { decoder.layout = 0 }()
	for err == nil && len(ids) > 0 {
		var p *packedEvent
		n := 1
		if p, err = decoder.find(ctx, c, ids[0]); p != nil && f.passes(&p.EventRow) {
			err = visit(p.detach(false))
		} else if p == nil && err == nil {
			if n, err = unpackedRun(ctx, c, ids[:min(len(ids), lookupIDs)]); err == nil {
				err = f.lookupRows(ctx, c, ids[:n], visit)
			}
		}
		ids = ids[n:]
	}
	return err
}

func (f *Filter) lookupRows(ctx context.Context, c *litedb.Conn, ids []uint64, visit func(*EventRow) error) error {
	args := make([]any, lookupIDs, lookupIDs+len(f.args))
	for i := range args {
		args[i] = ids[min(i, len(ids)-1)]
	}
	order := eventRange{descending: !f.Ascending}.order()
	return c.Query(ctx, func(r litedb.Row) error {
		var e EventRow
		if err := parseRow(c.Path(), r, &e); err != nil {
			return err
		}
		return visit(&e)
	}, "SELECT "+rowColumns+" FROM events WHERE "+lookupWhere+f.where+" ORDER BY id "+order, append(args, f.args...)...)
}

// NextBlock returns the next block of ids within lo to hi, in the direction of
// the filter, in which the zone map expects anything for it.
func (s *Store) NextBlock(ctx context.Context, f *Filter, lo, hi uint64) (first, last uint64, found bool, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		var b int64
		b, found, err = f.nextZone(ctx, c, lo, hi)
		first, last = max(lo, uint64(b)<<zoneShift), min(hi, (uint64(b)+1)<<zoneShift-1)
		return err
	})
	return first, last, found, err
}

// ZoneMask returns which blocks of ids lo to hi can hold events that the
// filter's time range, kinds and severities admit, as ranges of ids.
func (s *Store) ZoneMask(ctx context.Context, f *Filter, lo, hi uint64) (ranges [][2]uint64, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		return c.Query(ctx, func(r litedb.Row) error {
			b := uint64(r.Int(0)) << zoneShift
			ranges = append(ranges, [2]uint64{max(lo, b), min(hi, b+1<<zoneShift-1)})
			return nil
		}, `SELECT block FROM zones WHERE block BETWEEN ? AND ? AND hi >= ? AND lo <= ?
			AND kinds & ? <> 0 AND severities & ? <> 0 ORDER BY block`,
			lo>>zoneShift, hi>>zoneShift, f.from, f.to, f.kindBits(), f.severityBits())
	})
	return ranges, err
}

func newestEvent(ctx context.Context, c *litedb.Conn) (id uint64, err error) {
	_, err = c.One(ctx, func(r litedb.Row) error { id = uint64(r.Int(0)); return nil },
		"SELECT max(id) FROM events")
	if err != nil {
		return 0, err
	}
	// Packing leaves the newest event alone, so no event is missed between the two reads.
	spanned, err := lastSpanned(ctx, c)
	return max(id, spanned), err
}

// NewestEvent returns the greatest id, 0 when there is no event.
func (s *Store) NewestEvent(ctx context.Context) (id uint64, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		id, err = newestEvent(ctx, c)
		return err
	})
	return id, err
}

// Event returns one event; CodeNotFound when there is none with this id.
func (s *Store) Event(ctx context.Context, id uint64) (ev futago.Event, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		err := eventRange{lo: id, hi: id}.each(ctx, c, func(e *EventRow) (err error) {
			ev, err = e.Event()
			return err
		})
		if err == nil && ev.ID == 0 {
			return futago.Errorf(futago.CodeNotFound, "event %d does not exist", id).WithAction("check the ID; retention may have deleted it")
		}
		return err
	})
	return ev, err
}

// OpenEvents yields the events from fromID on in the order of ids, without
// their traps: what the de-duplication is rebuilt from. It sees one moment.
// The range ends after the first error.
func (s *Store) OpenEvents(ctx context.Context, fromID uint64) iter.Seq2[EventRow, error] {
	return func(yield func(EventRow, error) bool) {
		err := s.readAlone(ctx, func(ctx context.Context, c *litedb.Conn) error {
			return headsFrom(fromID).each(ctx, c, func(e *EventRow) error {
				if !yield(*e, nil) {
					return errYieldEnd
				}
				return nil
			})
		})
		if err != nil && !errors.Is(err, errYieldEnd) {
			yield(EventRow{}, err)
		}
	}
}

var errYieldEnd = errors.New("the range ended")

// Heads visits events from fromID on without their traps, at most n of them.
func (s *Store) Heads(ctx context.Context, fromID uint64, n int, visit func(*EventRow) error) error {
	return s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		return headsFrom(fromID).limit(ctx, c, n, visit)
	})
}

// Traps visits id, row head and decoded trap of events from fromID on, at most
// n of them: what the search index is built from.
func (s *Store) Traps(ctx context.Context, fromID uint64, n int, visit func(*EventRow, *futago.Trap) error) error {
	return s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		return eventsFrom(fromID).limit(ctx, c, n, withTrap(c, visit))
	})
}

// withTrap returns a visitor of rows that decodes their traps for visit.
func withTrap(c *litedb.Conn, visit func(*EventRow, *futago.Trap) error) func(*EventRow) error {
	return func(e *EventRow) error {
		t, err := command.DecodeTrap(e.Trap)
		if err != nil {
			return undecodable(c, e, err)
		}
		return visit(e, &t)
	}
}

func undecodable(c *litedb.Conn, e *EventRow, err error) error {
	return litedb.Corrupt(c.Path(), "event %d in %s cannot be decoded", e.ID, c.Path()).Wrap(err)
}
