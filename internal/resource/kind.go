// Package resource is the one path of replicated configuration objects. A kind is
// declared once, with [Declare], and listed in package kinds. From that it gets
// validation, reference checks, sealed secrets, storage, revisions, REST, OpenAPI and CLI.
package resource

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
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
	// Since is the cluster version that introduced the kind, if it is above [clusterversion.Floor].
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
	// Infer fills in what the author has left open, before Validate.
	Infer func(*T)
	// Validate checks one object, with its secrets in plain text.
	Validate func(*T) error
	// Complete fills in what the cluster records about an object.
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
	// CheckAll judges all objects of the kind before and after some are set, and may return warnings. after
	// begins with the changed ones. Secrets are sealed.
	CheckAll func(ctx context.Context, c Catalog, before, after []T, changed int) (warnings []string, _ error)
	// Estimate returns what a leader needs for an object besides its size and its patterns,
	// which every kind is charged for.
	Estimate func(*T) Cost
	// Patterns returns the regular expressions in fields whose type is not a [Pattern].
	Patterns func(*T) []string
	// Ended reports whether an object has no further effect. It does not count towards Limit.
	Ended func(v *T, now time.Time) bool
	// Faults says why a valid object can never do its job, each with the line to write. A write that introduces
	// one is refused. A stored object with one still loads and can be edited, and the status names it.
	Faults func(*T) []string
	// Warn returns a note about an object that works, but perhaps not as its author expects, or "".
	Warn func(*T) string
	// Disrupts says what replacing an object interrupts, or returns "".
	Disrupts func(ctx context.Context, r record.Reader, old, next *T) string
	// Idle says why a valid object has no effect in the stored configuration or conflicts with it, or returns "".
	Idle func(context.Context, Catalog, *T) string
	// FixedTarget reports whether an object sends its secrets to the same place whatever its
	// field "on" is. Otherwise a masked secret is not kept for other nodes.
	FixedTarget func(*T) bool
	// SentBy returns the object as it applies to the owner of an [Owned] element. Its targets
	// are those of the element's secrets too.
	SentBy func(v *T, owner string) (*T, error)
	// Columns and Row are the CLI's table, after the name.
	Columns []string
	Row     func(*T) []string

	json JSON
}

// Kind is a Declaration of any type.
type Kind interface {
	Describe() Info
	Type() reflect.Type
	JSON() JSON
}

// Declare makes a declaration a Kind.
func Declare[T any](d Declaration[T]) *Declaration[T] {
	d.json = typed[T]{&d}
	return &d
}

// JSON implements Kind.
func (d *Declaration[T]) JSON() JSON { return d.json }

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
