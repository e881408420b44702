// Package record is the replicated document store that features build on. A feature
// decides outside apply and writes the outcome as one atomic [Batch], so it needs no
// entry type, table or apply code of its own.
package record

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// Limits of one batch. They bound the time that apply takes.
const (
	MaxWrites = 2000
	MaxBytes  = 8 << 20
)

// Doc is a JSON document. In a batch, an empty Value deletes it.
type Doc struct {
	Class string          `json:"class"`
	Name  string          `json:"name"`
	Value json.RawMessage `json:"value,omitempty"`
}

// Event is an internal event that is recorded together with a batch.
type Event struct {
	Topic    string          `json:"topic"`
	Severity futago.Severity `json:"severity"`
	Message  string          `json:"message"`
	// Line makes it a node's log record instead, with the monitor's name as Topic.
	Line *Line `json:"line,omitempty"`
}

// Line is the origin of a log record.
type Line struct {
	Node      futago.FacilityID `json:"node"`
	File      string            `json:"file"`
	ReadAt    time.Time         `json:"read_at"`
	Truncated bool              `json:"truncated,omitempty"`
}

// Batch is an atomic change. Batches of one sequence are serialised by optimistic
// concurrency: apply rejects a batch with CodeConflict unless the sequence is still at
// the step that its writer read. That also fences off a deposed leader.
type Batch struct {
	Sequence string  `json:"sequence"`
	Step     uint64  `json:"step"`
	Writes   []Doc   `json:"writes,omitempty"`
	Events   []Event `json:"events,omitempty"`
	// Needs is the cluster version that the documents need, if it is above 2. They are opaque
	// to apply, so an older manager would accept them and ignore their new fields.
	Needs clusterversion.Version `json:"needs,omitzero"`
}

// Require raises the cluster version that the batch needs.
func (b *Batch) Require(v clusterversion.Version) {
	if v > clusterversion.V2 {
		b.Needs = max(b.Needs, v)
	}
}

// MinVersion implements [clusterversion.Gated].
func (b Batch) MinVersion() clusterversion.Version { return max(b.Needs, clusterversion.V2) }

// Configuration is the sequence of all declared kinds. Only its batches are remembered
// for Idempotency-Key; the others leave nothing behind but their documents.
const Configuration = "configuration"

// Position is the stored state of a sequence.
type Position struct {
	Step uint64 `json:"step"`
	// Proposal is the ID of the last batch, so that its retry succeeds.
	Proposal string `json:"proposal"`
}

// Positions holds the position of each sequence.
const Positions Class[Position] = "sequence"

// Check refuses a batch that is over the limits.
func (b *Batch) Check() error {
	size := 0
	for _, w := range b.Writes {
		size += len(w.Name) + len(w.Value)
	}
	for _, e := range b.Events {
		size += len(e.Message)
	}
	if n := len(b.Writes) + len(b.Events); n > MaxWrites || size > MaxBytes {
		return futago.Errorf(futago.CodeInvalid, "a change of %d objects and %d bytes exceeds the limit of %d objects and %d bytes", n, size, MaxWrites, MaxBytes).
			WithAction("split it")
	}
	return nil
}

// Range selects documents by name. Both bounds are exclusive; the zero value selects all.
type Range struct {
	After, Before string
	Descending    bool
	Limit         int
	// Containing lets a reader leave out the documents whose JSON lacks this text.
	Containing string
	// OnlyNames lets a reader leave out the values.
	OnlyNames bool
	// Names, unless it is nil, lets a reader leave out all other documents.
	Names []string
	// Referring, unless it is nil, lets a reader leave out the objects that refer to none of these.
	Referring []Key
}

// Key names a document, or something else that an object can refer to.
type Key struct{ Class, Name string }

// Prefix selects the names that continue a prefix.
func Prefix(p string) Range { return Range{After: p, Before: p + "\xff"} }

// Reader reads committed documents of the local replica.
type Reader interface {
	// Get returns nil for a document that does not exist.
	Get(ctx context.Context, class, name string) (json.RawMessage, error)
	// Scan returns documents in the order of their names.
	Scan(ctx context.Context, class string, r Range) ([]Doc, error)
}

// Log reads documents and writes them through the Raft log.
type Log interface {
	Reader
	// Write returns once the batch is applied. After CodeUnknown it may still be applied.
	Write(ctx context.Context, b Batch) error
}

// Tx is the store's transaction as apply uses it.
type Tx interface {
	Get(class, name string) (json.RawMessage, error)
	Write(d Doc) error
}

// Class is a stored class name with the type of its documents.
type Class[T any] string

// Get returns one document.
func (c Class[T]) Get(ctx context.Context, r Reader, name string) (v T, found bool, err error) {
	found, err = get(ctx, r, string(c), name, &v)
	return v, found, err
}

// get, decode and put are not generic, because each package that uses a Class compiles its methods.
func get(ctx context.Context, r Reader, class, name string, into any) (found bool, err error) {
	b, err := r.Get(ctx, class, name)
	if err != nil || b == nil {
		return false, err
	}
	return true, json.Unmarshal(b, into)
}

func decode(class string, d *Doc, into any) error {
	err := json.Unmarshal(d.Value, into)
	if err != nil {
		return fmt.Errorf("%s %q: %w", class, d.Name, err)
	}
	return nil
}

// Scan returns the documents in a range.
func (c Class[T]) Scan(ctx context.Context, r Reader, within Range) ([]T, error) {
	docs, err := r.Scan(ctx, string(c), within)
	if err != nil {
		return nil, err
	}
	list := make([]T, len(docs))
	for i := range docs {
		if err := decode(string(c), &docs[i], &list[i]); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// Put adds a document to a batch, with the cluster version that its fields need.
func (c Class[T]) Put(b *Batch, name string, v T) error { return b.put(string(c), name, v) }

func (b *Batch) put(class, name string, v any) error {
	value, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("%s %q: %w", class, name, err)
	}
	b.Writes = append(b.Writes, Doc{class, name, value})
	b.Require(clusterversion.Needed(v))
	return nil
}

// Delete adds a deletion to a batch.
func (c Class[T]) Delete(b *Batch, name string) { b.delete(string(c), name) }

//go:noinline
func (b *Batch) delete(class, name string) {
	b.Writes = append(b.Writes, Doc{Class: class, Name: name})
}

// Begin starts the next batch of a sequence. Call it before reading what the batch depends on.
func Begin(ctx context.Context, r Reader, sequence string) (Batch, error) {
	p, _, err := Positions.Get(ctx, r, sequence)
	return Batch{Sequence: sequence, Step: p.Step}, err
}
