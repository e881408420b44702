// Package pairing implements deduplication mode exact from cluster version 2 on.
// docs/reference/events.md has the rules.
//
// A Ledger lists occurrences. The newest are in a ring in memory, which is saved with each
// transaction. One that leaves the ring without its second copy moves to the Backlog.
// All of this follows from the log, so every constant here is part of the cluster version.
package pairing

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

const (
	ringSize = 100_000
	// A sender that builds a message for each manager stamps them up to jitter apart, or
	// up to quietJitter if it sends nothing in between.
	jitter      = int64(2 * time.Second)
	quietJitter = int64(5 * time.Second)
	// maxScan bounds the search among similar stamps.
	maxScan = 256
	// A sender is in a storm once it is 100 occurrences ahead of one per stormInterval.
	stormInterval = int64(10 * time.Millisecond)
	stormLead     = 100 * stormInterval
)

// Copy is one manager's copy of a message, with the settings that apply to it.
type Copy struct {
	Message
	Slot             int
	At, Within, Fold int64 // nanoseconds
}

// occurrence stands for equal copies that reached one manager at nearly the same time.
type occurrence struct {
	identity      futago.Key
	sender, event uint64
	stamp, at     int64
	eventStamp    int64  // of the event's first occurrence
	foldUntil     int64  // set for an event's first occurrence
	unpaired      uint32 // copies that the other manager has not delivered
	lead          uint32 // nanoseconds, see stormLead
	slot          uint8
	wide          bool // see bucketOf
	forgotten     bool // it was spent when it was saved, so all else is zero
}

type queueKey struct {
	identity futago.Key
	slot     uint8
}

// Ledger is for one goroutine. After an error it must be loaded again.
type Ledger struct {
	header
	saved   header
	ring    []occurrence          // by sequence number modulo ringSize
	queues  map[queueKey][]uint64 // unpaired occurrences by stamp, arrival and sequence number
	single  map[queueKey]uint64   // a queue of one, as most are
	one     [1]uint64             // see queue
	run     run                   // unpaired occurrences that are in no queue yet
	latest  map[uint64]uint64     // by sender
	storms  map[futago.Key]uint64 // the latest occurrence of each message in a storm
	dirty   [ringSize / cellSize]bool
	packed  bool            // the stored cells are
	cell    []byte          // see pack
	buckets map[Bucket]bool // caches which may have rows
}

func (l *Ledger) at(seq uint64) *occurrence { return &l.ring[seq%ringSize] }

func (l *Ledger) search(queue []uint64, stamp, at int64, seq uint64) int {
	i, _ := slices.BinarySearchFunc(queue, seq, func(have, want uint64) int {
		o := l.at(have)
		return cmp.Or(cmp.Compare(o.stamp, stamp), cmp.Compare(o.at, at), cmp.Compare(have, want))
	})
	return i
}

// index notes an occurrence as the latest of its sender and its message.
func (l *Ledger) index(seq uint64) {
	o := l.at(seq)
	if o.forgotten {
		return
	}
	l.latest[o.sender] = seq
	if int64(o.lead) > stormLead {
		l.storms[o.identity] = seq
	} else {
		delete(l.storms, o.identity)
	}
}

func (l *Ledger) enqueue(seq uint64) {
	o := l.at(seq)
	if o.unpaired == 0 {
		return
	}
	k := queueKey{o.identity, o.slot}
	q := l.queue(k)
	if len(q) == 0 {
		l.single[k] = seq
		return
	}
	delete(l.single, k)
	l.queues[k] = slices.Insert(q, l.search(q, o.stamp, o.at, seq), seq)
}

// queue returns a queue, which is valid until the next call.
func (l *Ledger) queue(k queueKey) []uint64 {
	if seq, ok := l.single[k]; ok {
		l.one[0] = seq
		return l.one[:]
	}
	return l.queues[k]
}

func (l *Ledger) dequeue(seq uint64) {
	o := l.at(seq)
	k := queueKey{o.identity, o.slot}
	q := l.queues[k]
	switch i := l.search(q, o.stamp, o.at, seq); {
	case len(q) == 0:
		delete(l.single, k)
	case len(q) == 1:
		delete(l.queues, k)
	case i == 0:
		l.queues[k] = q[1:]
	default:
		l.queues[k] = slices.Delete(q, i, i+1)
	}
}

func (l *Ledger) take(seq uint64) (event uint64) {
	o := l.at(seq)
	o.unpaired--
	if o.unpaired == 0 {
		l.dequeue(seq)
	}
	l.touch(seq)
	return o.event
}

// Range is a range of times that includes both ends.
type Range struct{ From, To int64 }

func around(t, d int64) Range {
	return Range{max(t, math.MinInt64+d) - d, min(t, math.MaxInt64-d) + d}
}

func (r Range) has(t int64) bool { return r.From <= t && t <= r.To }

