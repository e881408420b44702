package task

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/tzdata"
)

// Revision identifies a state of some classes on one replica. It is comparable, and the
// zero value equals no state.
type Revision struct {
	replica *Replica
	count   uint64
}

// Source is what a view is made from: a [Class] or another view.
type Source interface{ classes() []string }

// Class is a class of documents, [Nodes] or [Triggers].
type Class string

func (c Class) classes() []string { return []string{string(c)} }

// The sources that are not written as batches of documents.
const (
	Nodes    Class = entry.Nodes // and scopes
	Triggers Class = entry.Triggers
)

// Sources is the union of several sources.
type Sources []string

func (s Sources) classes() []string { return s }

// From joins sources.
func From(sources ...Source) (all Sources) {
	for _, s := range sources {
		all = append(all, s.classes()...)
	}
	return all
}

// Revision changes with any of the sources, and with safe mode, a snapshot restore or another replica.
// It costs no query. Take it before reading, so that no change is missed.
func (s Sources) Revision(r *Replica) Revision {
	return Revision{r, r.Machine.Revision(s...) + r.Guard.Generation()}
}

// View caches a value that is made from replicated state. It is safe for concurrent use,
// and callers must not change the value.
type View[T any] struct {
	sources Sources
	load    func(ctx context.Context, r *Replica, old T) (T, error)
	loading chan struct{} // a lock that a context can interrupt
	last    atomic.Pointer[loaded[T]]
}

type loaded[T any] struct {
	revision Revision
	value    T
}

// Watch returns a view that calls load only after one of the sources has changed. They must
// cover all that load reads. It gets the previous value, to reuse parts of it.
func Watch[T any](load func(ctx context.Context, r *Replica, old T) (T, error), sources ...Source) *View[T] {
	v := &View[T]{sources: From(sources...), load: load, loading: make(chan struct{}, 1)}
	v.last.Store(new(loaded[T]))
	return v
}

func (v *View[T]) classes() []string { return v.sources }

// Get returns the value as of the replica's last commit. With an error it returns the
// previous value, and the next call loads again.
func (v *View[T]) Get(ctx context.Context, r *Replica) (T, error) {
	if last := v.last.Load(); last.revision == v.sources.Revision(r) {
		return last.value, nil
	}
	select {
	case v.loading <- struct{}{}:
		defer func() { <-v.loading }()
	case <-ctx.Done():
		return v.Last(), ctx.Err()
	}
	last, now := v.last.Load(), v.sources.Revision(r)
	if last.revision == now {
		return last.value, nil
	}
	value, err := v.load(ctx, r, last.value)
	if err != nil {
		return last.value, err
	}
	v.last.Store(&loaded[T]{now, value})
	return value, nil
}

// Last returns the value that was loaded last, or the zero value. It needs no replica.
func (v *View[T]) Last() T { return v.last.Load().value }

// WatchEach views the documents of a class in the order of their names. It reads and builds
// only those that are new or changed.
func WatchEach[T any](class string, build func(record.Doc) (T, error)) *View[[]T] {
	return watchEach(class, omitsNone, unguarded(build), nil)
}

// builder builds the value of a document, or its stand-in if the document is omitted.
type builder[T any] func(_ context.Context, _ *Replica, _ record.Doc, omitted bool) (T, error)

func omitsNone(*Replica, record.Doc) bool { return false }

func unguarded[T any](build func(record.Doc) (T, error)) builder[T] {
	return func(_ context.Context, _ *Replica, d record.Doc, _ bool) (T, error) { return build(d) }
}

