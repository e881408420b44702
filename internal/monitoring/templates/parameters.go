package templates

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/yamljson"
)

// field is a single value of one of a template's monitors.
type field struct {
	monitor int
	path    []string
}

// fields resolves an entry of a parameter's sets.
func (t *Template) fields(path string) (list []field, _ error) {
	for i, m := range t.Monitors {
		rest, found := strings.CutPrefix(path, m.Name+".")
		if !found {
			rest, found = strings.CutPrefix(path, "*.")
		}
		if !found {
			continue
		}
		f := field{i, strings.Split(rest, ".")}
		if err := settable(f.path); err != nil {
			return nil, err
		}
		if slices.Contains(checkNames, f.path[0]) && f.path[0] != m.Type().Name {
			return nil, fmt.Errorf("monitor %s is not a %s check", m.Name, f.path[0])
		}
		list = append(list, f)
	}
	if len(list) == 0 {
		return nil, errors.New("does not start with the name of one of the template's monitors")
	}
	return list, nil
}

var checkNames = slices.Collect(maps.Keys(fieldsOf(reflect.TypeFor[monitoring.Check]())))

func fieldsOf(t reflect.Type) map[string]reflect.Type {
	all := map[string]reflect.Type{}
	for _, f := range reflect.VisibleFields(t) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			all[name] = f.Type
		}
	}
	return all
}

// settable refuses a path that does not lead to a single value, or leads to a secret.
func settable(path []string) error {
	if path[0] == "name" || path[0] == "on" {
		return fmt.Errorf("a parameter cannot set %s", path[0])
	}
	t := reflect.TypeFor[monitoring.Monitor]()
	for _, step := range path {
		switch t.Kind() {
		case reflect.Struct:
			t = fieldsOf(t)[step]
		case reflect.Map:
			t = t.Elem()
		default:
			t = nil
		}
		if t == nil {
			return fmt.Errorf("there is no field %q", step)
		} else if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
	}
	if t == reflect.TypeFor[resource.Secret]() {
		return errors.New("a parameter cannot set a secret")
	} else if k := t.Kind(); k == reflect.Struct || k == reflect.Map || k == reflect.Slice {
		return errors.New("is not a single value")
	}
	return nil
}

// Default returns the value of a parameter's first field, which may be empty.
func (t *Template) Default(p Parameter) string {
	if p.Variable {
		return ""
	}
	fields, err := t.fields(p.Sets[0])
	if err != nil {
		return ""
	}
	doc, _ := json.Marshal(t.Monitors[fields[0].monitor]) // it came from JSON
	for _, step := range fields[0].path {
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

// Render returns the template's monitors for a node or scope, under their own names.
func (t *Template) Render(on futago.FacilityID, values map[string]string) ([]monitoring.Monitor, error) {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if names := t.parameterNames(); !slices.Contains(names, name) {
			return nil, invalidf("template %s has no parameter %.64q", t.Name, name).WithAction("its parameters are: %s", cmp.Or(strings.Join(names, ", "), "none"))
		}
	}
	list := make([]monitoring.Monitor, len(t.Monitors))
	for i, m := range t.Monitors {
		list[i] = m.Monitor
		list[i].On = on
	}
	for _, p := range t.Parameters {
		if value, given := values[p.Name]; given {
			if err := t.set(list, p, value); err != nil {
				return nil, err
			}
		}
	}
	for i := range list {
		moveRecovery(t.Monitors[i].Thresholds, list[i].Thresholds)
		list[i] = list[i].Directed()
		if err := list[i].Validate(); err != nil {
			return nil, fmt.Errorf("monitor %s: %w", list[i].Name, err)
		}
	}
	return list, nil
}

// moveRecovery keeps a recovery limit at its distance from a limit that a parameter has changed.
func moveRecovery(before, after monitoring.Thresholds) {
	for metric, t := range after {
		old := before[metric]
		from, to := cmp.Or(old.Warning, old.Critical), cmp.Or(t.Warning, t.Critical)
		if from != nil && to != nil && *from != *to && old.Recover != nil && t.Recover != nil && *old.Recover == *t.Recover {
			t.Recover = new(*t.Recover + *to - *from)
			after[metric] = t
		}
	}
}

// ParseValues reads parameters that are written as NAME=VALUE.
func ParseValues(pairs []string) (map[string]string, error) {
	values := map[string]string{}
	for _, pair := range pairs {
		name, value, found := strings.Cut(pair, "=")
		if _, twice := values[name]; !found || twice {
			return nil, invalidf("set: %.64q is not NAME=VALUE, or is given twice", name)
		}
		values[name] = value
	}
	return values, nil
}

func (t *Template) set(list []monitoring.Monitor, p Parameter, value string) error {
	for _, path := range p.Sets {
		fields, err := t.fields(path)
		if err != nil {
			return invalidf("parameter %s: %v", p.Name, err)
		}
		for _, f := range fields {
			doc, _ := json.Marshal(list[f.monitor]) // it came from JSON
			if list[f.monitor], err = yamljson.ReadOne[monitoring.Monitor](with(doc, f.path, value)); err != nil {
				return invalidf("parameter %s: %.64q is not a valid %s", p.Name, value, f.path[len(f.path)-1])
			}
		}
	}
	return nil
}

// with returns a JSON object with one value replaced. The value is always quoted, so it
// cannot add fields; the reader converts it to the field's type.
func with(doc json.RawMessage, path []string, value string) json.RawMessage {
	if len(path) == 0 {
		doc, _ = json.Marshal(value)
		return doc
	}
	object := map[string]json.RawMessage{}
	if doc != nil {
		_ = json.Unmarshal(doc, &object) // settable has checked that it is an object
	}
	object[path[0]] = with(object[path[0]], path[1:], value)
	doc, _ = json.Marshal(object)
	return doc
}
