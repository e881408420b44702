package resource

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// Index has the references between stored objects, in both directions. It only says which objects
// are worth reading: what a reference means is decided from the object itself. It is for one goroutine.
type Index struct {
	objects map[Target]indexed
	// referrers and providers have the objects that name a target, and those that have it as an alias.
	referrers, providers map[Target][]Target
	// patterns has the references with wildcards, by object.
	patterns map[Target][]Target
	// unreadable has the documents that cannot be decoded.
	unreadable map[Target][]byte
}

// indexed is what one object names and provides. Both lists are sorted.
type indexed struct{ names, aliases []Target }

// Question selects objects from an index.
type Question func(*Index) []Target

// Finder answers a question from the index of the stored objects.
type Finder func(context.Context, Question) ([]Target, error)

// NewIndex returns an empty index.
func NewIndex() *Index {
	return &Index{map[Target]indexed{}, map[Target][]Target{}, map[Target][]Target{}, map[Target][]Target{}, map[Target][]byte{}}
}

// everywhere is what the objects of a class refer to if no field "on" limits them to some nodes.
func everywhere(class string) Target { return Target{"everywhere", class} }

// On selects the objects of a kind that name one of some nodes and scopes, or whose field "on" is empty.
func On(k Kind, places ...futago.FacilityID) record.Range {
	within := record.Range{Referring: []record.Key{record.Key(everywhere(k.Describe().Class))}}
	for _, id := range places {
		within.Referring = append(within.Referring, record.Key{Class: ClassFacility, Name: string(id)})
	}
	return within
}

// Referring selects the objects that refer to one of some objects of a class.
func Referring[S ~string](class string, names ...S) record.Range {
	within := record.Range{Referring: []record.Key{}}
	for _, name := range names {
		within.Referring = append(within.Referring, record.Key{Class: class, Name: string(name)})
	}
	return within
}

func compareTargets(a, b Target) int {
	if a.Class != b.Class {
		return strings.Compare(a.Class, b.Class)
	}
	return strings.Compare(a.Name, b.Name)
}

func sortedSet(list []Target) []Target {
	slices.SortFunc(list, compareTargets)
	return slices.Clone(slices.Compact(list))
}

// Put enters an object, or removes one whose document has no value.
func (x *Index) Put(k Kind, d record.Doc) {
	info := k.Describe()
	object, old := Target{info.Class, d.Name}, x.objects[Target{info.Class, d.Name}]
	delete(x.objects, object)
	delete(x.patterns, object)
	delete(x.unreadable, object)
	var next indexed
	if d.Value != nil {
		next = x.survey(k, object, d.Value)
		x.objects[object] = next
	}
	relink(x.referrers, object, old.names, next.names)
	relink(x.providers, object, old.aliases, next.aliases)
}

// survey also notes an object's wildcards, and whether it is unreadable.
func (x *Index) survey(k Kind, object Target, doc []byte) (found indexed) {
	refs, errRefs := k.JSON().Refs(doc)
	provided, errProvided := k.JSON().Provides(object.Name, doc)
	if errRefs != nil || errProvided != nil {
		x.unreadable[object] = doc
	}
	isPlaced := false
	for _, r := range refs {
		if r.Pattern {
			x.patterns[object] = append(x.patterns[object], r.Target())
		} else {
			found.names = append(found.names, r.Target())
		}
		isPlaced = isPlaced || r.Class == ClassFacility && r.Field == "on"
	}
	if _, hasOn := k.Type().FieldByName("On"); hasOn && !isPlaced && !k.Describe().OwnRoutes {
		found.names = append(found.names, everywhere(object.Class))
	}
	aliases := slices.DeleteFunc(provided, func(t Target) bool { return t == object })
	return indexed{sortedSet(found.names), sortedSet(aliases)}
}

// relink moves an object from the lists of some targets to those of others.
func relink(lists map[Target][]Target, object Target, before, after []Target) {
	for _, t := range before {
		if _, stays := slices.BinarySearchFunc(after, t, compareTargets); stays {
			continue
		}
		lists[t] = slices.DeleteFunc(lists[t], func(other Target) bool { return other == object })
		if len(lists[t]) == 0 {
			delete(lists, t)
		}
	}
	for _, t := range after {
		if _, stays := slices.BinarySearchFunc(before, t, compareTargets); !stays {
			lists[t] = append(lists[t], object)
		}
	}
}

// Clear removes all objects of a kind.
func (x *Index) Clear(k Kind) {
	info := k.Describe()
	isOfKind := func(object Target) bool { return info.Stores(object.Class, object.Name) }
	maps.DeleteFunc(x.objects, func(object Target, _ indexed) bool { return isOfKind(object) })
	maps.DeleteFunc(x.patterns, func(object Target, _ []Target) bool { return isOfKind(object) })
	maps.DeleteFunc(x.unreadable, func(object Target, _ []byte) bool { return isOfKind(object) })
	for _, lists := range []map[Target][]Target{x.referrers, x.providers} {
		for t := range lists {
			lists[t] = slices.DeleteFunc(lists[t], isOfKind)
			if len(lists[t]) == 0 {
				delete(lists, t)
			}
		}
	}
}

// Referrers asks for the objects that name one of some targets or match it with a wildcard, and
// for the unreadable ones that mention it.
func Referrers(targets ...Target) Question {
	return func(x *Index) (found []Target) {
		for _, t := range targets {
			found = append(found, x.referrers[t]...)
		}
		for object, patterns := range x.patterns {
			matchesAny := func(p Target) bool { return slices.ContainsFunc(targets, wildcard(p).Matches) }
			if slices.ContainsFunc(patterns, matchesAny) {
				found = append(found, object)
			}
		}
		for object, doc := range x.unreadable {
			if slices.ContainsFunc(targets, func(t Target) bool { return bytes.Contains(doc, []byte(t.Name)) }) {
				found = append(found, object)
			}
		}
		return sortedSet(found)
	}
}

func wildcard(pattern Target) Ref {
	return Ref{Class: pattern.Class, Name: pattern.Name, Pattern: true}
}

// providersOf asks for up to limit objects that a reference leads to.
func providersOf(r Ref, limit int) Question {
	return func(x *Index) (found []Target) {
		if !r.Pattern {
			if _, exists := x.objects[r.Target()]; exists {
				return []Target{r.Target()}
			}
			return slices.Clone(x.providers[r.Target()])
		}
		for object, entry := range x.objects {
			if r.Matches(object) || slices.ContainsFunc(entry.aliases, r.Matches) {
				found = append(found, object)
			}
			if len(found) == limit {
				break
			}
		}
		return found
	}
}

// unresolved asks for the objects with a reference that leads nowhere, and for the unreadable ones.
// The index does not know which nodes and scopes exist.
func unresolved(isFacility func(name string) bool) Question {
	return func(x *Index) []Target {
		found := slices.Collect(maps.Keys(x.unreadable))
		for t, referrers := range x.referrers {
			var exists bool
			if t.Class == ClassFacility {
				exists = isFacility(t.Name)
			} else {
				_, exists = x.objects[t]
				exists = exists || x.providers[t] != nil || t == everywhere(t.Name)
			}
			if !exists {
				found = append(found, referrers...)
			}
		}
		matches := map[Target]bool{}
		for object, patterns := range x.patterns {
			for _, p := range patterns {
				if _, known := matches[p]; !known {
					matches[p] = providersOf(wildcard(p), 1)(x) != nil
				}
				if !matches[p] {
					found = append(found, object)
				}
			}
		}
		return sortedSet(found)
	}
}
