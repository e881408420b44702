package alert

import (
	"context"
	"hash/maphash"
	"sync"

	"github.com/futago/futago/internal/replica/record"
)

var liveSeed = maphash.MakeSeed()

// liveIndex has what lists select the live alerts by.
type liveIndex struct {
	mu sync.Mutex
	// entries are by the hashes of their documents. Readers keep them without the lock, so they are only replaced.
	entries  map[uint64]archived
	revision uint64
}

// read returns the live alerts. It scans them unless their revision is unchanged, and decodes only those that differ.
func (x *liveIndex) read(ctx context.Context, r record.Reader, revision func() uint64) (map[uint64]archived, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	current := x.revision + 1
	if revision != nil {
		current = revision()
	}
	if x.entries != nil && current == x.revision {
		return x.entries, nil
	}
	entries := make(map[uint64]archived, len(x.entries))
	err := eachDoc(ctx, r, string(Live), record.Range{}, func(doc []byte) (err error) {
		hash := maphash.Bytes(liveSeed, doc)
		e, known := x.entries[hash]
		if !known {
			e, err = decodeArchived(doc)
		}
		entries[hash] = e
		return err
	})
	if err != nil {
		return nil, err
	}
	x.entries, x.revision = entries, current
	return entries, nil
}