// Pair marks the other manager's copy as paired and returns its event, or 0 if there is none.
func (l *Ledger) Pair(c *Copy, b Backlog) (event uint64, err error) {
	if l.run.awaits(c.Slot) {
		event, err = l.pairInRun(c, b)
		if event != 0 || err != nil {
			return event, err
		}
		l.endRun()
	}
	same, near := around(c.stamp, 0), around(c.At, c.Within)
	queue := l.queue(queueKey{c.identity, uint8(1 - c.Slot)})
	for _, try := range [...]struct {
		applies          bool
		stamps, arrivals Range
	}{
		{true, same, near},
		{c.unique, same, around(c.At, maxAge)},
		{c.stamp != 0, around(c.stamp, jitter), near},
	} {
		if !try.applies {
			continue
		}
		if event, err = l.takeOld(c, try.stamps, try.arrivals, b); event != 0 || err != nil {
			return event, err
		}
		seq, found := l.firstIn(queue, try.stamps, try.arrivals)
		if found {
			return l.take(seq), nil
		}
	}
	if seq, o := l.previous(c); o != nil && o.unpaired > 0 && int(o.slot) != c.Slot && near.has(o.at) && around(c.stamp, quietJitter).has(o.stamp) {
		return l.take(seq), nil
	}
	return 0, nil
}

// firstIn returns the first occurrence of a queue within both ranges.
func (l *Ledger) firstIn(queue []uint64, stamps, arrivals Range) (seq uint64, found bool) {
	q := queue[l.search(queue, stamps.From, arrivals.From, 0):]
	for i := 0; i < min(len(q), maxScan) && stamps.has(l.at(q[i]).stamp); i++ {
		if arrivals.has(l.at(q[i]).at) {
			return q[i], true
		}
	}
	return 0, false
}

// previous returns the sender's latest occurrence if that is the same message.
func (l *Ledger) previous(c *Copy) (uint64, *occurrence) {
	if seq, ok := l.latest[c.sender]; ok && l.at(seq).identity == c.identity {
		return seq, l.at(seq)
	}
	return 0, nil
}

func (o *occurrence) leadAt(at int64) int64 {
	return min(max(int64(o.lead)-max(at-o.at, 0), 0)+stormInterval, 2*stormLead)
}

// repeated returns the occurrence that a copy repeats. Other messages may lie in between
// only in a storm, and only if the arrival times keep their order.
func (l *Ledger) repeated(c *Copy) *occurrence {
	seq, ok := l.latest[c.sender]
	if !ok {
		return nil
	}
	last := l.at(seq)
	if last.identity == c.identity {
		return last
	}
	if last.at == c.At || last.leadAt(c.At) <= stormLead { // before the lookup, which misses the cache
		return nil
	}
	seq, ok = l.storms[c.identity]
	if !ok {
		return nil
	}
	return l.at(seq)
}

// Repeated returns the event that the copy may be folded into, or 0. The caller compares
// the arrival with that event's receipts.
func (l *Ledger) Repeated(c *Copy) uint64 {
	if o := l.repeated(c); o != nil && o.event >= l.Horizon() && around(o.eventStamp, c.Fold).has(c.stamp) {
		return o.event
	}
	return 0
}

// Add records a copy that did not pair. event is new, or what Repeated returned.
func (l *Ledger) Add(c *Copy, event uint64, b Backlog) error {
	o := occurrence{
		identity: c.identity, sender: c.sender, event: event, stamp: c.stamp, at: c.At,
		eventStamp: c.stamp, foldUntil: around(c.At, c.Fold).To, unpaired: 1, slot: uint8(c.Slot), wide: c.wide(),
	}
	if seq, p := l.previous(c); p != nil && p.event == event {
		if p.unpaired > 0 && p.slot == o.slot && p.stamp == o.stamp && around(p.at, c.Within/100).has(o.at) {
			p.unpaired++
			l.touch(seq)
			return nil
		}
	}
	if p := l.repeated(c); p != nil && p.event == event {
		o.eventStamp, o.foldUntil = p.eventStamp, math.MinInt64
	}
	if seq, ok := l.latest[c.sender]; ok {
		o.lead = uint32(l.at(seq).leadAt(c.At))
	}
	if l.Next < ringSize {
		if len(l.ring) == cap(l.ring) && len(l.ring) > ringSize/20 {
			l.ring = slices.Grow(l.ring, ringSize-len(l.ring))
		}
		l.ring = append(l.ring, o)
	} else if err := l.evict(l.Next-ringSize, b); err != nil {
		return err
	}
	*l.at(l.Next) = o
	l.index(l.Next)
	l.extendRun(l.Next)
	l.touch(l.Next)
	l.Next++
	l.FirstEvent = cmp.Or(l.FirstEvent, event)
	l.closeUntil(math.MinInt64)
	return nil
}

func (l *Ledger) closeUntil(t int64) {
	for l.Open < l.Next && l.at(l.Open).foldUntil <= t {
		l.Open++
		if l.packed && l.Open%packedSize == 0 {
			l.touch(l.Open - 1) // most of that cell is spent now
		}
	}
}

// Horizon is the lowest ID of an event whose count can still rise.
func (l *Ledger) Horizon() uint64 {
	if l.Open == l.Next {
		return math.MaxUint64
	}
	return l.at(l.Open).event
}
