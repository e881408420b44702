package resource

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/text/human"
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
	// By is who asks for it.
	By string
	// IfMatch and IfNoneMatch are the HTTP headers of these names.
	IfMatch, IfNoneMatch string
	DryRun               bool
	// Force removes an object that is in use.
	Force bool
	// GoesAlong, if set, selects the objects that may go with a removed node without force. The default is all that serve only it.
	GoesAlong func(Target) bool
	// Assumed are targets that count as existing.
	Assumed []Target
	// MayWrite, if set, refuses kinds that a forced removal would affect.
	MayWrite func(Info) error
}

// Outcome is what a planned change does.
type Outcome struct {
	// Objects are those that are set, as they will be.
	Objects []Object
	// Notes are warnings, and effects on other objects.
	Notes []string
}

// ErrPrecondition is the error of a change whose If-Match or If-None-Match failed.
var ErrPrecondition error = futago.Errorf(futago.CodeConflict, "its revision does not satisfy the request's precondition").
	WithAction("read it again and repeat the change")

// Catalog reads objects and plans changes against the local replica.
type Catalog struct {
	Kinds  []Kind
	Reader record.Reader
	Keys   Keys
	// Find answers from the index of the stored objects.
	Find Finder
	// Planned, if set, returns the writes that Reader shows and the index lacks.
	Planned func() []record.Doc
	// Facility reports whether a node or scope exists.
	Facility func(ctx context.Context, id futago.FacilityID) (bool, error)
	// Now decides which objects have ended.
	Now time.Time
	// Contains reports whether a node is in a scope. It is optional.
	Contains func(scope, node string) bool
	// Empty reports whether a scope has no node. It is optional.
	Empty func(scope futago.FacilityID) bool
	// Request has the options of the change that is planned.
	Request Request
}

func (c Catalog) vault(k Kind) vault {
	return vault{c.Keys, cmp.Or(k.Describe().SealPrefix, embeddedPrefix), c.Contains}
}

// SealStored returns the objects of a kind that have credentials in clear, with these sealed.
// An earlier cluster version has stored them.
func (c Catalog) SealStored(ctx context.Context, k Kind) (sealed []record.Doc, _ error) {
	if !holdsSecrets(k.Type()) {
		return nil, nil
	}
	docs, err := c.view().docs(ctx, k)
	for i := 0; err == nil && i < len(docs); i++ {
		docs[i].Value, err = k.JSON().sealStored(docs[i].Value, c.vault(k))
		if docs[i].Value != nil {
			sealed = append(sealed, docs[i])
		}
	}
	return sealed, err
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
	docs, err := c.Select(ctx, k, r)
	list := make([]Object, len(docs))
	for i := 0; err == nil && i < len(docs); i++ {
		list[i], err = shown(k, docs[i].Name, docs[i].Value)
	}
	return list, err
}

// Select returns the stored objects of a kind in a range. If that has names or references, it reads no others.
func (c Catalog) Select(ctx context.Context, k Kind, within record.Range) (docs []record.Doc, _ error) {
	class := k.Describe().Class
	if within.Names == nil && within.Referring == nil {
		return c.Reader.Scan(ctx, class, within)
	}
	names := slices.Clone(within.Names)
	if within.Referring != nil {
		targets := make([]Target, len(within.Referring))
		for i, key := range within.Referring {
			targets[i] = Target(key)
		}
		found, err := c.view().candidates(ctx, Referrers(targets...))
		if err != nil {
			return nil, err
		}
		names = found[class]
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		doc, err := c.Reader.Get(ctx, class, name)
		if err != nil {
			return nil, err
		}
		if doc != nil {
			docs = append(docs, record.Doc{Class: class, Name: name, Value: doc})
		}
	}
	return docs, nil
}

// Selected is [Catalog.Select] with decoded objects. Their secrets are sealed.
func Selected[T any](ctx context.Context, c Catalog, k *Declaration[T], within record.Range) ([]T, error) {
	docs, err := c.Select(ctx, k, within)
	list := make([]T, len(docs))
	for i, d := range docs {
		if err := json.Unmarshal(d.Value, &list[i]); err != nil {
			return nil, fmt.Errorf("%s %q: %w", d.Class, d.Name, err)
		}
	}
	return list, err
}

func shown(k Kind, name string, stored json.RawMessage) (Object, error) {
	masked, err := k.JSON().Mask(stored)
	return Object{Name: name, Revision: Revision(stored), Value: masked}, err
}

