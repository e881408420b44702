package clock

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/retention"
)

const (
	// ReviewInterval is how often a manager compares the clocks.
	ReviewInterval = 2 * time.Second
	// storeInterval is how far the stored time may lag. It is well below MaxJump.
	storeInterval = 10 * time.Minute
	maxSpans      = 16

	// Sequence orders the changes of the stored time, and names its document.
	Sequence = "clock"
)

// stored is the log's time.
type stored struct {
	Time time.Time `json:"time"`
	// Event is the ID that the next event had then.
	Event uint64 `json:"event,omitempty"`
	// Misdated are the events that arrived while a host's clock was behind.
	Misdated []retention.Span `json:"misdated,omitempty"`
}

const class record.Class[stored] = "confirmed time"

const open = math.MaxUint64

// Stepped receives a value when the host's clock needs a review at once.
func (c *Clock) Stepped() <-chan struct{} { return c.stepped }

// Review compares the host's clock with the peer's and the log's.
func (c *Clock) Review(ctx context.Context, r record.Reader) error {
	select {
	case c.reviewing <- struct{}{}:
		defer func() { <-c.reviewing }()
	case <-ctx.Done():
		return ctx.Err()
	}
	host := Read(c.host())
	peer := c.peer(ctx)
	doc, _, err := class.Get(ctx, r, Sequence)
	if err := errors.Join(err, ctx.Err()); err != nil {
		return err
	}
	var log Reading
	last := c.verdict.Load()
	if last != nil {
		log = last.log
	}
	if !doc.Time.Equal(c.seen) && (!log.known() || !within(doc.Time, log.now(), Tolerance)) {
		log = Read(doc.Time)
	}
	c.seen = doc.Time
	c.verdict.Store(decide(last, host, peer, log))
	c.first.Do(func() { close(c.reviewed) })
	return nil
}

// behind reports whether a host stamps traps with a time that is too early.
func (v *verdict) behind() bool {
	limit := v.acting.now().Add(-Tolerance)
	return v.host.now().Before(limit) || v.peer.known() && v.peer.now().Before(limit)
}

// spans returns the misdated events as of a verdict. The last span stays open until the
// next regular write, so that it includes what waited in a spool.
func (v *verdict) spans(doc stored) []retention.Span {
	list := slices.Clone(doc.Misdated)
	if v.behind() && (len(list) == 0 || list[len(list)-1].Last != open) {
		list = append(list, retention.Span{First: doc.Event, Last: open})
	}
	if n := len(list); n > 0 && list[n-1].Last == open {
		list[n-1].At = v.acting.now().UnixNano()
	}
	if len(list) > maxSpans {
		list[1].First, list = list[0].First, list[1:]
	}
	return list
}

// Misdated reviews the clocks, and returns the events that are younger than their times say.
func (c *Clock) Misdated(ctx context.Context, r record.Reader) ([]retention.Span, error) {
	if c == nil {
		return nil, nil
	}
	if err := c.Review(ctx, r); err != nil {
		return nil, err
	}
	doc, _, err := class.Get(ctx, r, Sequence)
	return c.verdict.Load().spans(doc), err
}

// Store writes the log's time if that is due. The leader calls it after a review.
func (c *Clock) Store(ctx context.Context, log record.Log, nextEvent uint64) error {
	select {
	case c.reviewing <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	v, seen := c.verdict.Load(), c.seen
	<-c.reviewing
	b, errBegin := record.Begin(ctx, log, Sequence)
	doc, _, err := class.Get(ctx, log, Sequence)
	// A time that was not reviewed yet is an operator's confirmation.
	if err := errors.Join(errBegin, err); err != nil || v == nil || !v.log.known() || !doc.Time.Equal(seen) {
		return err
	}
	next := stored{v.log.now().UTC(), nextEvent, v.spans(doc)}
	n := len(next.Misdated)
	opened := n > 0 && next.Misdated[n-1].Last == open && (len(doc.Misdated) == 0 || doc.Misdated[len(doc.Misdated)-1].Last != open)
	if !opened && within(doc.Time, next.Time, storeInterval) {
		return nil
	}
	if n > 0 && next.Misdated[n-1].Last == open && !v.behind() {
		next.Misdated[n-1].Last = nextEvent
	}
	if err := class.Put(&b, Sequence, next); err != nil {
		return err
	}
	return log.Write(ctx, b)
}

// Confirm adds a write to a batch of [Sequence] that makes now the log's time.
func Confirm(ctx context.Context, r record.Reader, b *record.Batch, now time.Time) error {
	doc, _, err := class.Get(ctx, r, Sequence)
	doc.Time = now.UTC()
	return errors.Join(err, class.Put(b, Sequence, doc))
}
