package access

import (
	"cmp"
	"context"
	"encoding/json"
	"hash/maphash"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/tidwall/gjson"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// ChangesClass is the class of the documents that an [Index] is about.
const ChangesClass = string(classChanges)

const (
	// segmentIDs is how many consecutive IDs are indexed together.
	segmentIDs = 128
	// indexStep is how many entries are in memory while they are indexed.
	indexStep = 16
	// maxIndexed bounds the size of all segments, in keys of 16 bytes. An entry itself counts as entryKeys.
	maxIndexed = 1 << 18
	entryKeys  = 4
)

// Index finds the changes of the audit trail by their subjects, so that a search reads no entry about anything else.
// It is in memory, and indexes an entry when a search first reaches it. An entry never changes, except by a restore,
// which needs a new index. It is safe for concurrent use.
type Index struct {
	subjectsOf func(Change) []string
	seed       maphash.Seed

	mu       sync.Mutex
	segments map[uint64]*segment // by their lowest possible ID
	size     int
}

// NewIndex returns an empty index. subjectsOf returns all that a change is found by.
func NewIndex(subjectsOf func(Change) []string) *Index {
	return &Index{subjectsOf: subjectsOf, seed: maphash.MakeSeed(), segments: map[uint64]*segment{}}
}

// segment indexes some consecutive entries. It does not change once it is in the index.
type segment struct {
	entries []indexedEntry // by ID
	keys    []subjectKey   // by subject
}

func (s *segment) size() int { return len(s.keys) + entryKeys*len(s.entries) }

// extent is a part of an entry's JSON.
type extent struct{ from, to uint32 }

func extentOf(r gjson.Result) extent { return extent{uint32(r.Index), uint32(r.Index + len(r.Raw))} }

type indexedEntry struct {
	id      uint64
	at      time.Time
	bytes   int
	changes extent // the whole list
}

// subjectKey says that a change has a subject. Two subjects may have the same hash.
type subjectKey struct {
	subject uint32
	entry   uint32 // its position in the segment
	change  extent
}

func (x *Index) hashOf(subject string) uint32 { return uint32(maphash.String(x.seed, subject) >> 32) }

// List returns a page of the entries that changed one of the query's subjects, each with only those changes.
// A few changes of other subjects may be among them.
func (x *Index) List(ctx context.Context, r record.Reader, q Query) (Page, error) {
	before, err := q.start(ctx, r)
	if err != nil {
		return Page{}, err
	}
	page := Page{Entries: []Entry{}, Next: before}
	wanted := make([]uint32, len(q.About))
	for i, subject := range q.About {
		wanted[i] = x.hashOf(subject)
	}
	old := 0 // consecutive entries from before the period, because one may be committed late
	for passed := 0; passed < maxScanBytes; {
		s, err := x.segmentBefore(ctx, r, page.Next)
		if err != nil || s == nil {
			return Page{Entries: page.Entries}, err
		}
		found := s.changesOf(wanted)
		for i, indexed := range slices.Backward(s.entries) {
			if page.Next != 0 && indexed.id >= page.Next {
				continue
			}
			if len(page.Entries) == q.limit() {
				return page, nil
			}
			page.Next = indexed.id
			passed += indexed.bytes
			old++
			if !indexed.at.Before(q.From) {
				old = 0
			}
			if old == scanStep {
				return Page{Entries: page.Entries}, nil
			}
			if found[i] == nil || !q.covers(indexed.at) {
				continue
			}
			e, err := indexed.read(ctx, r, found[i])
			if err != nil {
				return Page{}, err
			}
			if e != nil && q.selects(e) {
				page.Entries = append(page.Entries, *e)
			}
		}
	}
	return page, nil
}

// changesOf returns the changes that have one of some subjects, by the positions of their entries.
func (s *segment) changesOf(subjects []uint32) map[int][]extent {
	found := map[int][]extent{}
	for _, subject := range subjects {
		i, _ := slices.BinarySearchFunc(s.keys, subject, func(k subjectKey, subject uint32) int { return cmp.Compare(k.subject, subject) })
		for ; i < len(s.keys) && s.keys[i].subject == subject; i++ {
			entry := int(s.keys[i].entry)
			found[entry] = append(found[entry], s.keys[i].change)
		}
	}
	return found
}

// read decodes the entry with only some of its changes. It returns nil if the entry has expired.
func (indexed indexedEntry) read(ctx context.Context, r record.Reader, changes []extent) (*Entry, error) {
	doc, err := r.Get(ctx, ChangesClass, docName(indexed.id))
	if err != nil || doc == nil {
		return nil, err
	}
	if len(doc) != indexed.bytes {
		return nil, futago.Errorf(futago.CodeUnavailable, "the audit trail was restored during the search")
	}
	e := new(Entry)
	err = json.Unmarshal(slices.Concat(doc[:indexed.changes.from], []byte("[]"), doc[indexed.changes.to:]), e)
	slices.SortFunc(changes, func(a, b extent) int { return cmp.Compare(a.from, b.from) })
	changes = slices.Compact(changes)
	e.Changes = make([]Change, len(changes))
	for i := 0; err == nil && i < len(changes); i++ {
		err = json.Unmarshal(doc[changes[i].from:changes[i].to], &e.Changes[i])
	}
	return e, err
}

// segmentBefore returns the segment of the newest entry below a cursor, or nil if there is no such entry.
func (x *Index) segmentBefore(ctx context.Context, r record.Reader, cursor uint64) (*segment, error) {
	within := record.Range{Descending: true, Limit: 1, OnlyNames: true}
	if cursor > 0 {
		within.Before = docName(cursor)
	}
	newest, err := r.Scan(ctx, ChangesClass, within)
	if err != nil || len(newest) == 0 {
		return nil, err
	}
	id, err := strconv.ParseUint(newest[0].Name, 16, 64)
	if err != nil {
		return nil, err
	}
	first := id - id%segmentIDs
	x.mu.Lock()
	known := cmp.Or(x.segments[first], new(segment))
	x.mu.Unlock()
	after := max(first, 1) - 1
	if n := len(known.entries); n > 0 {
		after = known.entries[n-1].id
	}
	if after >= id {
		return known, nil
	}
	s, err := x.extended(ctx, r, known, record.Range{After: docName(after), Before: docName(first + segmentIDs), Limit: indexStep})
	if err == nil {
		x.keep(first, s)
	}
	return s, err
}

// extended returns a copy of a segment with further entries.
func (x *Index) extended(ctx context.Context, r record.Reader, known *segment, within record.Range) (*segment, error) {
	s := &segment{entries: slices.Clone(known.entries), keys: slices.Clone(known.keys)}
	for more := true; more; {
		docs, err := r.Scan(ctx, ChangesClass, within)
		for i := 0; err == nil && i < len(docs); i++ {
			within.After = docs[i].Name
			err = x.add(s, docs[i].Value)
		}
		if err != nil {
			return nil, err
		}
		more = len(docs) == within.Limit
	}
	slices.SortFunc(s.keys, func(a, b subjectKey) int { return cmp.Compare(a.subject, b.subject) })
	return s, nil
}

func (x *Index) add(s *segment, doc []byte) error {
	var e Entry
	if err := json.Unmarshal(doc, &e); err != nil {
		return err
	}
	list := gjson.GetBytes(doc, "changes")
	position := 0
	for _, raw := range list.ForEach {
		if position == len(e.Changes) { // ForEach visits a null
			break
		}
		for _, subject := range x.subjectsOf(e.Changes[position]) {
			s.keys = append(s.keys, subjectKey{x.hashOf(subject), uint32(len(s.entries)), extentOf(raw)})
		}
		position++
	}
	s.entries = append(s.entries, indexedEntry{e.ID, e.At, len(doc), extentOf(list)})
	return nil
}

// keep stores a segment. A full index begins again.
func (x *Index) keep(first uint64, s *segment) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if replaced := x.segments[first]; replaced != nil {
		x.size -= replaced.size()
	}
	if x.size+s.size() > maxIndexed {
		clear(x.segments)
		x.size = 0
	}
	x.segments[first] = s
	x.size += s.size()
}
