package eventrule

import (
	"cmp"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

const (
	// maxBuckets is the resolution of a window that counts more events than this.
	maxBuckets = 60
	// stampJitter is how much the delay of a sender's messages varies without a queue. Many stamps have whole seconds.
	stampJitter = 1500 * time.Millisecond
	// maxQueued is the longest plausible change of that delay.
	maxQueued = 7 * wholeDay
	// maxRepeated bounds what one message can count.
	maxRepeated = 1_000_000
)

// tally is what a counting or absence rule remembers of one subject.
type tally struct {
	alert.Subject
	Buckets []bucket `json:"buckets,omitempty"` // oldest first
	// Waiting is since when an absence rule has waited, and Overdue that it has raised its alert.
	Waiting time.Time `json:"waiting,omitzero"`
	Overdue bool      `json:"overdue,omitempty"`
	// Sender is what the stamps of the counted events have shown.
	Sender senderClock `json:"sender,omitzero"`
}

type bucket struct {
	At    int64  `json:"at"` // Unix milliseconds
	Count uint64 `json:"n"`
}

const classTally record.Class[tally] = "event rule tally"

// senderClock relates a sender's stamps to their arrival.
type senderClock struct {
	// Stamp and Arrival are those of the last event, in Unix milliseconds.
	Stamp   int64 `json:"stamp"`
	Arrival int64 `json:"arrival"`
	// Delay is the arrival minus the stamp, without its jitter. It includes the error of the sender's clock.
	Delay int64 `json:"delay"`
	// Right says that the first stamp was the time of its arrival, and Wrong that a later one was implausible.
	Right bool `json:"right,omitzero"`
	Wrong bool `json:"wrong,omitzero"`
}

// observe returns how much longer an event has taken to arrive than the previous ones, in milliseconds.
// That is negative while a queue drains.
func (c *senderClock) observe(stamp, arrival int64) (slower int64) {
	jitter, delay, last := stampJitter.Milliseconds(), arrival-stamp, *c
	c.Stamp, c.Arrival = stamp, arrival
	if last == (senderClock{}) {
		c.Delay, c.Right = delay, max(delay, -delay) <= jitter
		return 0
	}
	slower = delay - c.Delay
	wentBack := stamp < last.Stamp-jitter && arrival >= last.Arrival
	ranAhead := c.Right && delay < -2*jitter
	c.Wrong = c.Wrong || wentBack || ranAhead
	change := max(slower, -slower)
	if c.Wrong || change <= jitter {
		return 0
	}
	c.Delay = delay
	if stopped := stamp == last.Stamp; stopped || change > maxQueued.Milliseconds() {
		return 0
	}
	return slower
}

// addHit is add with the gaps between the sender's own stamps, so that its queue is no burst.
// The newest occurrence stays at its arrival, and the earlier ones move.
func (t *tally) addHit(h Hit) bool {
	if !h.stamp.IsZero() {
		slower := t.Sender.observe(h.stamp.UnixMilli(), h.at.UnixMilli())
		for i := range t.Buckets {
			t.Buckets[i].At += slower
		}
	}
	return t.add(h.rule.Count, h.at, h.count)
}

// add counts occurrences and reports whether the window has enough of them.
func (t *tally) add(c *Count, at time.Time, n uint64) bool {
	ms, window := at.UnixMilli(), c.Within.D().Milliseconds()
	t.Buckets = slices.DeleteFunc(t.Buckets, func(b bucket) bool { return b.At-ms > window+farAhead.Milliseconds() })
	i, found := slices.BinarySearchFunc(t.Buckets, ms, func(b bucket, ms int64) int { return cmp.Compare(b.At, ms) })
	switch {
	case found:
	case c.Events > maxBuckets && i > 0 && ms-t.Buckets[i-1].At < window/maxBuckets:
		i--
	default:
		t.Buckets = slices.Insert(t.Buckets, i, bucket{At: ms})
	}
	t.Buckets[i].Count += n
	keep, sum := len(t.Buckets), uint64(0)
	for newest := t.Buckets[keep-1].At; keep > 0 && sum < c.Events && newest-t.Buckets[keep-1].At <= window; keep-- {
		sum += t.Buckets[keep-1].Count
	}
	t.Buckets = t.Buckets[keep:]
	return sum >= c.Events
}

func (t *tally) needed(r *Compiled, now time.Time) bool {
	switch {
	case r == nil:
		return false
	case len(t.Buckets) > 0: // the extra minute is for events that are still in a spool
		return r.Count != nil && now.Sub(time.UnixMilli(t.Buckets[len(t.Buckets)-1].At)) < r.Count.Within.D()+time.Minute
	}
	return r.Absent != 0 && (r.On == "" && t.Node == "" || r.nodes[futago.FacilityID(t.Node)])
}

// stamp returns the sender's time of the last occurrence, or zero. Folded repeats keep only the first one's.
func (o Occurrence) stamp() time.Time {
	at := trapview.SenderTime(o.Trap)
	if at.IsZero() {
		return at
	}
	var span int64
	for slot, last := range o.Arrivals.Last {
		span = max(span, last-o.Arrivals.First[slot])
	}
	return at.Add(time.Duration(span))
}
