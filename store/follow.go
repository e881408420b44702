package store

import (
	"bytes"
	"context"
	"slices"
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store/internal/litedb"
)

// followedBytes bounds the decoded blocks that are kept for the next follower.
const (
	followedBytes = 4 << 20
	decodedEvent  = 600 // bytes, besides two copies of its trap
)

// decodedBlock is a block with its traps. Its traps never change, but the memory of its events is
// reused once it is no longer kept.
type decodedBlock struct {
	data   []byte // as stored
	events []packedEvent
	traps  []futago.Trap
	size   int
}

// followed has the blocks that followers have decoded last, so that each is decoded once.
type followed struct {
	mu     sync.Mutex // held while decoding, which the next follower would only repeat
	blocks []*decodedBlock
	size   int
	// decoder has the events of the block that was dropped last, for their memory.
	decoder blockDecoder
}

// get appends a block's events to the caller's own, and returns its shared traps.
func (f *followed) get(own []packedEvent, data []byte) ([]packedEvent, []futago.Trap, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	b, err := f.find(data)
	if err != nil {
		return own, nil, err
	}
	own, traps := append(own, b.events...), b.traps
	for ; f.size > followedBytes; f.blocks = slices.Delete(f.blocks, 0, 1) {
		f.size -= f.blocks[0].size
		f.decoder.events = f.blocks[0].events
	}
	return own, traps, nil
}

// peek is get for a block that is kept already. For another it returns no traps.
func (f *followed) peek(own []packedEvent, data []byte) ([]packedEvent, []futago.Trap) {
	f.mu.Lock()
	defer f.mu.Unlock()
	b := f.kept(data)
	if b == nil {
		return own, nil
	}
	return append(own, b.events...), b.traps
}

func (f *followed) kept(data []byte) *decodedBlock {
	for _, b := range slices.Backward(f.blocks) {
		if bytes.Equal(b.data, data) {
			return b
		}
	}
	return nil
}

// find decodes and keeps a block unless it is kept already.
func (f *followed) find(data []byte) (b *decodedBlock, err error) {
	b = f.kept(data)
	if b != nil {
		return b, nil
	}
	b = &decodedBlock{data: data}
	b.events, err = f.decoder.decode(data)
	f.decoder.detach()
	b.traps = make([]futago.Trap, len(b.events))
	for i := 0; i < len(b.events) && err == nil; i++ {
		b.traps[i], err = command.DecodeTrap(b.events[i].Trap)
		b.size += decodedEvent + 2*len(b.events[i].Trap)
	}
	if err != nil {
		return nil, err
	}
	f.blocks, f.size = append(f.blocks, b), f.size+b.size
	return b, nil
}

// Follow is [Store.Traps] for those who read every new event. They share the decoded traps, and
// must not change them. A row lacks its key, and is valid only during the visit.
func (s *Store) Follow(ctx context.Context, fromID uint64, n int, visit func(*EventRow, *futago.Trap) error) error {
	return s.follow(ctx, fromID, n, func(e *packedEvent, t *futago.Trap) error { return visit(&e.EventRow, t) })
}

// FollowPage returns the page of events after an ID. What their traps refer to is shared as in [Store.Follow].
func (s *Store) FollowPage(ctx context.Context, after uint64) (futago.EventPage, error) {
	p := Page{Complete: true}
	err := s.follow(ctx, after+1, futago.MaxPage, func(e *packedEvent, t *futago.Trap) error {
		p.Next, p.More = e.ID, p.Add(e.keyed(t).event(t), futago.MaxPage)
		if p.More {
			return litedb.ErrStop
		}
		return nil
	})
	return p.EventPage(), err
}

func (s *Store) follow(ctx context.Context, fromID uint64, n int, visit func(*packedEvent, *futago.Trap) error) error {
	counted := func(e *packedEvent, t *futago.Trap) error {
		n--
		if n < 0 {
			return litedb.ErrStop
		}
		if err := visit(e, t); err != nil || n > 0 {
			return err
		}
		return litedb.ErrStop
	}
	cursor, _ := decoders.Get().(*blockCursor)
	defer decoders.Put(cursor)
	var traps []futago.Trap
	w, d := eventsFrom(fromID), &cursor.decoder
	w.decoder, w.decode = d, func(data []byte) (_ []packedEvent, err error) {
		d.events, traps, err = s.followed.get(d.events[:0], data) // the receipts are this reader's own
		return d.events, err
	}
	return s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		row := withTrap(c, func(e *EventRow, t *futago.Trap) error { return counted(&packedEvent{EventRow: *e}, t) })
		return w.merged(ctx, c, row, func(events []packedEvent) (err error) {
			for i := 0; i < len(events) && err == nil; i++ {
				if events[i].ID >= fromID {
					err = counted(&events[i], &traps[i])
				}
			}
			return err
		})
	})
}

// Skim is [Store.Follow] for a visitor that keeps nothing: a trap and its strings are valid only
// during the visit. It allocates almost nothing for an event, and finishes a block beyond the n-th.
func (s *Store) Skim(ctx context.Context, fromID uint64, n int, visit func(*EventRow, *futago.Trap) error) error {
	cursor, _ := decoders.Get().(*blockCursor)
	defer decoders.Put(cursor)
	var shared []futago.Trap // of the current block, if a follower has decoded it
	w, d := eventsFrom(fromID), &cursor.decoder
	w.decoder, w.decode = d, func(data []byte) ([]packedEvent, error) {
		d.events, shared = s.followed.peek(d.events[:0], data)
		if shared == nil {
			return d.decode(data)
		}
		return d.events, nil
	}
	var borrowed futago.Trap
	var fields futago.SyslogFields
	return s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		borrow := func(e *EventRow) (err error) {
			borrowed, err = command.BorrowTrap(e.Trap, &fields)
			if err != nil {
				return undecodable(c, e, err)
			}
			return visit(e, &borrowed)
		}
		visited := func(count int, err error) error {
			n -= count
			if err == nil && n <= 0 {
				return litedb.ErrStop
			}
			return err
		}
		row := func(e *EventRow) error { return visited(1, borrow(e)) }
		return w.merged(ctx, c, row, func(events []packedEvent) (err error) {
			count := 0
			for i := 0; i < len(events) && err == nil; i++ {
				switch e := &events[i].EventRow; {
				case e.ID < fromID:
					continue
				case shared != nil:
					err = visit(e, &shared[i])
				default:
					err = borrow(e)
				}
				count++
			}
			return visited(count, err)
		})
	})
}

// SkipToKind returns an ID from lo to hi+1 such that no event from lo up to it has a kind. It reads no event.
func (s *Store) SkipToKind(ctx context.Context, kind futago.Kind, lo, hi uint64) (id uint64, _ error) {
	f, err := NewFilter(futago.EventQuery{Kinds: []futago.Kind{kind}}, nil, nil)
	if err != nil {
		return lo, err
	}
	f.Ascending = true
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		zone, found, err := f.nextZone(ctx, c, lo, hi)
		id = hi + 1
		if found {
			id = max(lo, uint64(zone)<<zoneShift)
		}
		return err
	})
	return id, err
}
