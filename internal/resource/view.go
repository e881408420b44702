package resource

import (
	"bytes"
	"context"
	"encoding/json"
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
	names   map[string]map[string]bool // by class, read on demand
	assumed []Target
	// mention, if set, is a text that every referrer of interest contains.
	mention []byte
}

func (c Catalog) view(writes ...record.Doc) *view {
	v := &view{Catalog: c, writes: map[Target]json.RawMessage{}, names: map[string]map[string]bool{}}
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
	if names := v.names[class]; names != nil {
		return names, nil
	}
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
	v.names[class] = names
	return names, nil
}

func (v *view) exists(ctx context.Context, t Target) (bool, error) {
	if doc, written := v.writes[t]; written {
		return doc != nil, nil
	}
	if t.Class == ClassFacility {
		return v.Facility(ctx, futago.FacilityID(t.Name))
	}
	if v.names[t.Class] != nil || slices.ContainsFunc(v.Kinds, func(k Kind) bool { return k.Describe().Alias == t.Class }) {
		names, err := v.namesOf(ctx, t.Class)
		return names[t.Name], err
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
	names, err := v.namesOf(ctx, r.Class)
	for name := range names {
		if r.Matches(Target{r.Class, name}) {
			return true, nil
		}
	}
	return false, err
}

// eachReferrer visits the objects that can have references.
func (v *view) eachReferrer(ctx context.Context, visit func(Kind, record.Doc) error) error {
	for _, k := range v.Kinds {
		if !k.JSON().refers() {
			continue
		}
		docs, err := v.docsWithin(ctx, k, record.Range{Containing: string(v.mention)})
		for i := 0; err == nil && i < len(docs); i++ {
			if bytes.Contains(docs[i].Value, v.mention) {
				err = visit(k, docs[i])
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// links returns the stored references that keep selects, in the order of the kinds.
func (v *view) links(ctx context.Context, keep func(Ref) (bool, error)) (list []Link, _ error) {
	err := v.eachReferrer(ctx, func(k Kind, d record.Doc) error {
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
	return v.links(ctx, func(r Ref) (bool, error) {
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
	v := c.view()
	if k.Describe().Alias == ClassFacility && doc != nil { // no pattern names a node or scope, and only a built-in one is a default
		v.mention = []byte(name)
	}
	return v.links(ctx, func(r Ref) (bool, error) { return slices.ContainsFunc(targets, r.Matches), nil })
}
