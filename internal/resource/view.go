package resource

import (
	"context"
	"encoding/json"
	"maps"
	"path"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// view is the configuration as it would be after some writes.
type view struct {
	Catalog
	writes  map[Target]json.RawMessage // nil removes
	order   []Target
	assumed []Target
	// unindexed has the objects that are planned or written, and provided has their names and aliases.
	unindexed map[Target]json.RawMessage
	provided  map[Target]bool
}

func (c Catalog) view(writes ...record.Doc) *view {
	v := &view{Catalog: c, writes: map[Target]json.RawMessage{}}
	for _, w := range writes {
		t := Target{w.Class, w.Name}
		v.writes[t], v.order = w.Value, append(v.order, t)
	}
	return v
}

// docs returns the objects of a kind, the written ones first.
func (v *view) docs(ctx context.Context, k Kind) ([]record.Doc, error) {
	return v.docsWithin(ctx, k, record.Range{})
}

// docsWithin is [view.docs] with a range that says what a reader may leave out.
func (v *view) docsWithin(ctx context.Context, k Kind, within record.Range) (all []record.Doc, _ error) {
	info := k.Describe()
	for _, t := range v.order {
		if doc := v.writes[t]; doc != nil && info.Stores(t.Class, t.Name) {
			all = append(all, record.Doc{Class: t.Class, Name: t.Name, Value: doc})
		}
	}
	stored, err := v.Reader.Scan(ctx, info.Class, within)
	return append(all, slices.DeleteFunc(stored, func(d record.Doc) bool {
		_, written := v.writes[Target{d.Class, d.Name}]
		return written || !info.Stores(d.Class, d.Name)
	})...), err
}

// namesOf returns all names of a class, which may be an alias of several kinds.
func (v *view) namesOf(ctx context.Context, class string) (map[string]bool, error) {
	names := map[string]bool{}
	for _, k := range v.Kinds {
		info := k.Describe()
		if info.Class != class && info.Alias != class {
			continue
		}
		docs, err := v.docsWithin(ctx, k, record.Range{OnlyNames: info.Class == class})
		if err != nil {
			return nil, err
		}
		for _, d := range docs {
			if info.Class == class {
				names[d.Name] = true
				continue
			}
			targets, err := k.JSON().Provides(d.Name, d.Value)
			if err != nil {
				return nil, err
			}
			for _, t := range targets[1:] {
				names[t.Name] = true
			}
		}
	}
	return names, nil
}

func (v *view) exists(ctx context.Context, t Target) (bool, error) {
	if doc, written := v.writes[t]; written {
		return doc != nil, nil
	}
	if t.Class == ClassFacility {
		return v.Facility(ctx, futago.FacilityID(t.Name))
	}
	if slices.ContainsFunc(v.Kinds, func(k Kind) bool { return k.Describe().Alias == t.Class }) {
		return v.isProvided(ctx, Ref{Class: t.Class, Name: t.Name})
	}
	doc, err := v.Reader.Get(ctx, t.Class, t.Name)
	return doc != nil, err
}

func (v *view) resolves(ctx context.Context, r Ref) (bool, error) {
	if slices.ContainsFunc(v.assumed, r.Matches) {
		return true, nil
	} else if !r.Pattern {
		return v.exists(ctx, r.Target())
	}
	return v.isProvided(ctx, r)
}

// changed returns the objects of which the index has another version. A removed one has no value.
func (v *view) changed() map[Target]json.RawMessage {
	if v.unindexed == nil {
		v.unindexed = map[Target]json.RawMessage{}
		if v.Planned != nil {
			for _, w := range v.Planned() {
				v.unindexed[Target{w.Class, w.Name}] = w.Value
			}
		}
		maps.Copy(v.unindexed, v.writes)
	}
	return v.unindexed
}

// providedByChanges returns the names and aliases of the changed objects.
func (v *view) providedByChanges() (map[Target]bool, error) {
	if v.provided != nil {
		return v.provided, nil
	}
	provided := map[Target]bool{}
	for object, doc := range v.changed() {
		k := v.KindOf(record.Doc{Class: object.Class, Name: object.Name})
		if k == nil || doc == nil {
			continue
		}
		targets, err := k.JSON().Provides(object.Name, doc)
		if err != nil {
			return nil, err
		}
		for _, t := range targets {
			provided[t] = true
		}
	}
	v.provided = provided
	return provided, nil
}

// isProvided reports whether a reference leads to the name or an alias of an object.
func (v *view) isProvided(ctx context.Context, r Ref) (bool, error) {
	provided, err := v.providedByChanges()
	if err != nil || !r.Pattern && provided[r.Target()] {
		return err == nil, err
	}
	if r.Pattern && slices.ContainsFunc(slices.Collect(maps.Keys(provided)), r.Matches) {
		return true, nil
	}
	stored, err := v.Find(ctx, providersOf(r, len(v.changed())+1))
	return slices.ContainsFunc(stored, func(object Target) bool {
		_, isChanged := v.changed()[object]
		return !isChanged
	}), err
}

// candidates returns the names of the objects that a question selects, and of the changed ones, by class.
func (v *view) candidates(ctx context.Context, ask Question) (map[string][]string, error) {
	found, err := v.Find(ctx, ask)
	names := map[string][]string{}
	for _, object := range sortedSet(slices.AppendSeq(found, maps.Keys(v.changed()))) {
		names[object.Class] = append(names[object.Class], object.Name)
	}
	return names, err
}

// eachReferrer visits the objects that a question selects, and the changed ones.
func (v *view) eachReferrer(ctx context.Context, ask Question, visit func(Kind, record.Doc) error) error {
	names, err := v.candidates(ctx, ask)
	if err != nil {
		return err
	}
	for _, k := range v.Kinds {
		info := k.Describe()
		for _, name := range names[info.Class] {
			if !k.JSON().refers() || !info.Stores(info.Class, name) {
				continue
			}
			doc, isChanged := v.changed()[Target{info.Class, name}]
			if !isChanged {
				doc, err = v.Reader.Get(ctx, info.Class, name)
			}
			if err == nil && doc != nil {
				err = visit(k, record.Doc{Class: info.Class, Name: name, Value: doc})
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// links returns the references that keep selects, in the order of the kinds. ask must find each object that has one.
func (v *view) links(ctx context.Context, ask Question, keep func(Ref) (bool, error)) (list []Link, _ error) {
	err := v.eachReferrer(ctx, ask, func(k Kind, d record.Doc) error {
		refs, err := k.JSON().Refs(d.Value)
		if err != nil {
			return err
		}
		seen := map[Link]bool{}
		for _, r := range refs {
			l := Link{Kind: k.Describe().Name, Object: d.Name, Field: r.Field, To: r.Target(), Pattern: r.Pattern}
			if unit := (Link{Kind: l.Kind, Object: l.Object, Field: l.Field, To: unitOf(l.To)}); seen[l] || r.Class == ClassJob && seen[unit] {
				continue
			}
			if kept, err := keep(r); err != nil {
				return err
			} else if kept {
				seen[l], list = true, append(list, l)
			}
		}
		return nil
	})
	return list, err
}

func unitOf(job Target) Target { return Target{ClassJobUnit, path.Dir(job.Name)} }

// Dangling returns the stored references whose targets do not exist.
func (c Catalog) Dangling(ctx context.Context) ([]Link, error) {
	v, missing := c.view(), map[Target]bool{}
	isFacility := func(name string) bool {
		exists, _ := c.Facility(ctx, futago.FacilityID(name)) // it is asked again for each referrer
		return exists
	}
	return v.links(ctx, unresolved(isFacility), func(r Ref) (bool, error) {
		t := r.Target()
		if _, known := missing[t]; !known {
			found, err := v.resolves(ctx, r)
			if err != nil {
				return false, err
			}
			missing[t] = !found
		}
		return missing[t], nil
	})
}

// Users returns the references to an object.
func (c Catalog) Users(ctx context.Context, k Kind, name string) ([]Link, error) {
	doc, err := c.stored(ctx, k, name)
	if err != nil && k.Describe().Alias == ClassFacility {
		if builtIn, _ := c.Facility(ctx, futago.FacilityID(name)); builtIn {
			err = nil
		}
	}
	if err != nil {
		return nil, err
	}
	targets, err := k.JSON().Provides(name, doc)
	if err != nil {
		return nil, err
	}
	return c.view().links(ctx, Referrers(targets...), func(r Ref) (bool, error) { return slices.ContainsFunc(targets, r.Matches), nil })
}
