// Package outages tells the leader's tasks when the cluster was unavailable. Apply records the time
// between two terms. A paused host keeps its term, so the leader adds that to the same record.
package outages

import (
	"context"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/outage"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

const (
	sequence = "outages"
	// tickInterval is well below the shortest outage.
	tickInterval = time.Second
)

// Watch belongs to one leadership term. Its methods are safe for concurrent use.
type Watch struct {
	env    task.Env
	term   uint64
	began  time.Time
	paused chan struct{} // wakes Record

	mu      sync.Mutex
	ticked  time.Time // the date at which the process last ran; zero before Run
	resumed time.Time
	pauses  outage.List // of this term
}

// New creates the watch of a term.
func New(env task.Env, term uint64) *Watch {
	now := time.Now()
	return &Watch{env: env, term: term, began: now, resumed: now, paused: make(chan struct{}, 1)}
}

// Run notices pauses until ctx is done.
func (w *Watch) Run(ctx context.Context) {
	w.mu.Lock()
	w.ticked = w.env.Now().Round(0)
	w.mu.Unlock()
	for ctx.Err() == nil {
		task.Sleep(ctx, task.Beat(tickInterval))
		w.tick()
	}
}

// tick notes that the process runs. Each reader calls it, because it may wake from a pause before Run does.
// It compares dates, because the monotonic clock of a suspended machine may stand still.
func (w *Watch) tick() (resumed time.Time, pauses outage.List) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.ticked.IsZero() {
		return w.resumed, nil
	}
	now := w.env.Now().Round(0)
	gap := futago.Period{From: w.ticked.UTC(), Until: now.UTC()}
	w.ticked = now
	if outage.Counts(gap) {
		w.resumed = time.Now()
		w.pauses = slices.Clone(w.pauses).With(gap)
		select {
		case w.paused <- struct{}{}:
		default:
		}
	}
	return w.resumed, w.pauses
}

// Resumed returns when this term began or its last pause ended, by the monotonic clock. It is zero for a nil watch.
func (w *Watch) Resumed() time.Time {
	if w == nil {
		return time.Time{}
	}
	resumed, _ := w.tick()
	return resumed
}

// List returns the recorded outages, and those that the log has yet to record.
func (w *Watch) List(ctx context.Context, replica *task.Replica) (outage.List, error) {
	applied, err := replica.Store.Applied(ctx)
	if err != nil {
		return nil, err
	}
	list, _, err := outage.Stored.Get(ctx, replica.Records(), outage.Name)
	_, pauses := w.tick()
	// This is an outage only until the term's first entry, which records it.
	leaderless := futago.Period{From: time.Unix(0, applied.LogTime).UTC(), Until: w.env.Now().Add(-time.Since(w.began)).UTC()}
	return list.Including(leaderless).Including(pauses...), err
}

// Missed returns the length of the outage that ended when the leader last resumed. It is zero after a
// change of leader that left no outage, and the longest duration if that is not recorded.
func (w *Watch) Missed() time.Duration {
	const unknown = time.Duration(math.MaxInt64)
	if w == nil {
		return unknown
	}
	replica, err := w.env.Replica()
	if err != nil {
		return unknown
	}
	_, pauses := w.tick()
	if len(pauses) > 0 {
		last := pauses[len(pauses)-1]
		return last.Until.Sub(last.From)
	}
	applied := replica.Machine.Applied() // read first: the term's first entry may be applied at any moment
	began := w.env.Now().Add(-time.Since(w.began))
	leaderless, recorded := replica.Machine.GapBefore(w.term)
	if !recorded {
		leaderless = futago.Period{From: time.Unix(0, applied.LogTime), Until: began}
	}
	if !outage.Counts(leaderless) {
		return 0
	}
	return began.Sub(leaderless.From)
}

// Record stores each pause until ctx is done. Job deadlines read the record in apply.
func (w *Watch) Record(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.paused:
		}
		attempts, done := context.WithCancel(ctx)
		w.env.Loop(attempts, "outages", func(ctx context.Context, replica *task.Replica) error {
			err := w.store(ctx, replica)
			if err == nil {
				done()
			}
			return err
		})
		done()
	}
}

func (w *Watch) store(ctx context.Context, replica *task.Replica) error {
	log := w.env.RecordLog(replica)
	b, err := record.Begin(ctx, log, sequence)
	if err != nil {
		return err
	}
	list, _, err := outage.Stored.Get(ctx, replica.Records(), outage.Name)
	if err != nil {
		return err
	}
	_, pauses := w.tick()
	if err := outage.Stored.Put(&b, outage.Name, list.Including(pauses...)); err != nil {
		return err
	}
	return log.Write(ctx, b)
}
