package store

import (
	"cmp"
	"context"
	"encoding/binary"
	"hash/crc32"
	"math"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

// An outline has the second of arrival and the severity of each event in a block, so that a
// histogram decompresses nothing. It is the length of its runs, the runs, four bits of severity
// for each event, and a CRC-32C that covers the first ID. A run is for consecutive IDs in one
// second: the IDs skipped before it, its length, and the step in seconds from the run before.
type outlineWriter struct {
	runs, severities []byte
	first, next      uint64 // IDs
	count, length    int64  // of all events, and of the current run
	second, step     int64
}

func secondOf(at int64) int64 { return time.Unix(0, at).Unix() }

func (w *outlineWriter) add(e *EventRow) {
	if w.count == 0 {
		w.first, w.next = e.ID, e.ID
	}
	if second := secondOf(e.At); w.count == 0 || second != w.second || e.ID != w.next {
		w.runs = binary.AppendVarint(w.endRun(w.runs), int64(e.ID-w.next))
		w.second, w.step, w.length = second, second-w.second, 0
	}
	if w.count%2 == 0 {
		w.severities = append(w.severities, 0)
	}
	w.severities[w.count/2] |= min(byte(e.Severity), otherSeverity) << (w.count % 2 * 4)
	w.next, w.count, w.length = e.ID+1, w.count+1, w.length+1
}

// otherSeverity stands for any that four bits cannot hold.
const otherSeverity = 15

func (w *outlineWriter) endRun(runs []byte) []byte {
	if w.count == 0 {
		return runs
	}
	return binary.AppendVarint(binary.AppendVarint(runs, w.length), w.step)
}

func (w *outlineWriter) bytes() []byte {
	runs := w.endRun(slices.Clip(w.runs))
	b := slices.Concat(binary.AppendVarint(nil, int64(len(runs))), runs, w.severities)
	return binary.LittleEndian.AppendUint32(b, stateSum(w.first, b))
}

func outlineOf(events []packedEvent) []byte {
	var w outlineWriter
	for i := range events {
		w.add(&events[i].EventRow)
	}
	return w.bytes()
}

// outlineRun is a run of an outline. Its first event is the block's event with the number before.
type outlineRun struct {
	first, last, before uint64
	second              int64
}

// outline is that of the block with the IDs first to last.
type outline struct {
	first, last uint64
	runs        []outlineRun
	severities  []byte
}

func (o *outline) parse(first, last uint64, b []byte) bool {
	end := len(b) - crc32.Size
	if end < 1 || stateSum(first, b[:end]) != binary.LittleEndian.Uint32(b[end:]) {
		return false
	}
	all := column{rest: b[:end]}
	runs, r, count := column{rest: all.take(all.number())}, outlineRun{last: first - 1}, uint64(0)
	for o.runs = o.runs[:0]; len(runs.rest) > 0; o.runs = append(o.runs, r) {
		skipped, length := uint64(runs.number()), uint64(runs.number())
		if runs.bad || skipped > last-r.last || length == 0 || length > last-r.last-skipped {
			return false
		}
		r = outlineRun{r.last + 1 + skipped, r.last + skipped + length, count, r.second + runs.number()}
		count += length
	}
	o.first, o.last, o.severities = first, last, all.rest
	return !runs.bad && r.last == last && uint64(len(all.rest)) == (count+1)/2
}

// find reports whether the block has an event, which retention may have deleted.
func (o *outline) find(id uint64) (second int64, severity futago.Severity, ok bool) {
	i, _ := slices.BinarySearchFunc(o.runs, id, func(r outlineRun, id uint64) int { return cmp.Compare(r.last, id) })
	if i == len(o.runs) || id < o.runs[i].first {
		return 0, 0, false
	}
	n := o.runs[i].before + id - o.runs[i].first
	return o.runs[i].second, futago.Severity(o.severities[n/2] >> (n % 2 * 4) & 15), true
}

// seek makes o the outline of the block whose range has the ID, if there is one.
func (o *outline) seek(ctx context.Context, c *litedb.Conn, id uint64) (found bool, err error) {
	if o.first <= id && id <= o.last {
		return true, nil
	}
	_, err = c.One(ctx, func(r litedb.Row) error {
		first, last := uint64(r.Int(0)), uint64(r.Int(1))
		found = id <= last
		if found && !o.parse(first, last, r.Bytes(2)) {
			return damagedBlock(c, first, errBlock)
		}
		return nil
	}, "SELECT first, last, outline FROM event_spans WHERE first <= ? ORDER BY first DESC LIMIT 1", id)
	return found, err
}

// Outlines is [Store.Lookup] for IDs that are known to pass the filter, except for its period.
// An event may have only its ID, its severity, and its arrival rounded down to the second.
func (s *Store) Outlines(ctx context.Context, f *Filter, ids []uint64, visit func(futago.Event) bool) error {
	return s.lookupWith(ctx, func(ctx context.Context, c *litedb.Conn) error {
		l, err := layoutOf(ctx, c)
		if err != nil {
			return err
		} else if l < withSpans {
			return f.lookup(ctx, c, ids, visit)
		}
		return f.outlines(ctx, c, ids, visit)
	})
}

func (f *Filter) outlines(ctx context.Context, c *litedb.Conn, ids []uint64, visit func(futago.Event) bool) error {
	o, from, to := outline{first: 1}, secondOf(f.from), secondOf(f.to)
	var unread []uint64 // what no outline decides
	for _, id := range ids {
		spanned, err := o.seek(ctx, c, id)
		if err != nil {
			return err
		}
		second, severity, exists := o.find(id)
		switch {
		case spanned && (!exists || second < from || second > to):
		case !spanned || severity == otherSeverity || second == from || second == to:
			unread = append(unread, id)
		default:
			if err := f.lookup(ctx, c, unread, visit); err != nil {
				return err
			}
			unread = unread[:0]
			if !visit(futago.Event{ID: id, At: time.Unix(second, 0).UTC(), Trap: futago.Trap{Severity: severity}}) {
				return nil
			}
		}
	}
	return f.lookup(ctx, c, unread, visit)
}

// spanOldBlock gives the next block of format 6 its span and outline. A call checks few blocks.
func (g *generation) spanOldBlock(ctx context.Context) (added bool, err error) {
	if l, err := layoutOf(ctx, g.writer); l < withSpans || g.spanned == math.MaxInt64 {
		return false, err
	}
	next := uint64(math.MaxInt64)
	err = g.writer.Query(ctx, func(r litedb.Row) error {
		next, added = uint64(r.Int(0)), r.Int(1) == 0
		if added {
			return litedb.ErrStop
		}
		return nil
	}, "SELECT first, first IN (SELECT first FROM event_spans) FROM event_blocks WHERE first > ? ORDER BY first LIMIT 256", g.spanned)
	if err != nil {
		return false, err
	}
	g.spanned = next
	if !added { // a damaged block is reported once
		return false, nil
	}
	var events []packedEvent
	if err := (eventRange{lo: next, hi: next}).eachBlock(ctx, g.writer, func(b []packedEvent) error { events = b; return nil }); err != nil || events == nil {
		return false, err
	}
	_, err = g.writer.Exec(insertSpan, next, events[len(events)-1].ID, outlineOf(events))
	return err == nil, err
}
