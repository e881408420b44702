package eventrule

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Arrivals place an event in each manager's order. The zero value is that of an event which
// no receiver has seen, such as a log record.
type Arrivals struct {
	// First and Last are the times of its first and last occurrence, in nanoseconds.
	// They are 0 for a manager that lacks a copy.
	First, Last [futago.Slots]int64
	// Creator is the slot of the manager whose copy was committed first.
	Creator int
}

// standing is where the last occurrence of an event stands among others.
type standing struct {
	event uint64
	Arrivals
}

// time is the earliest of the managers' times, which a sender's queue has delayed least.
func (p standing) time() (at int64) {
	for _, last := range p.Last {
		if last != 0 && (at == 0 || last < at) {
			at = last
		}
	}
	return at
}

// order is what is certain about two occurrences.
type order int8

const (
	earlier order = iota - 1
	unordered
	later
)

// compare orders two occurrences by a manager that has received both. It never compares two clocks.
func (p standing) compare(q standing) order {
	switch {
	case p.event > q.event:
		return -q.compare(p)
	case p.time() == 0 || q.time() == 0:
		return earlier
	}
	// A spool is committed in order, so the manager that created p received it before q, whatever its clock did.
	if c := p.Creator; p.Last[c] != 0 && q.Last[c] != 0 {
		repeatedSince := p.First[c] <= q.Last[c] && q.Last[c] < p.Last[c]
		if repeatedSince {
			return later
		}
		return earlier
	}
	for slot, last := range p.Last {
		switch other := q.Last[slot]; {
		case last == 0 || other == 0 || last == other:
		case last < other:
			return earlier
		default:
			return later
		}
	}
	return unordered
}

// lead returns how much later than q an unordered occurrence is by the managers' times.
func (p standing) lead(q standing) time.Duration {
	for slot, last := range p.Last {
		if last != 0 && last == q.Last[slot] { // one read of a stream had both
			return 0
		}
	}
	return time.Duration(p.time() - q.time())
}

// course is what is known of the order of one subject's occurrences.
type course struct {
	// newest has the occurrences that nothing is known to follow: one, or one for each manager.
	newest []mark
	// effective is the one that the alert follows.
	effective mark
	// gap is the newest occurrence without data, which does not replace a verdict.
	gap *mark
	// lateTally counts the faults that arrive after their recovery.
	lateTally *tally
}

// admit adds an occurrence, unless a later one is known.
func (c *course) admit(m mark) bool {
	others := slices.DeleteFunc(c.newest, func(old mark) bool { return old.event == m.event })
	if slices.ContainsFunc(others, func(old mark) bool { return old.compare(m.standing) == later }) {
		c.newest = others
		return false
	}
	others = slices.DeleteFunc(others, func(old mark) bool {
		return old.compare(m.standing) == earlier || m.lead(old.standing) > maxContest
	})
	if len(others) == futago.Slots {
		others = slices.Delete(others, 0, 1)
	}
	c.newest = append(others, m)
	return true
}

// reorder drops an occurrence that new receipts have placed before the other.
func (c *course) reorder() {
	if len(c.newest) < futago.Slots {
		return
	}
	switch c.newest[0].compare(c.newest[1].standing) {
	case earlier:
		c.newest = slices.Delete(c.newest, 0, 1)
	case later:
		c.newest = slices.Delete(c.newest, 1, 2)
	case unordered:
	}
}

// contested reports whether the alert depends on the order of occurrences that no manager has both of.
func (c *course) contested() bool {
	return len(c.newest) == futago.Slots && c.newest[0].priority != c.newest[1].priority
}

// rivals returns the two newest occurrences by their priorities.
func (c *course) rivals() (worse, better mark) {
	worse, better = c.newest[0], c.newest[1]
	if worse.priority.Rank() < better.priority.Rank() {
		return better, worse
	}
	return worse, better
}

// maxCourses bounds each of the two generations of a [recent]. The courses of open alerts are kept besides.
const maxCourses = 20_000

// recent is a map that forgets the keys that were not used for longest.
type recent[K comparable, V any] struct{ young, old map[K]V }

func (r *recent[K, V]) get(key K) (v V, found bool) {
	v, found = r.young[key]
	if !found {
		v, found = r.old[key]
	}
	return v, found
}

// put stores a value. When a generation is dropped, the keys for which keep holds stay.
func (r *recent[K, V]) put(key K, v V, keep func(K, V) bool) {
	if _, known := r.young[key]; !known && (r.young == nil || len(r.young) >= maxCourses) {
		if r.young == nil {
			r.young = map[K]V{}
		}
		for k, kept := range r.old {
			if _, renewed := r.young[k]; !renewed && keep(k, kept) {
				r.young[k] = kept
			}
		}
		r.young, r.old = map[K]V{}, r.young
	}
	r.young[key] = v
}
