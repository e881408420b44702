package monitoring

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/text/compiled"
)

// maxVanished bounds the missing items of a monitor on one node, whose keys may never stop changing.
const maxVanished = 200

// missing says what it means that a result lacks an item which earlier ones had. With the zero value, the item was removed.
type missing struct {
	// recovery words the end of the item's alert. It reports false if the absence is no recovery after all.
	recovery func(p *Policy, end *Verdict) bool
	// standIn returns the item that reports the absence until an operator resolves its alert.
	standIn func(key string) Item
	// identity returns the part of a key that stays the same for one item. The default is all of it.
	identity func(key string) string
	// permanent reports whether an item is expected to stay. By default, each one is.
	permanent func(key string) bool
	// needsSurvivor says that a result without any known item has another source, and so lacks nothing.
	needsSurvivor bool
}

// recovered is for a check that lists an item only while it has a problem.
func recovered(recovery func(*Policy, *Verdict) bool) missing { return missing{recovery: recovery} }

// failsUntilAccepted fails a missing item. The fact's argument is the key.
func failsUntilAccepted(says *fact.Kind) missing {
	return missing{standIn: func(key string) Item { return Item{Key: key}.lostSaying(says.New(key)) }}
}

// noDataUntilAccepted gives a missing item no data. The fact has no arguments.
func noDataUntilAccepted(says *fact.Kind) missing {
	return missing{standIn: func(key string) Item { return Item{Key: key, Outcome: NoData}.Saying(says.New()) }}
}

func (m *missing) identityOf(key string) string {
	if m.identity == nil {
		return key
	}
	return m.identity(key)
}

// expects reports whether the absence of an item is a problem that no operator has accepted.
func (m *missing) expects(i *itemState) bool {
	permanent := m.permanent == nil || m.permanent(i.last.Key)
	return permanent && i.used && i.last.Key != "" && !i.absenceAccepted()
}

// absenceAccepted reports whether an operator has resolved the alert of a loss. One that said "read-only" accepts only that.
func (i *itemState) absenceAccepted() bool { return i.lossAccepted() && !i.readOnly }

// recall adds to a result what only earlier results can tell.
func (s *State) recall(p *Policy, r Result) Result {
	r = s.withVanishedUsage(p, s.withRejection(p, r))
	if p.Kind.rewrite != nil {
		r = p.Kind.rewrite(s, p, r)
	}
	return s.withMissing(p, r)
}

// withMissing adds a stand-in for each item that has been in use and that the result omits. Resolving its alert retires the item.
func (s *State) withMissing(p *Policy, r Result) Result {
	m := &p.Kind.missing
	if m.standIn == nil {
		return r
	}
	found := r
	if r.foundNothing() {
		found = nil
	}
	if !found.complete() {
		return r
	}
	listed := make(map[string]bool, len(found))
	for n := range found {
		listed[m.identityOf(found[n].Key)] = true
	}
	isListed := func(i itemState) bool { return listed[m.identityOf(i.last.Key)] }
	if m.needsSurvivor && !slices.ContainsFunc(s.items, isListed) {
		return r
	}
	var standIns Result
	brief := compiled.Brief()
	for _, reported := range []bool{true, false} { // the limit must not displace an open alert
		for k := range s.items {
			i := &s.items[k]
			inTurn := reported == (i.last.NoData || i.lost) && len(standIns) < maxVanished
			if inTurn && !isListed(*i) && m.expects(i) && p.keeps(brief, i) {
				standIns = append(standIns, m.standIn(i.last.Key))
			}
		}
	}
	if len(standIns) == 0 {
		return r
	}
	return slices.Concat(found, standIns)
}

// foundNothing reports whether the only item of a result says that there are no items.
func (r Result) foundNothing() bool {
	if len(r) != 1 {
		return false
	}
	nothingToCheck := r[0].Absent && r[0].Key == ""
	return r[0].Empty || nothingToCheck
}

func positions(r Result) map[string]int {
	at := make(map[string]int, len(r))
	for n := range r {
		at[r[n].Key] = n
	}
	return at
}

// renumbered returns the names of which a result has fewer items than before. Those are
// numbered by position, so a key may now stand for another item.
func (s *State) renumbered(r Result) (names []string) {
	var at map[string]int
	for k := range s.items {
		i := &s.items[k]
		if name := unnumbered(i.last.Key); name != i.last.Key && !i.last.NoData {
			if at == nil {
				at = positions(r)
			}
			if _, listed := at[i.last.Key]; !listed {
				names = append(names, name)
			}
		}
	}
	return names
}

// unnumbered removes the number that [Result.Bounded] adds to a repeated key.
func unnumbered(key string) string {
	if name, numbered := strings.CutSuffix(strings.TrimRight(key, "0123456789"), " #"); numbered {
		return name
	}
	return key
}
