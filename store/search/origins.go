package search

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store"
	"github.com/futago/futago/store/internal/litedb"
)

// maxOrigins bounds what [Index.CountOrigins] counts, because senders may make names up.
const maxOrigins = 100_000

// originCounts has the number of events by the term of their origin.
type originCounts struct {
	byTerm map[string]uint64
	// overflowed says that some origins were left out.
	overflowed bool
}

func (c *originCounts) add(term []byte, n int) {
	switch {
	case n == 0:
	case c.byTerm[string(term)] == 0 && len(c.byTerm) >= maxOrigins:
		c.overflowed = true
	default:
		c.byTerm[string(term)] += uint64(n)
	}
}

// CountOrigins returns how many events each origin has among those from the first that arrived at
// or after a time. complete is false if the time budget or the limit of origins has left some out.
func (x *Index) CountOrigins(ctx context.Context, from time.Time) (_ map[futago.Origin]uint64, complete bool, _ error) {
	oldest, err := x.o.Store.Events(ctx, futago.EventQuery{From: from, Ascending: true, Limit: 1})
	if err != nil || len(oldest.Events) == 0 {
		return nil, oldest.Complete, err
	}
	budget, cancel := context.WithTimeout(ctx, x.o.Budget)
	defer cancel()
	counts, first := originCounts{byTerm: map[string]uint64{}}, oldest.Events[0].ID
	indexed, err := x.countIndexed(ctx, budget, &counts, first)
	if err == nil {
		err = x.countUnindexed(ctx, budget, &counts, max(first, indexed+1))
	}
	byOrigin := make(map[futago.Origin]uint64, len(counts.byTerm))
	for term, n := range counts.byTerm {
		byOrigin[parseOrigin([]byte(term))] = n
	}
	return byOrigin, budget.Err() == nil && !counts.overflowed, err
}

// countIndexed counts the segments, newest first, and returns the last ID that the index has.
func (x *Index) countIndexed(ctx, budget context.Context, counts *originCounts, first uint64) (last uint64, err error) {
	x.files.RLock()
	defer x.files.RUnlock()
	if x.db == nil {
		return 0, nil
	}
	var c *litedb.Conn
	select {
	case c = <-x.db.readers:
		defer func() { x.db.readers <- c }()
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	last = x.indexed.Load()
	for hi := last; hi >= first && err == nil && budget.Err() == nil; {
		lo := max(first, hi&^segMask)
		err = x.countSegment(ctx, c, counts, lo, hi)
		hi = lo - 1
	}
	return last, err
}

// countSegment counts IDs lo to hi of one segment.
func (x *Index) countSegment(ctx context.Context, c *litedb.Conn, counts *originCounts, lo, hi uint64) error {
	seg, origins := lo>>segShift, prefix(classOrigin, "")
	var within set
	within.addRange(int(lo&segMask), int(hi&segMask))
	count := func(term []byte, events *set) {
		events.and(&within)
		counts.add(term, events.count())
	}
	x.mu.RLock()
	parts := uint16(0)
	if seg < uint64(len(x.parts)) {
		parts = x.parts[seg]
	}
	for i := 0; x.tail.seg == seg && i < len(x.tail.lists); i++ {
		if l := &x.tail.lists[i]; l.term[0] == classOrigin {
			var events set
			l.or(&events)
			count([]byte(l.term), &events)
		}
	}
	x.mu.RUnlock()
	for part := range uint64(parts) {
		err := x.db.each(ctx, c, partKey(seg, part), origins, func(term, postings []byte) error {
			var events set
			err := orPostings(&events, postings)
			count(term, &events)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (x *Index) countUnindexed(ctx, budget context.Context, counts *originCounts, next uint64) error {
	newest, err := x.o.Store.NewestEvent(ctx)
	var term []byte
	for err == nil && next <= newest && budget.Err() == nil {
		from := next
		next = newest + 1 // unless an event follows
		err = x.o.Store.Skim(ctx, from, lookupBatch, func(e *store.EventRow, t *futago.Trap) error {
			next = e.ID + 1
			if o := t.Origin(); o != (futago.Origin{}) {
				term = originTerm(term[:0], o)
				counts.add(term, 1)
			}
			return nil
		})
	}
	return err
}
