package dedup

import (
	"math"

	"github.com/futago/futago/internal/futago"
)

// Close ends the waiting of an event: no further copy is counted for it. From
// then on the caller leaves it out of what [Spill] gives back and of what
// [Rebuild] is given, so that this too depends on nothing but the log.
func (j *Judge) Close(key futago.Key, id uint64) {
	delete(j.disk.loaded, id)
	l := j.mem.find(key)
	if l == nil {
		return
	}
	for i := l.oldest; i != none; i = j.mem.group(i).newer {
		if j.mem.group(i).ID == id {
			j.free(i)
			return
		}
	}
}

// Matcher finds the events of one history which stand for the same occurrences
// as those of another. The rules are those of [Judge.Judge]. Since both
// histories are known beyond the moment at hand, the copies of one event stay
// together, and events close when [Matcher.Pass] says so.
//
// A Matcher is not safe for concurrent use.
type Matcher struct{ j *Judge }

// NewMatcher returns a Matcher without events.
func NewMatcher() *Matcher {
	j := New(math.MaxInt)
	j.maxOpen, j.maxOpenEvents = math.MaxInt64, math.MaxUint64
	return &Matcher{j}
}

// Add gives an event of the one history. Older ones come before newer ones, give
// or take what the other manager was behind.
func (m *Matcher) Add(g Group, r futago.DedupRule) {
	g.Rule = m.j.Rule(r)
	m.j.next = max(m.j.next, g.ID+1)
	m.j.mem.add(&g, &m.j.rules[g.Rule])
}

// Match returns the event that stands for g of the other history, and false when
// there is none. The copies of g are counted for it; those that it had already
// are taken out of g.
func (m *Matcher) Match(g *Group) (id uint64, ok bool) {
	i := m.find(g)
	if i == none {
		return 0, false
	}
	n := m.j.mem.group(i)
	for slot := range g.Count {
		n.take(g, slot)
	}
	m.j.mem.noteLacking(i)
	return n.ID, true
}

// Pass says that everything which arrived before t has been matched.
func (m *Matcher) Pass(t int64) {
	for slot := range m.j.marks {
		m.j.Advance(slot, t, m.j.next)
	}
	m.j.Horizon()
}

func (m *Matcher) find(g *Group) uint32 {
	j := m.j
	l := j.mem.find(g.Key)
	if l == nil {
		return none
	}
	for i := l.oldest; i != none; i = j.mem.group(i).newer {
		if j.mem.group(i).shares(g) {
			return i
		}
	}
	for slot, n := range g.Count {
		if n == 0 {
			continue
		}
		c := Copy{Key: g.Key, Slot: slot, At: g.First[slot]}
		if i := j.pair(l, c); i != none {
			return i
		}
		// Clearing away the expired may have taken the list with it.
		if l = j.mem.find(g.Key); l == nil {
			return none
		}
		if n := j.near(l, nil, c); n.inMemory != none {
			return n.inMemory
		}
		if l = j.mem.find(g.Key); l == nil {
			return none
		}
	}
	return none
}

// shares reports whether both events begin or end with the same copy: a manager
// takes in one thing at a time.
func (g *Group) shares(o *Group) bool {
	for m := range g.Count {
		if g.Count[m] > 0 && o.Count[m] > 0 && (g.First[m] == o.First[m] || g.Last[m] == o.Last[m]) {
			return true
		}
	}
	return false
}

// take counts a manager's copies of another history's event, and leaves in o
// those that were not counted before. Where the times overlap, both histories
// come from one spool, and the longer count holds the shorter one.
func (g *Group) take(o *Group, m int) {
	if o.Count[m] == 0 {
		return
	}
	if g.Count[m] == 0 {
		g.Count[m], g.First[m], g.Last[m] = o.Count[m], o.First[m], o.Last[m]
		return
	}
	if o.First[m] <= g.Last[m] && g.First[m] <= o.Last[m] {
		o.Count[m] -= min(o.Count[m], g.Count[m])
	}
	g.Count[m] += o.Count[m]
	g.First[m], g.Last[m] = min(g.First[m], o.First[m]), max(g.Last[m], o.Last[m])
}
