package node

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// names finds nodes by a host name, whatever its case. A name without a dot fits the
// first part of a longer one.
type names struct {
	whole *table[string, idList]
	first *table[string, idList] // by the first part of names that have more
}

type nameChanges struct{ whole, first listChanges[string] }

func newNameChanges() nameChanges { return nameChanges{listChanges[string]{}, listChanges[string]{}} }

func (c nameChanges) note(name string, node futago.FacilityID, add bool) {
	name = fold(name)
	c.whole.note(name, node, add)
	if first, _, more := strings.Cut(name, "."); more {
		c.first.note(first, node, add)
	}
}

func (c nameChanges) apply(x names) names {
	return names{c.whole.apply(x.whole), c.first.apply(x.first)}
}

// find returns the nodes of a name, which is in lower case.
func (x names) find(name string) idList { return union(x.lists(name)) }

// lists returns the nodes that have exactly a name, and those that have its short or qualified form.
func (x names) lists(name string) (exact, otherForm idList) {
	if first, _, more := strings.Cut(name, "."); more {
		return x.whole.get(name), x.whole.get(first)
	}
	return x.whole.get(name), x.first.get(name)
}

// fold gives a host name the form in which names are compared.
func fold(name string) string { return strings.TrimSuffix(strings.ToLower(name), ".") }

// union returns what is in either list. Both are ascending, and so is the result, which
// may be one of them.
func union(a, b idList) idList {
	switch {
	case len(a) == 0:
		return b
	case len(b) == 0:
		return a
	}
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

// common returns what is in both lists, which are ascending.
func common(a, b idList) (both idList) {
	for _, at := range a {
		if _, ok := slices.BinarySearch(b, at); ok {
			both = append(both, at)
		}
	}
	return both
}
