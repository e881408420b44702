package search

import (
	"context"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store"
)

// eventFrom identifies the first event from an ID on. Its id is 0 if there is none.
func (x *Index) eventFrom(ctx context.Context, id uint64) (first lastEvent, err error) {
	err = x.o.Store.Traps(ctx, id, 1, func(e *store.EventRow, _ *futago.Trap) error {
		first = fingerprint(e)
		return nil
	})
	return first, err
}

// matching returns the leading parts that belong to the store's history. A part whose last
// event has expired counts only if a later part can be verified.
func (x *Index) matching(ctx context.Context, parts []segment) ([]segment, error) {
	var next segment
	for i, s := range parts {
		follows := s.seg == next.seg && s.part == next.part || s.seg == next.seg+1 && s.part == 0
		if !follows {
			e, err := x.eventFrom(ctx, next.last.id+1)
			if err != nil {
				return nil, err
			}
			if s.part != 0 || e.id>>segShift < s.seg { // events in the gap are not indexed
				parts = parts[:i]
				break
			}
		}
		next = segment{seg: s.seg, part: s.part + 1, last: s.last}
	}
	// Histories that share an event share all earlier ones, so the newest match decides.
	for ; len(parts) > 0; parts = parts[:len(parts)-1] {
		want := parts[len(parts)-1].last
		if have, err := x.eventFrom(ctx, want.id); err != nil || have == want {
			return parts, err
		}
	}
	return nil, nil
}

// prune drops the segments before the oldest event, and frees their space.
func (x *Index) prune(ctx context.Context) error {
	first, _, _, err := x.o.Store.NextBlock(ctx, x.all, 1, x.newest)
	if err != nil {
		return err
	}
	pruned := false
	for seg := x.oldest.Load(); seg < min(first>>segShift, x.tail.seg, uint64(len(x.parts))) && ctx.Err() == nil; seg++ {
		if x.parts[seg] > 0 {
			if err := x.db.dropRange(partKey(seg, 0), partKey(seg+1, 0)); err != nil {
				return asIndexError(err)
			}
			if err := x.db.reclaim(ctx); err != nil {
				return asIndexError(err)
			}
			pruned = true
		}
		x.oldest.Store(seg + 1)
	}
	if !pruned {
		return nil
	}
	return asIndexError(x.db.writer.Script("PRAGMA wal_checkpoint(PASSIVE)")) // truncates the file
}

func (d *database) reclaim(ctx context.Context) error {
	for {
		if more, err := d.reclaimer.Step(ctx, d.writer); err != nil || !more {
			return err
		}
	}
}
