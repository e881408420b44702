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
	"reflect"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/record"
)

// Limits of every kind.
const (
	DefaultLimit   = 10_000  // objects of one kind
	MaxObjectBytes = 1 << 20 // JSON of one object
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

// Ref is a reference from a field to another object. The target must exist, and cannot
// be removed while the reference does. A Ref without a Name is ignored.
type Ref struct{ Field, Class, Name string }

// Classes that a Ref can name besides those of declared kinds.
const (
	ClassCalendar = "calendar"
	ClassJobUnit  = "job unit"
	// ClassFacility is a node or scope. It is checked when the reference is set, but does
	// not keep the node or scope from being removed.
	ClassFacility = "node or scope"
)

// Declaration declares the kind whose objects are of type T. T is a struct with a JSON
// field "name". Its fields of type [Secret] are sealed in the log and masked in replies.
// All functions are optional.
type Declaration[T any] struct {
	Info
	// Validate checks one object, with its secrets in plain text.
	Validate func(*T) error
	// ValidateAll checks all objects of the kind as they would be after a change, the
	// changed ones first. Secrets are sealed.
	ValidateAll func([]T) error
	References  func(*T) []Ref
	// InUse refuses a removal for reasons that References cannot express.
	InUse func(ctx context.Context, r record.Reader, name string) error
	// Columns and Row are the CLI's table, after the name.
	Columns []string
	Row     func(*T) []string
}

// Kind is a Declaration of any type.
type Kind interface {
	Describe() Info
	Type() reflect.Type

	prepare(doc, stored json.RawMessage, keys Keys) (json.RawMessage, error)
	validateAll(docs []record.Doc) error
	references(doc json.RawMessage) ([]Ref, error)
	inUse(ctx context.Context, r record.Reader, name string) error
	mask(doc json.RawMessage) (json.RawMessage, error)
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
func (d *Declaration[T]) prepare(doc, stored json.RawMessage, keys Keys) (json.RawMessage, error) {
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
	if err := unmask(&v, before, keys); err != nil {
		return nil, err
	}
	if d.Validate != nil {
		if err := d.Validate(&v); err != nil {
			return nil, invalid(err)
		}
	}
	if err := seal(&v, before, keys); err != nil {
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

func (d *Declaration[T]) references(doc json.RawMessage) ([]Ref, error) {
	if d.References == nil {
		return nil, nil
	}
	var v T
	if err := json.Unmarshal(doc, &v); err != nil {
		return nil, err
	}
	return d.References(&v), nil
}

func (d *Declaration[T]) inUse(ctx context.Context, r record.Reader, name string) error {
	if d.InUse == nil {
		return nil
	}
	return d.InUse(ctx, r, name)
}

func (*Declaration[T]) mask(doc json.RawMessage) (json.RawMessage, error) {
	var v T
	if err := json.Unmarshal(doc, &v); err != nil {
		return nil, err
	}
	_ = replaceSecrets(&v, func(string, Secret) (Secret, error) { return futago.Masked, nil })
	return json.Marshal(v)
}

// invalid gives CodeInvalid to an error that has no code.
func invalid(err error) error {
	if futago.CodeOf(err) != futago.CodeInternal {
		return err
	}
	return futago.Errorf(futago.CodeInvalid, "%v", err)
}

// NameOf returns the name in an object's JSON.
func NameOf(doc json.RawMessage) (string, error) {
	var v struct {
		Name string `json:"name"`
	}
	if err := json.Unmarshal(doc, &v); err != nil {
		return "", invalid(fmt.Errorf("name: %w", err))
	}
	if !futago.FacilityID(v.Name).Valid() {
		return "", futago.Errorf(futago.CodeInvalid, "name: %q is not a valid name", v.Name).
			WithAction("use 1 to 64 letters, digits and . _ @ -, a letter or digit first")
	}
	return v.Name, nil
}

// Revision identifies the content of a stored object. It is the same on both managers.
func Revision(stored json.RawMessage) string {
	sum := sha256.Sum256(stored)
	return hex.EncodeToString(sum[:12])
}
