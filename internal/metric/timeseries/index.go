package timeseries

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/prometheus/prometheus/model/labels"
	"golang.org/x/sync/semaphore"

	"github.com/futago/futago/internal/host/cpuqueue"
	"github.com/futago/futago/internal/host/memlimit"
	"github.com/futago/futago/internal/replica/samples"
)

const (
	// indexStep is how many series are added to the index at a time, and so how many a query waits for.
	indexStep = 128
	// rebuildSlack keeps a small index from being rebuilt.
	rebuildSlack = 20_000
	// valueBytes is the memory of a label's value besides its text and IDs.
	valueBytes = 72
	// These limit the number and the length of the labels' names.
	maxIndexedNames = 4096
	maxIndexedName  = 256
)

// labelIndex finds the series that may have a label. Each manager derives it on demand. It still
// lists deleted series, so callers check every row.
type labelIndex struct {
	lock  *semaphore.Weighted
	limit int // in bytes
	// catchingUp says that a goroutine is adding the missing series.
	catchingUp bool
	indexed
}

// indexed is the content of the index.
type indexed struct {
	labels  map[string]*postings
	through uint32 // the last series
	bytes   int
	current uint64 // the store's count of changes when it last had every series
	// count is the number of series. At rebuildAt, the index starts again without the deleted ones.
	count, rebuildAt int
}

// postings has the ascending series IDs for each value of one label. The lists are only appended to.
// ids is nil if the label took too much memory.
type postings struct {
	ids   map[string]*[]uint32
	bytes int
}

func newLabelIndex() *labelIndex {
	return &labelIndex{lock: semaphore.NewWeighted(1), limit: int(min(memlimit.Capacity()/32, 64<<20))}
}

// indexable excludes the labels that Futago offers or rewrites. All others are fixed for a series.
func indexable(name string) bool {
	for strings.HasPrefix(name, "exported_") {
		name = strings.TrimPrefix(name, "exported_")
	}
	return name != labelNode && name != labelMonitor && name != labelScope && name != labelSummary
}

// narrows reports whether only series with one of the matcher's values can match.
func (m matcher) narrows() bool {
	return !m.negative && m.values != nil && m.values[0] != "" && indexable(m.Name) && !isBound(m.Name)
}

// use calls f with the index locked. It adds a few missing series itself, and leaves more to the background.
func (x *labelIndex) use(ctx context.Context, r samples.Reader, f func(complete bool)) error {
	if err := x.lock.Acquire(ctx, 1); err != nil {
		return err
	}
	defer x.lock.Release(1)
	if err := x.update(ctx, r); err != nil {
		return err
	}
	f(!x.catchingUp)
	return nil
}

// follow has an index that is in use take new series as they are stored, so that a query does not meet them all at once.
func (x *labelIndex) follow(ctx context.Context, r samples.Reader) {
	if !x.lock.TryAcquire(1) {
		return
	}
	defer x.lock.Release(1)
	if x.labels != nil {
		_ = x.update(ctx, r) // the next query meets the error again
	}
}

// update adds some missing series, and has the background add the others. The caller holds the lock.
func (x *labelIndex) update(ctx context.Context, r samples.Reader) error {
	if x.catchingUp {
		return nil
	}
	more, err := x.extend(ctx, r)
	x.catchingUp = more
	if more {
		go x.catchUp(context.WithoutCancel(ctx), r)
	}
	return err
}

// catchUp ends when the index is complete, or at an error such as that of a closed store.
func (x *labelIndex) catchUp(ctx context.Context, r samples.Reader) {
	for more := true; more && x.lock.Acquire(ctx, 1) == nil; {
		more, _ = x.extend(ctx, r) // the next query meets the error again
		x.catchingUp = more
		x.lock.Release(1)
	}
}

// extend adds the next series. The caller holds the lock.
func (x *labelIndex) extend(ctx context.Context, r samples.Reader) (more bool, _ error) {
	if x.labels == nil || x.rebuildAt > 0 && x.count >= x.rebuildAt {
		x.indexed = indexed{labels: map[string]*postings{}}
	}
	changes := r.Changes().All
	if changes == x.current {
		return false, nil
	}
	before := x.count
	ctx = cpuqueue.MarkReader(ctx, false) // the leader's tasks may wait for the lock
	err := r.SeriesAfter(ctx, x.through, indexStep, func(s samples.Series) error {
		x.through = s.ID
		x.count++
		labelsOf(&s).Range(x.add)
		return nil
	})
	if err != nil || x.count-before == indexStep {
		return err == nil, err
	}
	x.current = changes
	x.rebuildAt = cmp.Or(x.rebuildAt, 2*x.count+rebuildSlack)
	return false, nil
}

