package yamljson

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/futago/futago/internal/text/textfile"
)

// Respell rewrites JSON that spells its values as a file may, into the JSON of the type t. Missing and null
// members stay so, and so do the top-level members in extra. On an error it returns the path of the field.
func Respell(doc json.RawMessage, t reflect.Type, extra []string) (_ json.RawMessage, field string, _ error) {
	r := respeller{extra: extra}
	out, err := r.value(doc, t, place{})
	return out, r.failed, err
}

type respeller struct {
	reader
	extra []string
	// failed is the path of the value that was refused.
	failed string
}

// place is where a value is. metric is the key of the enclosing map, and enum the tag of the enclosing field.
type place struct{ path, metric, enum string }

func (p place) member(name string) place {
	p.path = strings.TrimPrefix(p.path+"."+name, ".")
	return p
}

// value leaves what has another shape than its type, for the caller's validation to report.
func (r *respeller) value(doc json.RawMessage, t reflect.Type, at place) (json.RawMessage, error) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	doc = bytes.TrimSpace(doc)
	isBytes := t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8
	isTime := t == reflect.TypeFor[time.Time]() // without an offset, it would be in the reader's zone
	switch {
	case string(doc) == "null", isTime:
		return doc, nil
	case isScalar(t) && doc[0] != '{' && doc[0] != '[':
		return r.scalar(doc, t, at)
	case isScalar(t), isBytes:
		return doc, nil
	case t.Kind() == reflect.Slice:
		return r.list(doc, t.Elem(), at)
	case doc[0] == '{' && (t.Kind() == reflect.Struct || t.Kind() == reflect.Map):
		return r.members(doc, t, at)
	}
	return doc, nil
}

func (r *respeller) scalar(doc json.RawMessage, t reflect.Type, at place) (json.RawMessage, error) {
	n := &yaml.Node{Kind: yaml.ScalarNode, Value: string(doc)}
	if doc[0] == '"' {
		_ = json.Unmarshal(doc, &n.Value) // the document is valid
	}
	v := reflect.New(t).Elem()
	if err := readScalar(n, v, at.metric, ""); err != nil {
		r.failed = at.path
		return nil, err
	}
	matchEnum(v, at.enum)
	if t.Kind() == reflect.String { // a secret would encode as its mask
		return json.Marshal(v.String())
	}
	return json.Marshal(v.Addr().Interface())
}

func (r *respeller) list(doc json.RawMessage, item reflect.Type, at place) (_ json.RawMessage, err error) {
	items := []json.RawMessage{doc}
	if doc[0] == '[' {
		items = nil
		_ = json.Unmarshal(doc, &items) // the document is valid
	}
	path := at.path
	for i := range items {
		at.path = fmt.Sprintf("%s[%d]", path, i)
		if items[i], err = r.value(items[i], item, at); err != nil {
			return nil, err
		}
	}
	return json.Marshal(items)
}

func (r *respeller) members(doc json.RawMessage, t reflect.Type, at place) (_ json.RawMessage, err error) {
	var given map[string]json.RawMessage
	_ = json.Unmarshal(doc, &given) // the document is valid
	out := map[string]json.RawMessage{}
	for _, key := range slices.Sorted(maps.Keys(given)) {
		inner := at.member(key)
		switch {
		case t.Kind() == reflect.Map:
			inner.metric = key
			out[key], err = r.value(given[key], t.Elem(), inner)
		case at.path == "" && slices.Contains(r.extra, key):
			out[key] = given[key]
		default:
			err = r.field(out, key, given[key], t, inner)
		}
		if err != nil {
			return nil, err
		}
	}
	return json.Marshal(out)
}

// field adds one member of a struct to out, under the name of its field.
func (r *respeller) field(out map[string]json.RawMessage, key string, doc json.RawMessage, t reflect.Type, at place) (err error) {
	known, name := r.known(t), key
	if known[name] == nil {
		name = textfile.FieldName(key)
	}
	if known[name] == nil {
		r.failed = at.path
		return unknownField(&yaml.Node{Value: key}, slices.Sorted(maps.Keys(known)))
	}
	if out[name] != nil {
		r.failed = at.path
		return wrong(&yaml.Node{}, "%q is set twice", name)
	}
	f := t.FieldByIndex(known[name])
	at.enum = f.Tag.Get("enum")
	out[name], err = r.value(doc, f.Type, at)
	return err
}
