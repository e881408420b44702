package resource

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
)

// JSON is what a kind does with its objects in their encoded form.
type JSON interface {
	// Refs returns the references of an object.
	Refs(doc json.RawMessage) ([]Ref, error)
	// Provides returns the object as a target, followed by its aliases.
	Provides(name string, doc json.RawMessage) ([]Target, error)
	// Cost estimates what a stored object takes from a leader.
	Cost(doc json.RawMessage) (Cost, error)
	// Mask returns an object with its secrets masked, except those that only OwnRoutes know.
	Mask(doc json.RawMessage) (json.RawMessage, error)

	checkFaults(old, next json.RawMessage) error
	checkPatterns(doc, stored json.RawMessage, used *PatternBudget) error
	counts(doc json.RawMessage, now time.Time) bool
	warning(doc json.RawMessage) string
	disruption(ctx context.Context, r record.Reader, old, next json.RawMessage) string
	idle(ctx context.Context, c Catalog, doc json.RawMessage) string
	prepare(doc, stored json.RawMessage, x vault) (json.RawMessage, error)
	complete(doc, stored json.RawMessage, by string) (json.RawMessage, error)
	sealStored(doc json.RawMessage, x vault) (json.RawMessage, error)
	validateAll(docs []record.Doc) error
	validatesAll() bool
	checkAll(ctx context.Context, c Catalog, writes []record.Doc) (warnings []string, _ error)
	refers() bool
	detach(doc json.RawMessage, visit func(Ref)) (json.RawMessage, error)
	check(ctx context.Context, r record.Reader, old, next json.RawMessage) error
	needs(doc json.RawMessage) (clusterversion.Version, error)
}

// typed implements JSON with a declaration's functions. These are not methods of Declaration,
// because every package that mentions a kind would compile them again.
type typed[T any] struct{ *Declaration[T] }

// prepare validates an object and returns it as it is stored.
func (d typed[T]) prepare(doc, stored json.RawMessage, x vault) (json.RawMessage, error) {
	var v, old T
	dec := json.NewDecoder(bytes.NewReader(doc))
	dec.DisallowUnknownFields()
	if err := dec.Decode(&v); err != nil {
		return nil, invalid(err)
	}
	if stored != nil {
		if err := json.Unmarshal(stored, &old); err != nil {
			return nil, err
		}
	}
	before := secretsOf(&old)
	kept, err := unmask(&v, before, x)
	if err == nil && len(kept) > 0 {
		_ = replaceSecrets(&old, x.open) // a URL that does not open equals no other
		err = checkTargets(&v, &old, kept, x, d.FixedTarget != nil && d.FixedTarget(&v))
		if err == nil && d.SentBy != nil {
			err = checkOwnersTargets(&v, &old, kept, d.SentBy)
		}
	}
	if err != nil {
		return nil, err
	}
	if d.Infer != nil {
		d.Infer(&v)
	}
	if d.Validate != nil {
		if err := d.Validate(&v); err != nil {
			return nil, invalid(err)
		}
	}
	if err := seal(&v, before, x); err != nil {
		return nil, err
	}
	return json.Marshal(v)
}

func (d typed[T]) complete(doc, stored json.RawMessage, by string) (json.RawMessage, error) {
	if d.Complete == nil {
		return doc, nil
	}
	next, errNext := decode[T](doc)
	old, errOld := decode[T](stored)
	if err := cmp.Or(errNext, errOld); err != nil {
		return nil, err
	}
	d.Complete(next, cmp.Or(old, new(T)), by)
	return json.Marshal(next)
}

// sealStored returns nil if the object has no credential in clear.
func (typed[T]) sealStored(doc json.RawMessage, x vault) (json.RawMessage, error) {
	v, err := decode[T](doc)
	if err != nil {
		return nil, err
	}
	if found, err := sealEmbedded(v, x); !found || err != nil {
		return nil, err
	}
	return json.Marshal(v)
}

func (d typed[T]) validateAll(docs []record.Doc) error {
	if d.ValidateAll == nil {
		return nil
	}
	all, err := decodeAll[T](docs)
	if err != nil {
		return err
	}
	return invalid(d.ValidateAll(all))
}

