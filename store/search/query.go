package search

import (
	"context"
	"errors"
	"sync"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store"
	"github.com/futago/futago/store/internal/litedb"
)

// weakBelow: with fewer candidates than this, weak groups are not looked up.
const weakBelow = 64

// lookupBatch is how many candidates are verified between two looks at the budget. A block
// is decoded again for each batch that meets it.
const lookupBatch = 4096

// Events answers a query with the same result as [store.Store.Events], and
// mostly much sooner. Where the index is damaged or missing it answers
// without it.
func (x *Index) Events(ctx context.Context, q futago.EventQuery) (futago.EventPage, error) {
	names, err := x.uploadedNames(ctx, q)
	if err != nil {
		return futago.EventPage{}, err
	}
	f, err := x.filter(ctx, q, names)
	if err != nil {
		return futago.EventPage{}, err
	}
	gs := groups(f)
	if len(gs) == 0 && len(f.Text) == 0 {
		return x.o.Store.Page(ctx, f)
	}
	budget, cancel := context.WithTimeout(ctx, x.o.Budget)
	defer cancel()
	second := sync.OnceValues(func() (*store.Filter, error) { return x.filter(ctx, q, names) })
	p, err := x.search(ctx, budget, f, gs, choicesOf(f.Text, names), q.Outline, second)
	if err != nil && x.indexFault(err) {
		x.markDamaged(err)
		return x.o.Store.Page(ctx, f)
	}
	if err != nil {
		return futago.EventPage{}, err
	}
	return p.EventPage(), nil
}

func (x *Index) filter(ctx context.Context, q futago.EventQuery, names *mib.Table) (*store.Filter, error) {
	var origins *futago.Origins
	if len(q.Facilities) > 0 && x.o.Facilities != nil {
		var err error
		if origins, err = x.o.Facilities(ctx, q.Facilities); err != nil {
			return nil, err
		}
	}
	return store.NewFilter(q, origins, names)
}

// walk is one query under way.
type walk struct {
	x      *Index
	f      *store.Filter
	groups []group
	words  []choice
	lo, hi uint64 // what is left to look at
	page   store.Page
	full   bool
	// outlines says that the caller needs no contents, and no event has to be verified.
	outlines bool
	lookups  int // so far
	// secondFilter equals f, which is for one goroutine.
	secondFilter func() (*store.Filter, error)
}

func (x *Index) search(ctx, budget context.Context, f *store.Filter, gs []group, words []choice, outline bool, second func() (*store.Filter, error)) (store.Page, error) {
	newest, err := x.o.Store.NewestEvent(ctx)
	if err != nil {
		return store.Page{}, err
	}
	w := &walk{x: x, f: f, groups: gs, words: words, lo: max(f.Lo, x.oldest.Load()<<segShift), hi: min(f.Hi, newest), page: store.Page{Complete: true}}
	w.secondFilter = second
	w.outlines = outline && decided(f)
	x.files.RLock()
	defer x.files.RUnlock()
	if x.db == nil {
		return x.o.Store.Scan(ctx, budget, f, 1, newest)
	}
	indexed := min(x.indexed.Load(), newest)
	parts := []func() error{
		func() error { return w.scan(ctx, budget, max(w.lo, indexed+1), w.hi) },
		func() error { return w.segments(ctx, budget, min(w.hi, indexed)) },
	}
	if f.Ascending {
		parts[0], parts[1] = parts[1], parts[0]
	}
	for _, part := range parts {
		if err := part(); err != nil {
			return w.page, err
		}
		if w.full || !w.page.Complete {
			break
		}
		w.page.More = false
	}
	return w.page, nil
}

// scan looks at events that are not in the index.
func (w *walk) scan(ctx, budget context.Context, lo, hi uint64) error {
	if lo > hi {
		return nil
	}
	f := *w.f
	f.Limit -= len(w.page.Events)
	p, err := w.x.o.Store.Scan(ctx, budget, &f, lo, hi)
	if err != nil {
		return err
	}
	for i := range p.Events {
		w.full = w.page.Add(p.Events[i], w.f.Limit)
	}
	w.full = w.full || p.More && p.Complete
	w.page.Next, w.page.More, w.page.Complete = p.Next, p.More, p.Complete
	return nil
}

// segments goes through the index up to id hi.
func (w *walk) segments(ctx, budget context.Context, hi uint64) error {
	var c *litedb.Conn
	select {
	case c = <-w.x.db.readers:
		defer func() { w.x.db.readers <- c }()
	case <-ctx.Done():
		return ctx.Err()
	}
	for w.lo <= hi {
		if w.f.Timed {
			// Straight to the next block that the time range meets.
			first, last, found, err := w.x.o.Store.NextBlock(ctx, w.f, w.lo, hi)
			if err != nil {
				return err
			}
			if !found {
				break
			}
			if w.f.Ascending {
				w.lo = first
			} else {
				hi = last
			}
		}
		seg := hi >> segShift
		if w.f.Ascending {
			seg = w.lo >> segShift
		}
		first, last := max(w.lo, seg<<segShift), min(hi, seg<<segShift|segMask)
		if err := w.segment(ctx, budget, c, seg, first, last); err != nil {
			return err
		}
		if w.full || !w.page.Complete {
			return nil
		}
		if w.f.Ascending {
			w.lo = last + 1
		} else {
			hi = first - 1
		}
		if budget.Err() != nil && w.lo <= hi {
			if err := ctx.Err(); err != nil {
				return err
			}
			w.stop(first, last)
		}
		if !w.page.Complete {
			return nil
		}
	}
	return nil
}