// Plan validates a change and returns the batch that makes it. Apply rejects the batch if
// any configuration has changed since. The batch also lists the objects of kinds with
// entries of their own, which the proposer must take out.
func (c Catalog) Plan(ctx context.Context, k Kind, change Change) (b record.Batch, out Outcome, err error) {
	if b, err = record.Begin(ctx, c.Reader, record.Configuration); err != nil {
		return b, out, err
	}
	if change.Remove != "" {
		b.Writes, out.Notes, err = c.planRemoval(ctx, k, change)
	} else {
		b.Writes, out, err = c.planSet(ctx, k, change)
	}
	if err != nil {
		return b, out, err
	}
	return b, out, c.gate(&b)
}

// gate records the cluster version that the batch's objects need.
func (c Catalog) gate(b *record.Batch) error {
	for _, w := range b.Writes {
		if k := c.KindOf(w); k != nil && w.Value != nil {
			v, err := k.JSON().needs(w.Value)
			if err != nil {
				return err
			}
			b.Require(v)
		}
	}
	return nil
}

// KindOf returns the kind of a document, or nil.
func (c Catalog) KindOf(d record.Doc) Kind {
	for _, k := range c.Kinds {
		if k.Describe().Stores(d.Class, d.Name) {
			return k
		}
	}
	return nil
}

func (c Catalog) planSet(ctx context.Context, k Kind, change Change) (writes []record.Doc, out Outcome, _ error) {
	info, before := k.Describe(), map[string]json.RawMessage{}
	added, patterns := 0, new(PatternBudget)
	for _, doc := range change.Set {
		name, err := info.NameOf(doc)
		if err != nil {
			return nil, out, err
		}
		if _, twice := before[name]; twice {
			return nil, out, futago.Errorf(futago.CodeInvalid, "%s %q is defined twice", info.Name, name).WithAction("remove or rename one")
		}
		if before[name], err = c.Reader.Get(ctx, info.Class, name); err != nil {
			return nil, out, err
		}
		if doc, err = c.planOne(ctx, k, doc, before[name], change, patterns); err != nil {
			return nil, out, fmt.Errorf("%s %q: %w", info.Name, name, err)
		}
		o, err := shown(k, name, doc)
		switch {
		case err != nil:
			return nil, out, err
		case before[name] == nil:
			o.Effect = "added"
		case bytes.Equal(before[name], doc):
			o.Effect = "unchanged"
		default:
			o.Effect = "changed"
		}
		if active := k.JSON().counts(doc, c.Now); active && !k.JSON().counts(before[name], c.Now) {
			added++
		} else if !active && before[name] == nil {
			out.Notes = append(out.Notes, fmt.Sprintf("%s %q has already ended", info.Name, name))
		}
		mistake := cmp.Or(k.JSON().warning(doc), k.JSON().idle(ctx, c, doc))
		for _, warning := range []string{mistake, k.JSON().disruption(ctx, c.Reader, before[name], doc)} {
			if warning != "" {
				out.Notes = append(out.Notes, fmt.Sprintf("%s %q: %s", info.Name, name, warning))
			}
		}
		writes, out.Objects = append(writes, record.Doc{Class: info.Class, Name: name, Value: doc}), append(out.Objects, o)
	}
	after := c.view(writes...)
	after.assumed = change.Assumed
	for _, w := range writes {
		warnings, err := after.checkReferences(ctx, k, w, before[w.Name])
		if err != nil {
			return nil, out, fmt.Errorf("%s %q: %w", info.Name, w.Name, err)
		}
		out.Notes = append(out.Notes, warnings...)
	}
	warnings, err := k.JSON().checkAll(ctx, c, writes)
	if err != nil {
		return nil, out, err
	}
	out.Notes = append(out.Notes, warnings...)
	broken, err := c.brokenBy(ctx, k, writes)
	out.Notes = append(out.Notes, broken...)
	if err != nil || (added == 0 || info.Limit == Unlimited) && !k.JSON().validatesAll() {
		return writes, out, err
	}
	limit := c.Request.Usable(int64(info.Limit))
	if !k.JSON().validatesAll() {
		names, err := after.docsWithin(ctx, k, record.Range{OnlyNames: true})
		if err != nil || int64(len(names)) <= limit {
			return writes, out, err
		}
	}
	all, err := after.docs(ctx, k)
	if err != nil {
		return nil, out, err
	}
	if added > 0 && int64(len(all)) > limit {
		if n := len(slices.DeleteFunc(slices.Clone(all), func(d record.Doc) bool { return !k.JSON().counts(d.Value, c.Now) })); n > info.Limit {
			return nil, out, futago.Errorf(futago.CodeInvalid, "there would be %d %s; the limit is %d", n, info.Plural, info.Limit)
		} else if int64(n) > limit {
			return nil, out, futago.Errorf(futago.CodeInvalid, "there would be %d %s; the limit for a limited role is %d", n, info.Plural, limit).WithAction("ask an administrator")
		}
	}
	return writes, out, k.JSON().validateAll(all)
}

