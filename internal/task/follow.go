package task

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/nodeuse"
	"github.com/futago/futago/internal/replica/record"
)

const (
	// followPage is how many documents are in memory while a whole class is read.
	followPage = 256
	// maxCatchUps is how often one call reads what was committed while it was reading.
	maxCatchUps = 10
)

// Cursor is how far a reader has followed the documents of one class. The zero value has read nothing.
type Cursor struct {
	replica  *Replica
	revision uint64
}

// Written returns the sorted names of the documents that have changed after the cursor, and the cursor after them.
// It reports false if any may have: at first, on another replica, after a restore, and after very many changes.
func (c Cursor) Written(r *Replica, class string) (names []string, next Cursor, known bool) {
	names, current, known := r.Machine.WrittenSince(class, c.revision)
	if c.replica != r {
		names, known = nil, false
	}
	slices.Sort(names)
	return slices.Compact(names), Cursor{r, current}, known
}

// Follow visits each document that has changed after the cursor, and advances it. A removed one has no value.
// If the changes are not known, it calls reset and visits all. After an error, the next call repeats the visits.
// A monitor of which only uses have changed goes to visitUse first, unless that is nil.
func (c *Cursor) Follow(ctx context.Context, r *Replica, class string, reset func(), visit func(record.Doc) error, visitUse UseVisitor) error {
	// A further round keeps a reader from seeing half of a change that was committed meanwhile.
	for range maxCatchUps {
		names, next, known := c.Written(r, class)
		if known && len(names) == 0 {
			break
		}
		var err error
		if known {
			err = visitNamed(ctx, r, class, names, visit, visitUse)
		} else {
			*c = Cursor{}
			reset()
			err = visitAll(ctx, r, class, visit)
		}
		if err == nil {
			err = r.AwaitRevisions(ctx)
		}
		if err != nil {
			return err
		}
		*c = next
	}
	return nil
}

func visitNamed(ctx context.Context, r *Replica, class string, names []string, visit func(record.Doc) error, visitUse UseVisitor) error {
	visited := map[string]bool{} // a monitor's name precedes those of its uses
	for _, name := range names {
		if monitor, _, isUse := nodeuse.Cut(name); isUse && class == nodeuse.Monitors {
			if visited[monitor] {
				continue
			}
			followed, err := offerUse(ctx, r, name, visitUse)
			if err != nil {
				return err
			}
			if followed {
				continue
			}
			name = monitor
		}
		visited[name] = true
		value, err := r.Records().Get(ctx, class, name)
		if err == nil {
			err = visit(record.Doc{Class: class, Name: name, Value: value})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func visitAll(ctx context.Context, r *Replica, class string, visit func(record.Doc) error) error {
	for page := (record.Range{Limit: followPage}); ; {
		docs, err := r.Records().Scan(ctx, class, page)
		for i := 0; err == nil && i < len(docs); i++ {
			page.After, err = docs[i].Name, visit(docs[i])
		}
		if err != nil || len(docs) < page.Limit {
			return err
		}
	}
}

var errClosed = futago.Errorf(futago.CodeUnavailable, "the manager has closed its database")

// AwaitRevisions returns once the machine's revisions count all that the database has. A commit is readable a moment earlier.
func (r *Replica) AwaitRevisions(ctx context.Context) error {
	stored, err := r.Store.Applied(ctx)
	for err == nil && r.Machine.Applied().Index < stored.Index {
		select {
		case <-time.After(time.Millisecond):
		case <-r.Closed:
			err = errClosed
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	return err
}

// Shared is a value of which each replica has one, such as an index that all requests use.
type Shared[T any] struct{ New func() T }

// Of returns a replica's value, which it creates on first use.
func (s *Shared[T]) Of(r *Replica) T {
	v, found := r.shared.Load(s)
	if !found {
		v, _ = r.shared.LoadOrStore(s, s.New())
	}
	value, _ := v.(T) // nothing else has this key
	return value
}
