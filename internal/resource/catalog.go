package resource

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/record"
)

// Object is an object as clients see it, with masked secrets.
type Object struct {
	Name     string          `json:"name"`
	Revision string          `json:"revision"`
	Effect   string          `json:"effect,omitempty" enum:"added,changed,unchanged"`
	Value    json.RawMessage `json:"object"`
}

// Change sets objects of one kind, all or none, or removes one.
type Change struct {
	Set    []json.RawMessage
	Remove string
	// IfMatch and IfNoneMatch are the HTTP headers of these names.
	IfMatch, IfNoneMatch string
	DryRun               bool
}

// ErrPrecondition is the error of a change whose If-Match or If-None-Match failed.
var ErrPrecondition error = futago.Errorf(futago.CodeConflict, "its revision does not satisfy the request's precondition").
	WithAction("read it again and repeat the change")

// Catalog reads objects and plans changes against the local replica.
type Catalog struct {
	Kinds  []Kind
	Reader record.Reader
	Keys   Keys
	// Facility reports whether a node or scope exists.
	Facility func(ctx context.Context, id futago.FacilityID) (bool, error)
}

// Get returns one object, or CodeNotFound.
func (c Catalog) Get(ctx context.Context, k Kind, name string) (Object, error) {
	doc, err := c.stored(ctx, k, name)
	if err != nil {
		return Object{}, err
	}
	return shown(k, name, doc)
}

func (c Catalog) stored(ctx context.Context, k Kind, name string) (json.RawMessage, error) {
	doc, err := c.Reader.Get(ctx, k.Describe().Class, name)
	if err == nil && doc == nil {
		err = futago.Errorf(futago.CodeNotFound, "%s %q does not exist", k.Describe().Name, name)
	}
	return doc, err
}

// List returns objects in the order of their names.
func (c Catalog) List(ctx context.Context, k Kind, r record.Range) ([]Object, error) {
	docs, err := c.Reader.Scan(ctx, k.Describe().Class, r)
	list := make([]Object, len(docs))
	for i := 0; err == nil && i < len(docs); i++ {
		list[i], err = shown(k, docs[i].Name, docs[i].Value)
	}
	return list, err
}

func shown(k Kind, name string, stored json.RawMessage) (Object, error) {
	masked, err := k.mask(stored)
	return Object{Name: name, Revision: Revision(stored), Value: masked}, err
}

// Plan validates a change and returns the batch that makes it, with the objects as they
// will be. Apply rejects the batch if any configuration has changed since.
func (c Catalog) Plan(ctx context.Context, k Kind, change Change) (record.Batch, []Object, error) {
	b, err := record.Begin(ctx, c.Reader, record.Configuration)
	if err != nil {
		return b, nil, err
	}
	info := k.Describe()
	if change.Remove != "" {
		b.Writes = []record.Doc{{Class: info.Class, Name: change.Remove}}
		return b, nil, c.checkRemoval(ctx, k, change)
	}
	var objects []Object
	named := map[string]bool{}
	for _, doc := range change.Set {
		name, err := NameOf(doc)
		if err != nil {
			return b, nil, err
		}
		if named[name] {
			return b, nil, futago.Errorf(futago.CodeInvalid, "%s %q is defined twice", info.Name, name).WithAction("remove or rename one")
		}
		named[name] = true
		o, err := c.planOne(ctx, &b, k, name, doc, change)
		if err != nil {
			return b, nil, fmt.Errorf("%s %q: %w", info.Name, name, err)
		}
		objects = append(objects, o)
	}
	if err := b.Check(); err != nil {
		return b, nil, err
	}
	for _, w := range b.Writes {
		if err := c.checkReferences(ctx, k, w.Value, named); err != nil {
			return b, nil, fmt.Errorf("%s %q: %w", info.Name, w.Name, err)
		}
	}
	before, err := c.Reader.Scan(ctx, info.Class, record.Range{})
	if err != nil {
		return b, nil, err
	}
	all := slices.Concat(b.Writes, slices.DeleteFunc(before, func(d record.Doc) bool { return named[d.Name] }))
	if len(all) > max(info.Limit, len(before)) {
		return b, nil, futago.Errorf(futago.CodeInvalid, "there would be %d %s; the limit is %d", len(all), info.Plural, info.Limit)
	}
	return b, objects, k.validateAll(all)
}

