package alert

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"math"
	"slices"
	"sort"
	"strconv"
	"sync"
	"unique"

	"github.com/futago/futago/internal/replica/record"
)

// maxIndexed bounds an [ArchiveIndex]. Older alerts are read again for each list.
const maxIndexed = 500_000

// ArchiveIndex has what lists select resolved alerts by, so that they decode only their page. Each
// manager derives it on demand, from the newest alert as far back as lists have gone. It relies on
// archived alerts gaining only comments, and may still have deleted ones. The zero value is ready for use.
type ArchiveIndex struct {
	// LiveRevision, if set, changes with the documents of [Live]. Without it, each list scans them.
	LiveRevision func() uint64
	// LiveChanges, if set, may know the names of those that have changed since a revision. That saves a scan.
	LiveChanges func(since uint64) (names []string, revision uint64, known bool)
	unarchived  liveIndex

	mu sync.Mutex
	// entries are by falling ID. Readers keep them without the lock, so they are only appended to or replaced.
	entries []archived
	// live are the alerts that were not archived at the last refresh. It began at liveRevision.
	live         []uint64
	liveRevision uint64
}

// archived is what lists select an alert by. Its times are whole seconds, rounded down.
type archived struct {
	id                       uint64
	since, changed, lastLine int64
	traits                   unique.Handle[traits]
}

type traits struct {
	name, node        string
	priority, problem Priority
}

func decodeArchived(doc []byte) (archived, error) {
	var head struct {
		ID       uint64   `json:"id"`
		Name     string   `json:"name"`
		Node     string   `json:"node"`
		Priority Priority `json:"priority"`
	}
	if err := json.Unmarshal(headOf(doc), &head); err != nil {
		return archived{}, err
	}
	e := archived{id: head.ID, since: math.MaxInt64, changed: math.MinInt64, lastLine: math.MinInt64}
	// A label may imitate one of these fields, which only widens the period.
	for t := range timesOf(doc, "since") {
		e.since = min(e.since, t.Unix())
	}
	for t := range timesOf(doc, "changed_at") {
		e.changed = max(e.changed, t.Unix())
		e.lastLine = max(e.lastLine, t.Add(CommentPeriod).Unix())
	}
	for t := range timesOf(doc, "at") {
		e.lastLine = max(e.lastLine, t.Unix())
	}
	_, rest, _ := bytes.Cut(doc, []byte(`"problem":{"priority":"`))
	problem, _, _ := bytes.Cut(rest, []byte(`"`))
	e.traits = unique.Make(traits{head.Name, head.Node, head.Priority, cmp.Or(Priority(problem), head.Priority)})
	return e, nil
}

func readArchived(ctx context.Context, r record.Reader, within record.Range) (list []archived, _ error) {
	err := eachDoc(ctx, r, string(Archive), within, func(doc []byte) error {
		e, err := decodeArchived(doc)
		list = append(list, e)
		return err
	})
	return list, err
}

// below returns the entries with a lower ID.
func below(entries []archived, id uint64) []archived {
	return entries[sort.Search(len(entries), func(i int) bool { return entries[i].id < id }):]
}

// liveIDs returns the rising IDs of the live alerts.
func liveIDs(ctx context.Context, r record.Reader) ([]uint64, error) {
	docs, err := r.Scan(ctx, string(Live), record.Range{OnlyNames: true})
	ids := make([]uint64, len(docs))
	for i := 0; err == nil && i < len(docs); i++ {
		ids[i], err = strconv.ParseUint(docs[i].Name, 10, 64)
	}
	return ids, err
}

// currentLive is liveIDs, which it does not repeat until the live alerts or the newest archived one change.
func (x *ArchiveIndex) currentLive(ctx context.Context, r record.Reader, newest []archived) (ids []uint64, revision uint64, err error) {
	if x.LiveRevision != nil {
		revision = x.LiveRevision()
		sameNewest := slices.Equal(newest, x.entries[:min(1, len(x.entries))])
		if x.live != nil && revision == x.liveRevision && sameNewest {
			return x.live, revision, nil
		}
	}
	ids, err = liveIDs(ctx, r)
	return ids, revision, err
}

// refresh adds what has been archived, and drops what has expired.
func (x *ArchiveIndex) refresh(ctx context.Context, r record.Reader) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	// In this order, an alert that is older than the newest is found either live or archived.
	newest, errNewest := readArchived(ctx, r, record.Range{Descending: true, Limit: 1})
	live, revision, errLive := x.currentLive(ctx, r, newest)
	if err := cmp.Or(errNewest, errLive); err != nil {
		return err
	}
	continues := len(x.entries) > 0 && len(newest) > 0 && newest[0].id-x.entries[0].id < maxScan
	if !continues {
		x.entries, x.live, x.liveRevision = newest, live, revision
		return nil
	}
	added, errAdded := readArchived(ctx, r, record.Range{After: DocName(x.entries[0].id), Before: DocName(newest[0].id + 1)})
	ended, errEnded := x.endedSince(ctx, r, live)
	oldest, errOldest := r.Scan(ctx, string(Archive), record.Range{Limit: 1})
	if err := cmp.Or(errAdded, errEnded, errOldest); err != nil || len(oldest) == 0 {
		return err
	}
	if len(added)+len(ended) > 0 {
		slices.Reverse(added)
		x.entries = merged(x.entries, slices.Concat(added, ended))
	}
	kept := sort.Search(min(len(x.entries), maxIndexed), func(i int) bool { return DocName(x.entries[i].id) < oldest[0].Name })
	x.entries, x.live, x.liveRevision = slices.Clip(x.entries[:kept]), live, revision
	return nil
}

// endedSince returns the alerts among the entries' IDs that are no longer live, by falling ID.
func (x *ArchiveIndex) endedSince(ctx context.Context, r record.Reader, live []uint64) (ended []archived, _ error) {
	for _, id := range slices.Backward(x.live) {
		_, stillLive := slices.BinarySearch(live, id)
		covered := id < x.entries[0].id && id > x.entries[len(x.entries)-1].id
		if stillLive || !covered {
			continue
		}
		found, err := readArchived(ctx, r, record.Range{After: DocName(id - 1), Before: DocName(id + 1)})
		if err != nil {
			return nil, err
		}
		ended = append(ended, found...)
	}
	return ended, nil
}

// merged joins two lists by falling ID.
func merged(entries, more []archived) []archived {
	all := make([]archived, 0, len(entries)+len(more))
	for _, e := range more {
		newer := len(entries) - len(below(entries, e.id+1))
		all = append(append(all, entries[:newer]...), e)
		entries = below(entries, e.id)
	}
	return append(all, entries...)
}

// before returns the next entries below an ID, or none at the archive's end. read says that they came from the store.
func (x *ArchiveIndex) before(ctx context.Context, r record.Reader, id uint64) (_ []archived, read bool, _ error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	known := below(x.entries, id)
	if len(known) > 0 || len(x.entries) == 0 {
		return known, false, nil
	}
	older, err := readArchived(ctx, r, record.Range{Before: DocName(id), Descending: true, Limit: scanStep})
	adjoins := x.entries[len(x.entries)-1].id == id
	if err == nil && adjoins && len(x.entries) < maxIndexed {
		x.entries = append(x.entries, older...)
	}
	return older, true, err
}
