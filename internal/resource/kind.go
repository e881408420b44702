// Package resource is the one path of replicated configuration objects. A kind is
// declared once, as a [Declaration], and listed in package kinds. From that it gets
// validation, reference checks, sealed secrets, storage, revisions, REST, OpenAPI and CLI.
package resource

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
)

// Limits of every kind.
const (
	DefaultLimit   = 10_000  // objects of one kind
	MaxObjectBytes = 1 << 20 // JSON of one object
	// Unlimited is the Limit of a kind that was released without one.
	Unlimited = math.MaxInt
)

// Info describes a kind.
type Info struct {
	// Name is the singular noun of the CLI and of messages; Plural is that of the REST path.
	Name, Plural string
	// Class is the stored class. It never changes.
	Class string
	// Doc describes the kind in the OpenAPI document.
	Doc string
	// Write is the role that may change objects. Viewers may read them.
	Write futago.Role
	// AdminField names a top-level field that only admins may set.
	AdminField string
	// Limit is the largest number of objects; 0 means DefaultLimit.
	Limit int
	// Example is a YAML document for the CLI's help.
	Example string
	// Since is the cluster version that introduced the kind, if it is above 2.
	Since clusterversion.Version
	// Alias is a second class under which references find the objects, or their Parts.
	Alias string

	// OwnRoutes marks a kind of the first release. It has its own replies, commands and log
	// entries, and masks its own secrets.
	OwnRoutes bool
	// Key is the JSON field with the name, if that is not "name".
	Key string
	// SealPrefix marks the embedded credentials of a kind that opens them itself.
	SealPrefix string
	// Only is the stored name of a kind that has exactly one object.
	Only string
}

// Stores reports whether a document is an object of the kind.
func (i Info) Stores(class, name string) bool {
	return class == i.Class && (i.Only == "" || name == i.Only)
}

// NameOf returns the name in an object's JSON.
func (i Info) NameOf(doc json.RawMessage) (string, error) {
	if i.Only != "" {
		return i.Only, nil
	}
	var v struct{ ID, Name json.RawMessage }
	var name string
	err := json.Unmarshal(doc, &v)
	if i.Key == "id" {
		v.Name = v.ID
	}
	if err == nil && v.Name != nil {
		err = json.Unmarshal(v.Name, &name)
	}
	if key := cmp.Or(i.Key, "name"); err != nil {
		return "", invalid(fmt.Errorf("%s: %w", key, err))
	} else if !futago.FacilityID(name).Valid() {
		return "", futago.Errorf(futago.CodeInvalid, "%s: %q is not a valid name", key, name).
			WithAction("use 1 to 64 letters, digits and . _ @ -, a letter or digit first")
	}
	return name, nil
}

// Path is the REST path of the collection.
func (i Info) Path() string { return "/api/v1/" + i.Plural }

// RoleFor returns the role that may set these objects.
func (i Info) RoleFor(docs ...json.RawMessage) futago.Role {
	for _, doc := range docs {
		var fields map[string]json.RawMessage
		_ = json.Unmarshal(doc, &fields) // an invalid object is refused later
		for name := range fields {
			if strings.EqualFold(name, i.AdminField) { // as encoding/json matches names
				return futago.RoleAdmin
			}
		}
	}
	return i.Write
}

// Declaration declares the kind whose objects are of type T. T is a struct with a JSON
// field "name", or the one that Key names. Its fields of type [Secret] are sealed in the log and masked in replies.
// All functions are optional.
type Declaration[T any] struct {
	Info
	// Validate checks one object, with its secrets in plain text.
	Validate func(*T) error
	// Complete fills in what the cluster records about an object, from cluster version 4 on.
	// old is the zero value for a new object, and by is who sets it.
	Complete func(next, old *T, by string)
	// ValidateAll checks all objects of the kind as they would be after a change, the
	// changed ones first. Secrets are sealed.
	ValidateAll func([]T) error
	References  func(*T) []Ref
	// Parts returns an object's names in the class Alias. The default is its own name.
	Parts func(*T) []string
	// Check refuses a change because of other stored state. It gets nil as the old value of
	// a new object, and as the next value of a removed one.
	Check func(ctx context.Context, r record.Reader, old, next *T) error
	// Estimate returns what a leader needs for an object besides its size and its patterns,
	// which every kind is charged for.
	Estimate func(*T) Cost
	// Patterns returns the regular expressions in fields whose type is not a [Pattern].
	Patterns func(*T) []string
	// Ended reports whether an object has no further effect. It does not count towards Limit.
	Ended func(v *T, now time.Time) bool
	// Warn returns a warning about an object that is valid but probably mistaken, or "".
	Warn func(*T) string
	// Idle says why a valid object has no effect in the stored configuration, or returns "".
	Idle func(context.Context, Catalog, *T) string
	// FixedTarget reports whether an object sends its secrets to the same place whatever its
	// field "on" is. Otherwise a masked secret is not kept for other nodes.
	FixedTarget func(*T) bool
	// Columns and Row are the CLI's table, after the name.
	Columns []string
	Row     func(*T) []string
}

