package monitoring

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/yamljson"
)

// A path names one value of a monitor, such as http.contains or thresholds.latency_ms.warning.

// fieldsByName has the fields of each struct that a path has met, by their names in JSON.
var fieldsByName sync.Map

// fieldOf returns a field without a type if there is none of that name.
func fieldOf(t reflect.Type, name string) reflect.StructField {
	known, _ := fieldsByName.Load(t)
	fields, found := known.(map[string]reflect.StructField)
	if found {
		return fields[name]
	}
	fields = map[string]reflect.StructField{}
	for _, f := range slices.Backward(reflect.VisibleFields(t)) { // the first of a name wins
		key, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if key != "" {
			fields[key] = f
		}
	}
	fieldsByName.Store(t, fields)
	return fields[name]
}

// Settable refuses a path that does not lead to a single value of this monitor, or leads to a secret.
func (m *Monitor) Settable(path string) error {
	if _, err := typeAt(path); err != nil {
		return err
	}
	first, _, _ := strings.Cut(path, ".")
	if fieldOf(reflect.TypeFor[Check](), first).Type != nil && first != m.Type().Name {
		return fmt.Errorf("monitor %s is not a %s check", m.Name, first)
	}
	return nil
}

func typeAt(path string) (reflect.Type, error) {
	if path == "name" || path == "on" {
		return nil, fmt.Errorf("a parameter cannot set %s", path)
	}
	t := reflect.TypeFor[Monitor]()
	for step := range strings.SplitSeq(path, ".") {
		switch t.Kind() {
		case reflect.Struct:
			t = fieldOf(t, step).Type
		case reflect.Map:
			t = t.Elem()
		default:
			t = nil
		}
		if t == nil {
			return nil, fmt.Errorf("there is no field %q", step)
		}
		if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
	}
	if t == reflect.TypeFor[resource.Secret]() {
		return nil, errors.New("a parameter cannot set a secret")
	}
	if slices.Contains([]reflect.Kind{reflect.Struct, reflect.Map, reflect.Slice}, t.Kind()) {
		return nil, errors.New("is not a single value")
	}
	return t, nil
}

// Field returns the value at a path as text. It is empty if the field is not set.
func (m *Monitor) Field(path string) string {
	doc := m.common()
	for step := range strings.SplitSeq(path, ".") {
		var object map[string]json.RawMessage
		_ = json.Unmarshal(doc, &object) // a missing object has no fields
		doc = object[step]
	}
	var text string
	if json.Unmarshal(doc, &text) != nil {
		return string(doc)
	}
	return text
}

// common returns the JSON of the monitor without its lists of exceptions, which can be long.
func (m *Monitor) common() json.RawMessage {
	c := *m
	c.Overrides = nil
	c.Uses = nil
	doc, _ := json.Marshal(&c) // it came from JSON
	return doc
}

// WithFields returns a copy with other values at settable paths, and without the cleared ones. It is not validated.
func (m *Monitor) WithFields(values map[string]string, cleared ...string) (Monitor, error) {
	doc := m.common()
	for _, path := range cleared {
		doc = withValue(doc, strings.Split(path, "."), nil)
	}
	for _, path := range slices.Sorted(maps.Keys(values)) {
		quoted, _ := json.Marshal(values[path]) // so it cannot add fields; the reader converts it to the field's type
		doc = withValue(doc, strings.Split(path, "."), quoted)
	}
	c, err := yamljson.ReadOne[Monitor](doc)
	if err != nil {
		return Monitor{}, asInvalid(err)
	}
	moveRecovery(m.Thresholds, c.Thresholds)
	c.InferDirections()
	c.Overrides = m.Overrides
	c.Uses = m.Uses
	return c, nil
}

// withValue returns a JSON object with one value replaced, or removed if it is nil.
func withValue(doc json.RawMessage, path []string, value json.RawMessage) json.RawMessage {
	if len(path) == 0 {
		return value
	}
	var object map[string]json.RawMessage
	_ = json.Unmarshal(doc, &object) // it is an object, or missing
	if object == nil {
		object = map[string]json.RawMessage{}
	}
	object[path[0]] = withValue(object[path[0]], path[1:], value)
	if object[path[0]] == nil {
		delete(object, path[0])
	}
	doc, _ = json.Marshal(object)
	return doc
}

// moveRecovery keeps a recovery limit at its distance from a limit that a parameter has changed.
func moveRecovery(before, after Thresholds) {
	for metric, t := range after {
		old := before[metric]
		from, to := cmp.Or(old.Warning, old.Critical), cmp.Or(t.Warning, t.Critical)
		if from != nil && to != nil && *from != *to && old.Recover != nil && t.Recover != nil && *old.Recover == *t.Recover {
			t.Recover = new(*t.Recover + *to - *from)
			after[metric] = t
		}
	}
}
