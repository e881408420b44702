package retention

import (
	"context"
	"math"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Never is the cutoff of events that do not expire.
const Never = math.MinInt64

// Cutoffs holds a time for each kind and severity, in nanoseconds since 1970. Events
// that arrived before it have expired.
type Cutoffs [8][futago.SeverityDebug + 1]int64

func newCutoffs(of func(futago.Kind, futago.Severity) int64) *Cutoffs {
	var c Cutoffs
	for k := range c {
		for s := range c[k] {
			c[k][s] = of(futago.Kind(k), futago.Severity(s))
		}
	}
	return &c
}

// Expired reports whether an event has expired.
func (c *Cutoffs) Expired(k futago.Kind, s futago.Severity, at int64) bool {
	return int(k) < len(c) && int(s) < len(c[k]) && at < c[k][s]
}

// Query asks for expired events from an ID on.
type Query struct {
	Cutoffs    *Cutoffs
	From       uint64
	WithEvents bool
	Swept      Swept
	// Younger overrides the times of events that a wrong clock has stamped.
	Younger []Span
}

// Span is a range of event IDs, both ends included, that count as having arrived no earlier
// than At, in nanoseconds since 1970.
type Span struct {
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
	At    int64  `json:"at"`
}

// Arrival returns the time from which an event's age is counted.
func (q *Query) Arrival(id uint64, stamped int64) int64 {
	for _, s := range q.Younger {
		if s.First <= id && id <= s.Last {
			stamped = max(stamped, s.At)
		}
	}
	return stamped
}

// Swept says that no event below an ID is left that had expired by some earlier cutoffs.
// It saves reading the same old events in every pass.
type Swept struct {
	Cutoffs *Cutoffs
	Below   uint64
}

// Selection is as many expired events as one log entry may delete.
type Selection struct {
	// Ranges are ascending IDs, both ends included. Every event within them has expired.
	Ranges [][2]uint64
	Count  uint64
	// Newest is the latest arrival among them, in nanoseconds since 1970.
	Newest int64
	// Events is filled on request.
	Events []futago.Event
	// Next is the ID at which to continue, or 0 at the end.
	Next uint64
}

// Sizes are the bytes of database pages in use.
type Sizes struct {
	// Runs includes job sessions. NonEvents includes Runs.
	Runs, NonEvents int64
}

// History is a replica's store, as retention uses it.
type History interface {
	// Expired selects events for one log entry. It never selects the newest event.
	Expired(ctx context.Context, q Query) (Selection, error)
	// Used returns the bytes of all pages in use, at constant cost.
	Used(ctx context.Context) (int64, error)
	// Sizes reads all pages except those of events.
	Sizes(ctx context.Context) (Sizes, error)
	// RunsEnded returns the time before which this share of runs and job sessions ended.
	RunsEnded(ctx context.Context, share float64) (time.Time, error)
	// OldMilestones returns the log index up to which one entry may delete the milestones
	// from before a time, or 0 if there are none.
	OldMilestones(ctx context.Context, before time.Time) (uint64, error)
	// Pack compresses one block of events that have IDs below horizon and arrived before
	// a time. It changes no replicated content.
	Pack(ctx context.Context, horizon uint64, before int64) (more bool, err error)
	// Reclaim returns some free pages to the file system.
	Reclaim(ctx context.Context) (more bool, err error)
}

// Tx is the store's transaction as apply uses it.
type Tx interface {
	// DeleteEvents deletes the events in the ranges of a [Selection], and reports each.
	DeleteEvents(ranges [][2]uint64, deleted func(key futago.Key, id uint64)) error
	DeleteMilestones(through uint64) error
	// DeleteSessions deletes up to limit sessions that ended before a time. A wide session
	// disappears at once, and later calls delete the rest of its runs.
	DeleteSessions(before time.Time, limit int) error
}
