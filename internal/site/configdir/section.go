// Package configdir exports a cluster's configuration as YAML files and applies such files,
// through the REST API.
package configdir

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/url"
	"path"
	"reflect"
	"regexp"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/secretvar"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// section is one file with all objects of a kind.
type section struct {
	kind resource.Kind
	info resource.Info
}

func (s section) name() string    { return path.Base(s.info.Plural) }
func (s section) file() string    { return s.name() + ".yaml" }
func (s section) singleton() bool { return s.info.Only != "" }

func (s section) pathOf(name string) string { return path.Join(s.info.Path(), url.PathEscape(name)) }

const repositoryRoute, repositoryFile = "/api/v1/repository", "repository.yaml"

// sections is in dependency order. Nodes and scopes precede them all, in one file, and
// accounts are not exported.
func sections() (all []section) {
	for _, k := range kinds.All {
		if k != kinds.Nodes && k != kinds.Scopes && k != kinds.Users && k != kinds.Tokens {
			all = append(all, section{k, k.Describe()})
		}
	}
	return all
}

// object is a document in canonical form, without its revision.
type object struct {
	name     string
	revision uint64
	doc      json.RawMessage
	refs     []resource.Ref
}

// edit decodes a document into the section's type, and encodes it again after f.
func (s section) edit(doc json.RawMessage, f func(reflect.Value)) (json.RawMessage, error) {
	v := reflect.New(s.kind.Type())
	if err := json.Unmarshal(doc, v.Interface()); err != nil {
		return nil, err
	}
	f(v.Elem())
	return encode(v)
}

// nameOf returns the ID or name in a document, or "".
func nameOf(doc json.RawMessage) string {
	var head struct{ ID, Name string }
	_ = json.Unmarshal(doc, &head) // decoding it into its type reports the error
	return cmp.Or(head.ID, head.Name)
}

func (s section) canonical(doc json.RawMessage) (o object, err error) {
	o.name = nameOf(doc)
	o.doc, err = s.edit(doc, func(v reflect.Value) {
		if r := v.FieldByName("Revision"); s.info.OwnRoutes && r.IsValid() {
			o.revision = r.Uint()
			r.SetZero()
		}
		fillDefaults(v)
	})
	return o, err
}

// fillDefaults adds what the manager adds, so that a file without it compares equal.
func fillDefaults(v reflect.Value) {
	switch v := v.Addr().Interface().(type) {
	case *futago.JobUnit:
		*v = secretvar.Declared(*v)
	case *futago.Registration:
		v.Rules = append([]futago.RegistrationRule{}, v.Rules...)
	case *futago.IntakeSettings:
		rules := map[futago.Kind]futago.DedupRule{}
		for k := futago.KindSyslog; k <= futago.KindCustomTrap; k++ {
			rules[k] = futago.DefaultDedupRule()
		}
		maps.Copy(rules, v.Dedup)
		v.Dedup = rules
	}
}

// alertSilence matches the silences that "futago alert silence" created before 0.6.0,
// which do not record that they are temporary.
var alertSilence = regexp.MustCompile(`^alert-\d+$`)

// fetch returns the stored objects, with masked secrets. Temporary silences are not configuration.
func (s section) fetch(ctx context.Context, c *client.Client) (stored []object, err error) {
	docs := make([]json.RawMessage, 1)
	if s.singleton() {
		err = c.Get(ctx, s.info.Path(), nil, &docs[0])
	} else {
		docs, err = s.definitions(ctx, c)
	}
	if err != nil {
		return nil, err
	}
	for _, doc := range docs {
		var head struct {
			ID, Name  string
			BuiltIn   bool `json:"built_in"`
			Temporary bool
		}
		if err := json.Unmarshal(doc, &head); err != nil {
			return nil, err
		}
		temporary := s.kind == alert.Silences && (head.Temporary || alertSilence.MatchString(head.Name)) || s.kind == kinds.Triggers && head.Temporary
		if head.BuiltIn || temporary {
			continue
		}
		if s.kind == kinds.Triggers {
			doc = withoutPause(doc)
		}
		o, err := s.canonical(doc)
		if err != nil {
			return nil, err
		}
		stored = append(stored, o)
	}
	return stored, nil
}

// definitions lists the objects of a kind in the form that files have.
func (s section) definitions(ctx context.Context, c *client.Client) (docs []json.RawMessage, err error) {
	if !kinds.ListsStatus(s.kind) {
		err = c.Get(ctx, s.info.Path(), nil, &docs)
		return docs, err
	}
	err = c.Get(ctx, s.info.Path(), url.Values{"definitions": {"true"}}, &docs)
	return docs, err
}

// withoutPause returns a trigger's definition. Its pause is operating state, which files do not have.
func withoutPause(doc json.RawMessage) json.RawMessage {
	var fields map[string]json.RawMessage
	if json.Unmarshal(doc, &fields) != nil || fields["paused"] == nil {
		return doc
	}
	delete(fields, "paused")
	delete(fields, "disabled")
	doc, _ = json.Marshal(fields) // they were just decoded
	return doc
}