// add files the last series under a label.
func (x *labelIndex) add(l labels.Label) {
	p := x.labels[l.Name]
	if p == nil && len(x.labels) < maxIndexedNames && len(l.Name) <= maxIndexedName && indexable(l.Name) {
		p = &postings{ids: map[string]*[]uint32{}}
		x.labels[strings.Clone(l.Name)] = p
	}
	if p == nil || p.ids == nil {
		return
	}
	list, grown := p.ids[l.Value], 0
	if list == nil {
		list = new([]uint32)
		p.ids[strings.Clone(l.Value)] = list
		grown = valueBytes + len(l.Value)
	}
	before := cap(*list)
	*list = append(*list, x.through)
	grown += 4 * (cap(*list) - before)
	p.bytes += grown
	x.bytes += grown
	if x.bytes > x.limit {
		largest := slices.MaxFunc(slices.Collect(maps.Values(x.labels)), func(a, b *postings) int { return a.bytes - b.bytes })
		x.bytes -= largest.bytes
		*largest = postings{}
	}
}

// valuesOf returns nil for a label that is not indexed.
func (x *indexed) valuesOf(name string) map[string]*[]uint32 {
	if x.labels[name] == nil {
		return nil
	}
	return x.labels[name].ids
}

// candidates returns the series that can match, unless no matcher narrows them.
func (x *indexed) candidates(matchers []matcher) (ids []uint32, narrowed bool) {
	var lists [][]uint32
	seen := map[string]bool{}
	for _, m := range matchers {
		values := x.valuesOf(m.Name)
		if m.narrows() && values != nil && !seen[m.Name] {
			seen[m.Name] = true
			lists = append(lists, union(values, m.values))
		}
	}
	if lists == nil {
		return nil, false
	}
	slices.SortFunc(lists, func(a, b []uint32) int { return len(a) - len(b) })
	ids = lists[0]
	for _, list := range lists[1:] {
		ids = intersection(ids, list)
	}
	return ids, true
}

func union(of map[string]*[]uint32, values []string) (ids []uint32) {
	for _, value := range values {
		switch list := of[value]; {
		case list == nil:
		case len(values) == 1:
			return *list
		default:
			ids = append(ids, *list...)
		}
	}
	slices.Sort(ids)
	return ids
}

func intersection(a, b []uint32) (ids []uint32) {
	for len(a) > 0 && len(b) > 0 {
		if a[0] == b[0] {
			ids = append(ids, a[0])
			a, b = a[1:], b[1:]
			continue
		}
		if a[0] > b[0] {
			a, b = b, a
		}
		skipped, _ := slices.BinarySearch(a, b[0])
		a = a[skipped:]
	}
	return ids
}

// byNode reports whether the store's own index of nodes finds the series.
func (sel selector) byNode() bool { return sel.filter.Node != "" || sel.filter.NodeOrLabel != "" }

// eachCandidate visits at least the series that match a selector.
func (db *DB) eachCandidate(ctx context.Context, sel selector, visit visitor) error {
	beyondName := func(m matcher) bool { return m.narrows() && (m.Name != labelName || sel.filter.Name == "") }
	if sel.byNode() || !slices.ContainsFunc(sel.matchers, beyondName) {
		return db.eachByFilter(ctx, sel.filter, visit)
	}
	var ids []uint32
	var narrowed bool
	rest := sel.filter // the series that the index does not cover
	err := db.index.use(ctx, db.Reader, func(complete bool) {
		ids, narrowed = db.index.candidates(sel.matchers)
		if narrowed && !complete {
			rest.After = db.index.through
		}
	})
	if err == nil {
		err = db.eachByID(ctx, ids, sel.filter.Since, visit)
	}
	if err != nil || (narrowed && rest.After == 0) {
		return err
	}
	return db.Series(ctx, rest, parsing(visit))
}

// candidatesByValue returns the series that can match a selector, for each value of a label. It
// returns nil if the index cannot tell.
func (db *DB) candidatesByValue(ctx context.Context, sel selector, label string) (byValue map[string][]uint32, err error) {
	if label == "" || !indexable(label) || sel.byNode() {
		return nil, nil
	}
	err = db.index.use(ctx, db.Reader, func(complete bool) {
		values := db.index.valuesOf(label)
		if !complete || values == nil || len(values) > maxQuerySeries {
			return
		}
		byValue = map[string][]uint32{}
		selected, narrowed := db.index.candidates(sel.matchers)
		for value, list := range values {
			ids := *list
			if narrowed {
				ids = intersection(ids, selected)
			}
			if len(ids) > 0 {
				byValue[value] = ids
			}
		}
	})
	return byValue, err
}