// planOne returns an object as it will be stored.
func (c Catalog) planOne(ctx context.Context, k Kind, doc, old json.RawMessage, change Change, patterns *PatternBudget) (_ json.RawMessage, err error) {
	if len(doc) > MaxObjectBytes && !k.Describe().OwnRoutes { // those limit their request bodies
		return nil, futago.Errorf(futago.CodeInvalid, "it has %d bytes; the limit is %d", len(doc), MaxObjectBytes)
	}
	if !change.allows(old) {
		return nil, ErrPrecondition
	}
	if err := k.JSON().checkPatterns(doc, old, patterns); err != nil {
		return nil, err
	}
	if doc, err = k.JSON().prepare(doc, old, c.vault(k)); err != nil {
		return nil, err
	}
	doc, err = k.JSON().complete(doc, old, change.By)
	if err != nil {
		return nil, err
	}
	if err := k.JSON().checkFaults(old, doc); err != nil {
		return nil, err
	}
	return doc, k.JSON().check(ctx, c.Reader, old, doc)
}

func (c Change) allows(stored json.RawMessage) bool {
	if stored == nil {
		return c.Allows("")
	}
	return c.Allows(Revision(stored))
}

// Allows evaluates the preconditions of RFC 9110, section 13.1. A missing object has no revision.
func (c Change) Allows(revision string) bool {
	matches := func(header string) bool {
		return revision != "" && slices.ContainsFunc(strings.Split(header, ","), func(tag string) bool {
			tag = strings.Trim(tag, ` "`)
			return tag == "*" || tag == revision
		})
	}
	return (c.IfMatch == "" || matches(c.IfMatch)) && !matches(strings.ReplaceAll(c.IfNoneMatch, "W/", ""))
}

// checkReferences refuses a new reference that leads nowhere, and warns of the others: an
// object must stay editable after its target was removed by force or by an earlier release.
func (v *view) checkReferences(ctx context.Context, k Kind, d record.Doc, old json.RawMessage) (warnings []string, _ error) {
	refs, errNew := k.JSON().Refs(d.Value)
	stored, errOld := k.JSON().Refs(old)
	if err := cmp.Or(errNew, errOld); err != nil {
		return nil, err
	}
	missing := map[Target]bool{}
	for _, r := range refs {
		t := r.Target()
		if _, known := missing[t]; known && r.Optional || t.Class == ClassJob && missing[unitOf(t)] {
			continue
		}
		found, err := v.resolves(ctx, r)
		missing[t] = !found
		switch {
		case err != nil:
			return nil, err
		case found || r.Quiet:
		case r.Optional, slices.Contains(v.assumed, Anything), slices.ContainsFunc(stored, func(s Ref) bool { return s.Target() == t }):
			warnings = append(warnings, Link{Kind: k.Describe().Name, Object: d.Name, Field: r.Field, To: t, Pattern: r.Pattern}.Missing())
		default:
			return nil, v.refuseMissing(ctx, r)
		}
	}
	return warnings, nil
}

// refuseMissing returns the error for a reference that leads nowhere. A limited role gets no
// suggestion, which could name something outside its scopes.
func (v *view) refuseMissing(ctx context.Context, r Ref) error {
	refusal := futago.Errorf(cmp.Or(r.Code, futago.CodeInvalid), "%s: %s does not exist", r.Field, r.Target())
	var names map[string]bool
	if !v.Request.Limited {
		names, _ = v.namesOf(ctx, r.Class) // without them, there is no suggestion
	}
	meant := human.Nearest(r.Name, slices.Sorted(maps.Keys(names)))
	if meant != "" {
		return refusal.WithAction("did you mean %s? Otherwise, create it first", meant)
	}
	action := "create it first"
	if r.Create != "" {
		action += " (" + r.Create + ")"
	}
	return refusal.WithAction("%s", action)
}