// watchEach also builds a document again when omit gives another answer for it. revise may be nil.
func watchEach[T any](class string, omit func(*Replica, record.Doc) bool, build builder[T], revise Reviser[T]) *View[[]T] {
	// Only the view's load uses these. versions are those of the last list.
	var cursor Cursor
	var generation uint64
	var versions []version
	return Watch(func(ctx context.Context, r *Replica, old []T) ([]T, error) {
		next, current := cursor, r.Guard.Generation()
		if current != generation {
			next = Cursor{}
		}
		kept, changed := versions, map[string]*built[T]{}
		reset := func() { kept, changed = nil, map[string]*built[T]{} }
		visitUse := func(c ChangedUse) bool {
			b, isChanged := changed[c.Monitor]
			if i, found := findVersion(kept, c.Monitor); found && !isChanged {
				b = &built[T]{kept[i], old[i]}
			}
			if revise == nil || b == nil || b.omitted {
				return false
			}
			value, ok := revise(ctx, r, b.value, c)
			if ok { // without a sum, it equals no document
				changed[c.Monitor] = &built[T]{version{name: c.Monitor}, value}
			}
			return ok
		}
		err := next.Follow(ctx, r, class, reset, func(d record.Doc) (err error) {
			changed[d.Name] = nil
			if d.Value == nil {
				return nil
			}
			b := &built[T]{version: version{d.Name, sha256.Sum256(d.Value), omit(r, d)}}
			changed[d.Name] = b
			if i, found := findVersion(versions, d.Name); found && versions[i] == b.version {
				b.value = old[i]
				return nil
			}
			if b.value, err = build(ctx, r, d, b.omitted); err != nil {
				return fmt.Errorf("%s %q: %w", class, d.Name, err)
			}
			b.omitted = b.omitted || omit(r, d) // after a panic
			return nil
		}, visitUse)
		if err != nil {
			return nil, err
		}
		var list []T
		versions, list = merged(kept, old[:len(kept)], changed)
		cursor, generation = next, current
		return list, nil
	}, Class(class))
}

// version identifies what a value was built from.
type version struct {
	name    string
	sum     [sha256.Size]byte
	omitted bool
}

type built[T any] struct {
	version
	value T
}

func findVersion(list []version, name string) (int, bool) {
	return slices.BinarySearchFunc(list, name, func(v version, name string) int { return strings.Compare(v.name, name) })
}

// merged returns copies of a sorted list and its versions with some changes. A nil change is a removal.
func merged[T any](versions []version, values []T, changed map[string]*built[T]) ([]version, []T) {
	size := len(values) + len(changed)
	nextVersions, nextValues := make([]version, 0, size), make([]T, 0, size)
	for _, name := range slices.Sorted(maps.Keys(changed)) {
		i, found := findVersion(versions, name)
		nextVersions, nextValues = append(nextVersions, versions[:i]...), append(nextValues, values[:i]...)
		if found {
			i++
		}
		versions, values = versions[i:], values[i:]
		if b := changed[name]; b != nil {
			nextVersions, nextValues = append(nextVersions, b.version), append(nextValues, b.value)
		}
	}
	return append(nextVersions, versions...), slices.Clip(append(nextValues, values...))
}

// WatchAll views the decoded documents of a class.
func WatchAll[T any](class record.Class[T]) *View[[]T] {
	return WatchEach(string(class), func(d record.Doc) (v T, err error) {
		err = json.Unmarshal(d.Value, &v)
		return v, err
	})
}

// Calendars are all calendars, as written and compiled.
type Calendars struct {
	Stored   []futago.Calendar
	Compiled map[string]*calendar.Calendar
}

var (
	zoneSources     = From(Class(tzdata.Releases.Class), SiteZone)
	calendarSources = From(Class(resource.ClassCalendar), zoneSources)
)

// WatchCalendars views the calendars under the current time zone rules.
func WatchCalendars() *View[*Calendars] {
	return Watch(func(ctx context.Context, r *Replica, _ *Calendars) (*Calendars, error) {
		stored, err := r.ZonedCalendars(ctx)
		if err != nil {
			return nil, err
		}
		compiled, err := calendar.Compile(stored)
		return &Calendars{stored, compiled}, err
	}, calendarSources)
}
