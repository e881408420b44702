package search

import (
	"context"
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store"
)

// A summary only says which groups of events may have a word, so a search for rare words mostly
// decompresses blocks. Two processors share that work.

// splitFrom is the least number of candidates that span several blocks.
const splitFrom = 2 << groupShift

// splits reports whether a lookup is worth a second processor. A page that the first lookup fills is not.
func (w *walk) splits(ids []uint64) bool {
	return w.lookups > 1 && len(w.words) > 0 && !w.outlines && len(ids) >= splitFrom
}

// lookupHalves is lookup with the second half of the IDs read ahead.
func (w *walk) lookupHalves(ctx context.Context, ids []uint64, add func(futago.Event) bool) error {
	filter, err := w.secondFilter()
	if err != nil {
		return err
	}
	ahead, cancel := context.WithCancel(ctx)
	defer cancel()
	half := len(ids) / 2
	var later store.Page
	var laterErr error
	var reader sync.WaitGroup
	reader.Go(func() {
		laterErr = w.x.o.Store.Lookup(ahead, filter, ids[half:], func(ev futago.Event) bool {
			return !later.Add(ev, filter.Limit)
		})
	})
	err = w.x.o.Store.Lookup(ctx, w.f, ids[:half], add)
	if err != nil || w.full {
		cancel()
	}
	reader.Wait()
	if err != nil || w.full {
		return err
	}
	for _, ev := range later.Events {
		if !add(ev) {
			return nil
		}
	}
	return laterErr
}