func decodeAll[T any](docs []record.Doc) ([]T, error) {
	all := make([]T, len(docs))
	for i := range docs {
		if err := json.Unmarshal(docs[i].Value, &all[i]); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func (d typed[T]) checkAll(ctx context.Context, c Catalog, writes []record.Doc) (warnings []string, _ error) {
	if d.CheckAll == nil {
		return nil, nil
	}
	before, errBefore := d.All(ctx, c.Reader)
	docs, errDocs := c.view(writes...).docs(ctx, d.Declaration)
	after, errAfter := decodeAll[T](docs)
	if err := cmp.Or(errBefore, errDocs, errAfter); err != nil {
		return nil, err
	}
	return d.CheckAll(ctx, c, before, after, len(writes))
}

func (d typed[T]) validatesAll() bool { return d.ValidateAll != nil }

func (d typed[T]) idle(ctx context.Context, c Catalog, doc json.RawMessage) string {
	var v T
	if d.Idle == nil || json.Unmarshal(doc, &v) != nil {
		return ""
	}
	return d.Idle(ctx, c, &v)
}

func (d typed[T]) disruption(ctx context.Context, r record.Reader, old, next json.RawMessage) string {
	var before, after T
	if d.Disrupts == nil || json.Unmarshal(old, &before) != nil || json.Unmarshal(next, &after) != nil {
		return ""
	}
	return d.Disrupts(ctx, r, &before, &after)
}

func (d typed[T]) warning(doc json.RawMessage) string {
	if d.Warn == nil {
		return ""
	}
	v, err := decode[T](doc)
	if err != nil {
		return err.Error()
	}
	return d.Warn(v)
}

// counts reports whether a document is an object that counts towards the limit.
func (d typed[T]) counts(doc json.RawMessage, now time.Time) bool {
	if doc == nil || d.Ended == nil {
		return doc != nil
	}
	v, err := decode[T](doc)
	return err != nil || !d.Ended(v, now)
}

func (d typed[T]) refers() bool { return d.References != nil }

// decode returns nil for a missing document.
func decode[T any](doc json.RawMessage) (v *T, err error) {
	if doc != nil {
		err = json.Unmarshal(doc, &v)
	}
	return v, err
}

func (d typed[T]) refs(v *T) []Ref {
	return slices.DeleteFunc(d.References(v), func(r Ref) bool { return r.Name == "" })
}

// Refs implements JSON.
func (d typed[T]) Refs(doc json.RawMessage) ([]Ref, error) {
	if d.References == nil {
		return nil, nil
	}
	v, err := decode[T](doc)
	if v == nil || err != nil {
		return nil, err
	}
	return d.refs(v), nil
}

// Provides implements JSON.
func (d typed[T]) Provides(name string, doc json.RawMessage) ([]Target, error) {
	targets := []Target{{d.Class, name}}
	if d.Alias == "" {
		return targets, nil
	} else if d.Parts == nil {
		return append(targets, Target{d.Alias, name}), nil
	}
	v, err := decode[T](doc)
	if err != nil {
		return nil, err
	}
	for _, part := range d.Parts(v) {
		targets = append(targets, Target{d.Alias, part})
	}
	return targets, nil
}

// detach returns an object as it is after visit has called Detach on some of its references.
func (d typed[T]) detach(doc json.RawMessage, visit func(Ref)) (json.RawMessage, error) {
	v, err := decode[T](doc)
	if err != nil {
		return nil, err
	}
	for _, r := range d.refs(v) {
		visit(r)
	}
	return json.Marshal(v)
}

func (d typed[T]) check(ctx context.Context, r record.Reader, old, next json.RawMessage) error {
	if d.Check == nil {
		return nil
	}
	before, errOld := decode[T](old)
	after, errNext := decode[T](next)
	if err := cmp.Or(errOld, errNext); err != nil {
		return err
	}
	return d.Check(ctx, r, before, after)
}

func (d typed[T]) needs(doc json.RawMessage) (clusterversion.Version, error) {
	v, err := decode[T](doc)
	return max(d.Since, clusterversion.Needed(v)), err
}

// Mask implements JSON.
func (typed[T]) Mask(doc json.RawMessage) (json.RawMessage, error) {
	var v T
	if err := json.Unmarshal(doc, &v); err != nil {
		return nil, err
	}
	Mask(&v)
	return json.Marshal(v)
}
