package access

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/retention"
)

const (
	// Attempts of each outcome that are recorded in a minute.
	perAddress, perManager = 20, 200

	maxQueueBytes = 16 << 20
	maxBatchBytes = 128 << 10 // at most 656 entries, which leaves room for maxExpired
	maxExpired    = 660
)

// head is the stored state of the audit trail.
type head struct {
	Last  uint64                      `json:"last"`
	Bytes map[record.Class[Entry]]int `json:"bytes"`
	// Written tells each manager whether a batch of unknown outcome was applied.
	Written map[futago.MemberID]string `json:"written"`
}

const (
	classHead record.Class[head] = "audit head"
	sequence  string             = "audit"
)

type queued struct {
	Entry
	mark string
}

// Trail queues one manager's entries until they are in the log. It is safe for concurrent use.
type Trail struct {
	member  futago.MemberID
	keep    map[record.Class[Entry]]int // bytes
	wake    chan struct{}
	writing chan struct{}

	mu      sync.Mutex
	queue   []queued
	bytes   int
	minute  time.Time
	counts  map[string]int
	omitted int
}

// NewTrail returns an empty queue.
func NewTrail(member futago.MemberID) *Trail {
	return &Trail{
		member: member, keep: map[record.Class[Entry]]int{classChanges: 256 << 20, classAttempts: 32 << 20},
		wake: make(chan struct{}, 1), writing: make(chan struct{}, 1), counts: map[string]int{},
	}
}

// Wake receives a value when there is something to flush.
func (t *Trail) Wake() <-chan struct{} { return t.wake }

// Add queues an entry, or counts it if a limit is reached. It never blocks.
func (t *Trail) Add(e Entry) {
	e.truncate()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.roll(e.At)
	if t.bytes > maxQueueBytes {
		t.omitted++
		return
	}
	if e.class() == classAttempts {
		client := e.Outcome + " " + e.From
		if t.counts[client] >= perAddress || t.counts[e.Outcome] >= perManager {
			t.omitted++
			return
		}
		t.counts[client]++
		t.counts[e.Outcome]++
	}
	t.push(e)
}

func (t *Trail) push(e Entry) {
	e.Member = t.member
	t.queue, t.bytes = append(t.queue, queued{e, rand.Text()}), t.bytes+e.size()
	select {
	case t.wake <- struct{}{}:
	default:
	}
}

// roll starts the next minute of the rate limits.
func (t *Trail) roll(now time.Time) {
	if now.Sub(t.minute).Abs() < time.Minute || t.bytes > maxQueueBytes {
		return
	}
	if t.omitted > 0 {
		t.push(Entry{At: now.UTC(), Outcome: Omitted, Detail: fmt.Sprintf("%d requests exceeded the audit trail's rate or queue limit", t.omitted)})
	}
	t.minute, t.omitted = now, 0
	clear(t.counts)
}

// Flush writes what is queued now. After an error, the next call continues without duplicates.
func (t *Trail) Flush(ctx context.Context, log record.Log, now time.Time) error {
	select {
	case t.writing <- struct{}{}:
		defer func() { <-t.writing }()
	case <-ctx.Done():
		return ctx.Err()
	}
	t.mu.Lock()
	t.roll(now)
	pending := slices.Clone(t.queue)
	t.mu.Unlock()
	for len(pending) > 0 {
		n, err := t.write(ctx, log, pending)
		if err != nil {
			return err
		}
		t.mu.Lock()
		for _, q := range pending[:n] {
			t.bytes -= q.size()
		}
		t.queue, pending = slices.Delete(t.queue, 0, n), pending[n:]
		t.mu.Unlock()
	}
	return nil
}

// write commits the first n entries.
func (t *Trail) write(ctx context.Context, log record.Log, pending []queued) (n int, err error) {
	b, err := record.Begin(ctx, log, sequence)
	if err != nil {
		return 0, err
	}
	h, found, err := classHead.Get(ctx, log, sequence)
	if err != nil {
		return 0, err
	} else if !found {
		h = head{Bytes: map[record.Class[Entry]]int{}, Written: map[futago.MemberID]string{}}
	}
	if i := slices.IndexFunc(pending, func(q queued) bool { return q.mark == h.Written[t.member] }); i >= 0 {
		return i + 1, nil
	}
	for size := 0; n < len(pending) && size < maxBatchBytes; n++ {
		e := pending[n].Entry
		h.Last++
		e.ID, h.Written[t.member], size = h.Last, pending[n].mark, size+e.size()
		if err := e.class().Put(&b, docName(e.ID), e); err != nil {
			return 0, err
		}
		h.Bytes[e.class()] += len(b.Writes[n].Value)
	}
	var lastChange time.Time // among the deleted entries
	for class, keep := range t.keep {
		for after, left := "", maxExpired; h.Bytes[class] > keep && left > 0; left-- {
			oldest, err := log.Scan(ctx, string(class), record.Range{After: after, Limit: 1})
			if err != nil {
				return 0, err
			} else if len(oldest) == 0 {
				break
			}
			after = oldest[0].Name
			h.Bytes[class] -= len(oldest[0].Value)
			class.Delete(&b, after)
			var e Entry
			if json.Unmarshal(oldest[0].Value, &e) == nil && e.Outcome == Done && e.At.After(lastChange) {
				lastChange = e.At
			}
		}
	}
	if !lastChange.IsZero() {
		deletion := retention.Deletion{History: retention.Changes, Through: lastChange}
		if err := deletion.Record(ctx, log, &b); err != nil {
			return 0, err
		}
	}
	if err := classHead.Put(&b, sequence, h); err != nil {
		return 0, err
	}
	return n, log.Write(ctx, b)
}