// Kind is a Declaration of any type.
type Kind interface {
	Describe() Info
	Type() reflect.Type
	// Refs returns the references of an object.
	Refs(doc json.RawMessage) ([]Ref, error)
	// Provides returns the object as a target, followed by its aliases.
	Provides(name string, doc json.RawMessage) ([]Target, error)
	// Cost estimates what a stored object takes from a leader.
	Cost(doc json.RawMessage) (Cost, error)
	// Mask returns an object with its secrets masked, except those that only OwnRoutes know.
	Mask(doc json.RawMessage) (json.RawMessage, error)

	checkPatterns(doc, stored json.RawMessage, used *PatternBudget) error
	counts(doc json.RawMessage, now time.Time) bool
	warning(doc json.RawMessage) string
	idle(ctx context.Context, c Catalog, doc json.RawMessage) string
	prepare(doc, stored json.RawMessage, x vault) (json.RawMessage, error)
	complete(doc, stored json.RawMessage, by string) (json.RawMessage, error)
	sealStored(doc json.RawMessage, x vault) (json.RawMessage, error)
	validateAll(docs []record.Doc) error
	validatesAll() bool
	refers() bool
	detach(doc json.RawMessage, visit func(Ref)) (json.RawMessage, error)
	check(ctx context.Context, r record.Reader, old, next json.RawMessage) error
	needs(doc json.RawMessage) (clusterversion.Version, error)
}

// Describe implements Kind.
func (d *Declaration[T]) Describe() Info {
	i := d.Info
	i.Limit = cmp.Or(i.Limit, DefaultLimit)
	return i
}

// Type implements Kind.
func (*Declaration[T]) Type() reflect.Type { return reflect.TypeFor[T]() }

// Records returns the stored objects' class. Their secrets are sealed; see [Open].
func (d *Declaration[T]) Records() record.Class[T] { return record.Class[T](d.Class) }

// All returns all stored objects in the order of their names, with sealed secrets.
func (d *Declaration[T]) All(ctx context.Context, r record.Reader) ([]T, error) {
	return d.Records().Scan(ctx, r, record.Range{})
}

// prepare validates an object and returns it as it is stored.
func (d *Declaration[T]) prepare(doc, stored json.RawMessage, x vault) (json.RawMessage, error) {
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
	}
	if err != nil {
		return nil, err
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

func (d *Declaration[T]) complete(doc, stored json.RawMessage, by string) (json.RawMessage, error) {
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
func (*Declaration[T]) sealStored(doc json.RawMessage, x vault) (json.RawMessage, error) {
	v, err := decode[T](doc)
	if err != nil {
		return nil, err
	}
	if found, err := sealEmbedded(v, x); !found || err != nil {
		return nil, err
	}
	return json.Marshal(v)
}

func (d *Declaration[T]) validateAll(docs []record.Doc) error {
	if d.ValidateAll == nil {
		return nil
	}
	all := make([]T, len(docs))
	for i := range docs {
		if err := json.Unmarshal(docs[i].Value, &all[i]); err != nil {
			return err
		}
	}
	return invalid(d.ValidateAll(all))
}

func (d *Declaration[T]) validatesAll() bool { return d.ValidateAll != nil }

func (d *Declaration[T]) idle(ctx context.Context, c Catalog, doc json.RawMessage) string {
	var v T
	if d.Idle == nil || json.Unmarshal(doc, &v) != nil {
		return ""
	}
	return d.Idle(ctx, c, &v)
}

func (d *Declaration[T]) warning(doc json.RawMessage) string {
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
func (d *Declaration[T]) counts(doc json.RawMessage, now time.Time) bool {
	if doc == nil || d.Ended == nil {
		return doc != nil
	}
	v, err := decode[T](doc)
	return err != nil || !d.Ended(v, now)
}

func (d *Declaration[T]) refers() bool { return d.References != nil }

// decode returns nil for a missing document.
func decode[T any](doc json.RawMessage) (v *T, err error) {
	if doc != nil {
		err = json.Unmarshal(doc, &v)
	}
	return v, err
}

func (d *Declaration[T]) refs(v *T) []Ref {
	return slices.DeleteFunc(d.References(v), func(r Ref) bool { return r.Name == "" })
}

// Refs implements Kind.
func (d *Declaration[T]) Refs(doc json.RawMessage) ([]Ref, error) {
	if d.References == nil {
		return nil, nil
	}
	v, err := decode[T](doc)
	if v == nil || err != nil {
		return nil, err
	}
	return d.refs(v), nil
}

// Provides implements Kind.
func (d *Declaration[T]) Provides(name string, doc json.RawMessage) ([]Target, error) {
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
func (d *Declaration[T]) detach(doc json.RawMessage, visit func(Ref)) (json.RawMessage, error) {
	v, err := decode[T](doc)
	if err != nil {
		return nil, err
	}
	for _, r := range d.refs(v) {
		visit(r)
	}
	return json.Marshal(v)
}

func (d *Declaration[T]) check(ctx context.Context, r record.Reader, old, next json.RawMessage) error {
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

func (d *Declaration[T]) needs(doc json.RawMessage) (clusterversion.Version, error) {
	v, err := decode[T](doc)
	return max(d.Since, clusterversion.Needed(v)), err
}

// Mask implements Kind.
func (*Declaration[T]) Mask(doc json.RawMessage) (json.RawMessage, error) {
	var v T
	if err := json.Unmarshal(doc, &v); err != nil {
		return nil, err
	}
	Mask(&v)
	return json.Marshal(v)
}

// invalid gives CodeInvalid to an error that has no code.
func invalid(err error) error {
	if futago.CodeOf(err) != futago.CodeInternal {
		return err
	}
	return futago.Errorf(futago.CodeInvalid, "%v", err)
}

// NameOf is [Info.NameOf] for a kind whose objects have the field "name".
func NameOf(doc json.RawMessage) (string, error) { return Info{}.NameOf(doc) }

// Revision identifies the content of a stored object. It is the same on both managers.
func Revision(stored json.RawMessage) string {
	sum := sha256.Sum256(stored)
	return hex.EncodeToString(sum[:12])
}
