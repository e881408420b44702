package alert

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/maphash"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/futago/futago/internal/replica/record"
)

var liveSeed = maphash.MakeSeed()

const (
	// maxKeptBytes bounds the decoded alerts of a liveIndex. Further ones are decoded for each list.
	maxKeptBytes = 32 << 20
	// keptBytes and twice the length of its document estimate the memory of a decoded alert.
	keptBytes = 1 << 10
)

// liveEntry is one version of a live alert.
type liveEntry struct {
	archived
	hash uint64
	// cost is its part of maxKeptBytes.
	cost int
	// kept has the alert once a list has decoded it. It is nil beyond maxKeptBytes.
	kept *atomic.Pointer[Alert]
}

// alert returns this version or a later one, restored. It may be shared, and is nil if it was deleted.
func (e *liveEntry) alert(ctx context.Context, r record.Reader) (*Alert, error) {
	if e.kept == nil {
		return readAlert(ctx, r, e.id)
	}
	known := e.kept.Load()
	if known != nil {
		return known, nil
	}
	doc, err := r.Get(ctx, string(Live), DocName(e.id))
	if err != nil {
		return nil, err
	}
	if maphash.Bytes(liveSeed, doc) != e.hash {
		return readAlert(ctx, r, e.id)
	}
	a := new(Alert)
	if err := json.Unmarshal(doc, a); err != nil {
		return nil, fmt.Errorf("alert %d: %w", e.id, err)
	}
	e.kept.Store(a)
	return a, nil
}

// readAlert returns an open or resolved alert, or nil if there is none.
func readAlert(ctx context.Context, r record.Reader, id uint64) (*Alert, error) {
	a, found, err := Live.Get(ctx, r, DocName(id))
	if err == nil && !found {
		a, found, err = Archive.Get(ctx, r, DocName(id))
		a.completeFromText() // history is not migrated
	}
	if err != nil || !found {
		return nil, err
	}
	return &a, nil
}

// liveIndex has what lists select the live alerts by, and the alerts that they have decoded.
type liveIndex struct {
	mu sync.Mutex
	// entries are by the hashes of their documents. Readers keep them without the lock, so they are only replaced.
	entries  map[uint64]liveEntry
	revision uint64
}

// read returns the live alerts. It reads those that have changed, or else scans them, and decodes only those that differ.
func (x *liveIndex) read(ctx context.Context, r record.Reader, of *ArchiveIndex) (map[uint64]liveEntry, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	var changed []string
	current, knowsChanges := x.revision+1, false
	if of.LiveChanges != nil {
		changed, current, knowsChanges = of.LiveChanges(x.revision)
	} else if of.LiveRevision != nil {
		current = of.LiveRevision()
	}
	if x.entries != nil && current == x.revision {
		return x.entries, nil
	}
	next := liveUpdate{before: x.entries, entries: make(map[uint64]liveEntry, len(x.entries)), free: maxKeptBytes}
	var err error
	if x.entries != nil && knowsChanges {
		err = next.replace(ctx, r, changed)
	} else {
		err = eachDoc(ctx, r, string(Live), record.Range{}, next.add)
	}
	if err != nil {
		return nil, err
	}
	x.entries, x.revision = next.entries, current
	return x.entries, nil
}

// liveUpdate builds the next entries of a liveIndex.
type liveUpdate struct {
	before, entries map[uint64]liveEntry
	free            int
}

func (u *liveUpdate) add(doc []byte) (err error) {
	hash := maphash.Bytes(liveSeed, doc)
	e, known := u.before[hash]
	if !known {
		e.hash, e.cost = hash, keptBytes+2*len(doc)
		e.archived, err = decodeArchived(doc)
	}
	switch {
	case e.cost > u.free:
		e.kept = nil
	case e.kept == nil:
		e.kept = new(atomic.Pointer[Alert])
	}
	u.keep(e)
	return err
}

func (u *liveUpdate) keep(e liveEntry) {
	u.entries[e.hash] = e
	if e.kept != nil {
		u.free -= e.cost
	}
}

// replace reads the documents with some names, and keeps the other entries.
func (u *liveUpdate) replace(ctx context.Context, r record.Reader, names []string) error {
	changed := map[uint64]bool{}
	for _, name := range names {
		id, err := strconv.ParseUint(name, 10, 64)
		if err != nil {
			return err
		}
		changed[id] = true
	}
	for _, e := range u.before {
		if !changed[e.id] {
			u.keep(e)
		}
	}
	for id := range changed {
		doc, err := r.Get(ctx, string(Live), DocName(id))
		if err == nil && len(doc) > 0 {
			err = u.add(doc)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