func (c Catalog) planOne(ctx context.Context, b *record.Batch, k Kind, name string, doc json.RawMessage, change Change) (Object, error) {
	if len(doc) > MaxObjectBytes {
		return Object{}, futago.Errorf(futago.CodeInvalid, "it has %d bytes; the limit is %d", len(doc), MaxObjectBytes)
	}
	class := k.Describe().Class
	old, err := c.Reader.Get(ctx, class, name)
	if err != nil {
		return Object{}, err
	}
	if !change.allows(old) {
		return Object{}, ErrPrecondition
	}
	if doc, err = k.prepare(doc, old, c.Keys); err != nil {
		return Object{}, err
	}
	b.Writes = append(b.Writes, record.Doc{Class: class, Name: name, Value: doc})
	o, err := shown(k, name, doc)
	switch {
	case old == nil:
		o.Effect = "added"
	case bytes.Equal(old, doc):
		o.Effect = "unchanged"
	default:
		o.Effect = "changed"
	}
	return o, err
}

// allows evaluates the preconditions of RFC 9110, section 13.1.
func (c Change) allows(stored json.RawMessage) bool {
	matches := func(header string) bool {
		return stored != nil && slices.ContainsFunc(strings.Split(header, ","), func(tag string) bool {
			tag = strings.Trim(tag, ` "`)
			return tag == "*" || tag == Revision(stored)
		})
	}
	return (c.IfMatch == "" || matches(c.IfMatch)) && !matches(strings.ReplaceAll(c.IfNoneMatch, "W/", ""))
}

func (c Catalog) checkReferences(ctx context.Context, k Kind, doc json.RawMessage, inChange map[string]bool) error {
	refs, err := k.references(doc)
	if err != nil {
		return err
	}
	for _, r := range refs {
		if r.Name == "" || r.Class == k.Describe().Class && inChange[r.Name] {
			continue
		}
		if found, err := c.exists(ctx, r); err != nil {
			return err
		} else if !found {
			return futago.Errorf(futago.CodeInvalid, "%s: %s %q does not exist", r.Field, r.Class, r.Name).WithAction("create it first")
		}
	}
	return nil
}

func (c Catalog) exists(ctx context.Context, r Ref) (bool, error) {
	if r.Class == ClassFacility {
		return c.Facility(ctx, futago.FacilityID(r.Name))
	}
	doc, err := c.Reader.Get(ctx, r.Class, r.Name)
	return doc != nil, err
}

func (c Catalog) checkRemoval(ctx context.Context, k Kind, change Change) error {
	old, err := c.stored(ctx, k, change.Remove)
	if err != nil {
		return err
	}
	if !change.allows(old) {
		return fmt.Errorf("%s %q: %w", k.Describe().Name, change.Remove, ErrPrecondition)
	}
	if err := k.inUse(ctx, c.Reader, change.Remove); err != nil {
		return err
	}
	return c.Unreferenced(ctx, k.Describe().Class, change.Remove)
}

// Unreferenced fails with CodeConflict if an object refers to the named one.
func (c Catalog) Unreferenced(ctx context.Context, class, name string) error {
	for _, k := range c.Kinds {
		docs, err := c.Reader.Scan(ctx, k.Describe().Class, record.Range{})
		if err != nil {
			return err
		}
		for _, d := range docs {
			refs, err := k.references(d.Value)
			if err != nil {
				return err
			}
			self := d.Class == class && d.Name == name
			if !self && slices.ContainsFunc(refs, func(r Ref) bool { return r.Class == class && r.Name == name }) {
				return InUseError(k.Describe().Name, d.Name, class, name)
			}
		}
	}
	return nil
}

// InUseError refuses to remove an object that another one uses.
func InUseError(userKind, user, kind, name string) error {
	return futago.Errorf(futago.CodeConflict, "%s %q still uses %s %q", userKind, user, kind, name).WithAction("change or remove the %s first", userKind)
}