// stop ends the walk early, after ids first to last.
func (w *walk) stop(first, last uint64) {
	w.page.Next, w.page.More, w.page.Complete = first, true, false
	if w.f.Ascending {
		w.page.Next = last
	}
}

// segment looks at ids first to last of one segment.
func (w *walk) segment(ctx, budget context.Context, c *litedb.Conn, seg, first, last uint64) error {
	var found set
	found.addRange(int(first&segMask), int(last&segMask))
	if empty, err := w.candidates(ctx, c, &found, seg); err != nil || empty {
		return err
	}
	if w.f.Timed && found.count() > weakBelow {
		ranges, err := w.x.o.Store.ZoneMask(ctx, w.f, first, last)
		if err != nil {
			return err
		}
		var mask set
		for _, r := range ranges {
			mask.addRange(int(r[0]&segMask), int(r[1]&segMask))
		}
		if found.and(&mask) {
			return nil
		}
	}
	ids := found.ids(seg, w.f.Ascending)
	for len(ids) > 0 {
		n := min(len(ids), w.x.lookupBatch)
		if err := w.lookup(ctx, ids[:n]); err != nil {
			return err
		}
		if w.full {
			w.page.Next, w.page.More = w.page.Events[len(w.page.Events)-1].ID, true
			return nil
		}
		at := ids[n-1]
		ids = ids[n:]
		if len(ids) > 0 && budget.Err() != nil {
			if err := ctx.Err(); err != nil {
				return err
			}
			w.stop(at, at)
			return nil
		}
	}
	return nil
}

// lookup adds events to the page until that is full.
func (w *walk) lookup(ctx context.Context, ids []uint64) error {
	add := func(ev futago.Event) bool {
		w.full = w.page.Add(ev, w.f.Limit)
		return !w.full
	}
	w.lookups++
	if w.splits(ids) {
		return w.lookupHalves(ctx, ids, add)
	}
	if w.outlines {
		return w.x.o.Store.Outlines(ctx, w.f, ids, add)
	}
	return w.x.o.Store.Lookup(ctx, w.f, ids, add)
}

// candidates narrows s to the events that meet all groups.
func (w *walk) candidates(ctx context.Context, c *litedb.Conn, s *set, seg uint64) (empty bool, err error) {
	for _, ch := range w.words {
		var u set
		if err := w.x.withChoice(ctx, c, &u, seg, ch); err != nil || s.and(&u) {
			return true, err
		}
	}
	for i := range w.groups {
		g := &w.groups[i]
		if g.weak && !w.outlines && s.count() < weakBelow {
			continue
		}
		var u set
		for _, sp := range g.spans {
			if err := w.x.or(ctx, c, &u, seg, sp); err != nil {
				return false, err
			}
		}
		if s.and(&u) {
			return true, nil
		}
	}
	return false, nil
}

// or adds the events of a segment with a term in sp to s, wherever the
// segment is at present.
func (x *Index) or(ctx context.Context, c *litedb.Conn, s *set, seg uint64, sp span) error {
	// What is sealed after the lock is let go of was looked up in the tail.
	x.mu.RLock()
	parts := uint16(0)
	if seg < uint64(len(x.parts)) {
		parts = x.parts[seg]
	}
	if x.tail.seg == seg {
		x.tail.or(s, sp)
	}
	x.mu.RUnlock()
	for part := range uint64(parts) {
		err := x.db.or(ctx, c, s, partKey(seg, part), sp)
		if err != nil && !errors.Is(err, ctx.Err()) {
			return asIndexError(err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// withWords adds the events of a segment that may have all the words to s.
func (x *Index) withWords(ctx context.Context, c *litedb.Conn, s *set, seg uint64, words []word) error {
	x.mu.RLock()
	parts := uint16(0)
	if seg < uint64(len(x.parts)) {
		parts = x.parts[seg]
	}
	if x.tail.seg == seg {
		found := ^uint64(0)
		for _, w := range words {
			found &= x.tail.words.groups(w)
		}
		s.addGroups(found)
	}
	x.mu.RUnlock()
	for part := range uint64(parts) {
		found := ^uint64(0)
		for i := 0; i < len(words) && found != 0; i++ {
			groups, err := x.db.groups(ctx, c, partKey(seg, part), words[i])
			if err != nil {
				return asIndexError(err)
			}
			found &= groups
		}
		s.addGroups(found)
	}
	return nil
}
