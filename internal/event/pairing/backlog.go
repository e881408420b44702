package pairing

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Limits of the backlog.
const (
	minAge       = int64(25 * time.Hour)     // by both watermarks
	maxAge       = int64(7 * 24 * time.Hour) // by either watermark
	firstContact = int64(2 * time.Minute)    // while a manager has never reported
	maxLater     = 20_000_000                // occurrences
	pruneRows    = 2000                      // per batch, besides one for each of its copies
	maxBuckets   = 1 << 16                   // in the cache
)

// Bucket groups one manager's rows by time, so that a transaction writes few pages.
type Bucket int64

// Row is an occurrence in the backlog.
type Row struct {
	Bucket               Bucket
	Identity             futago.Key
	Stamp, At            int64
	Seq, Event, Unpaired uint64
}

// Backlog stores unpaired occurrences within the state machine's transaction.
type Backlog interface {
	// Create precedes all other calls, once in the life of a database.
	Create() error
	Insert(r Row) error
	Has(b Bucket) (bool, error)
	// Take removes one copy from the first matching row and returns its event, or 0.
	Take(b Bucket, identity futago.Key, stamps, arrivals Range) (uint64, error)
	// Prune deletes up to limit of the oldest rows, while they precede either at or seq.
	Prune(at int64, seq uint64, limit int) error
}

func (c *Copy) wide() bool { return c.Within > int64(5*time.Minute) }

const bucketStep = 2 * futago.Slots

// bucketOf uses the stamp, or the arrival of a message without one. Wide buckets keep the
// number of lookups small when pair_within is long.
func bucketOf(slot int, stamped, wide bool, stamp, at int64) Bucket {
	if stamped {
		return Bucket(stamp/int64(time.Second)*bucketStep + int64(slot))
	}
	width := 10 * time.Second
	if wide {
		width = time.Hour
	}
	return Bucket(at/int64(width)*bucketStep + futago.Slots + int64(slot))
}

func (l *Ledger) evict(seq uint64, b Backlog) error {
	if seq == 0 {
		if err := b.Create(); err != nil {
			return err
		}
	}
	o := l.at(seq)
	l.Open = max(l.Open, seq+1)
	if l.latest[o.sender] == seq {
		delete(l.latest, o.sender)
	}
	if l.storms[o.identity] == seq {
		delete(l.storms, o.identity)
	}
	if o.unpaired == 0 {
		return nil
	}
	if l.run.has(seq) {
		l.endRun()
	}
	l.dequeue(seq)
	bucket := bucketOf(int(o.slot), o.stamp != 0, o.wide, o.stamp, o.at)
	delete(l.buckets, bucket)
	return b.Insert(Row{bucket, o.identity, o.stamp, o.at, seq, o.event, uint64(o.unpaired)})
}

func (l *Ledger) takeOld(c *Copy, stamps, arrivals Range, b Backlog) (event uint64, err error) {
	if l.Next <= ringSize {
		return 0, nil
	}
	if len(l.buckets) > maxBuckets {
		clear(l.buckets)
	}
	first := bucketOf(1-c.Slot, c.stamp != 0, c.wide(), stamps.From, arrivals.From)
	last := bucketOf(1-c.Slot, c.stamp != 0, c.wide(), stamps.To, arrivals.To)
	for bucket := first; bucket <= last && event == 0 && err == nil; bucket += bucketStep {
		used, known := l.buckets[bucket]
		if !known {
			used, err = b.Has(bucket)
			l.buckets[bucket] = used
		}
		if used && err == nil {
			event, err = b.Take(bucket, c.identity, stamps, arrivals)
		}
	}
	return event, err
}

// Advance applies the watermarks after a batch of copies. That of a manager that has
// never reported is 0.
func (l *Ledger) Advance(watermarks [futago.Slots]int64, copies int, b Backlog) error {
	oldest, newest := slices.Min(watermarks[:]), slices.Max(watermarks[:])
	cutoff := max(oldest-minAge, newest-maxAge)
	if oldest == 0 {
		cutoff = newest - firstContact
	}
	l.closeUntil(max(oldest, cutoff))
	if l.Next <= ringSize {
		return nil
	}
	return b.Prune(cutoff, l.Next-min(l.Next, maxLater), pruneRows+copies)
}
