package templates

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// field is a single value of one of a template's monitors.
type field struct {
	monitor int
	path    string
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
		if err := m.Settable(rest); err != nil {
			return nil, err
		}
		list = append(list, field{i, rest})
	}
	if len(list) == 0 {
		return nil, errors.New("does not start with the name of one of the template's monitors")
	}
	return list, nil
}

// fieldsOf returns all fields that a parameter sets.
func (t *Template) fieldsOf(p Parameter) (list []field) {
	for _, path := range p.Sets {
		fields, _ := t.fields(path) // the template is valid
		list = append(list, fields...)
	}
	return list
}

// valuesOf turns the values of parameters into those of one monitor's fields.
func (t *Template) valuesOf(monitor int, values map[string]string) map[string]string {
	byPath := map[string]string{}
	for _, p := range t.AllParameters() {
		value, given := values[p.Name]
		if !given {
			continue
		}
		for _, f := range t.fieldsOf(p) {
			if f.monitor == monitor {
				byPath[f.path] = value
			}
		}
	}
	return byPath
}

// Default returns the value of a parameter's first field, which may be empty.
func (t *Template) Default(p Parameter) string {
	fields := t.fieldsOf(p)
	if len(fields) == 0 {
		return ""
	}
	return t.Monitors[fields[0].monitor].Field(fields[0].path)
}

// Render returns the template's monitors for a node or scope, under their own names.
func (t *Template) Render(on futago.FacilityID, values map[string]string) ([]monitoring.Monitor, error) {
	list, err := t.fill(on, values)
	if err != nil {
		return nil, err
	}
	for i := range list {
		if err := list[i].Validate(); err != nil {
			return nil, fmt.Errorf("monitor %s: %w", list[i].Name, err)
		}
	}
	return list, nil
}

// fill is Render without the validation of whole monitors.
func (t *Template) fill(on futago.FacilityID, values map[string]string) ([]monitoring.Monitor, error) {
	if err := t.checkValues(values); err != nil {
		return nil, err
	}
	list := make([]monitoring.Monitor, len(t.Monitors))
	for i := range t.Monitors {
		m, err := t.Monitors[i].WithFields(t.valuesOf(i, values))
		if err != nil {
			return nil, err
		}
		m.On = on
		list[i] = m.Directed()
	}
	return list, nil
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

// checkValues names the first parameter that does not exist, or whose value does not suit its field.
func (t *Template) checkValues(values map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		parameter, found := t.settable(name)
		if !found {
			return t.noParameter(name)
		}
		for _, f := range t.fieldsOf(parameter) {
			if _, err := t.Monitors[f.monitor].WithFields(map[string]string{f.path: values[name]}); err != nil {
				return invalidf("parameter %s: %.64q is not a valid %s", name, values[name], f.path[strings.LastIndex(f.path, ".")+1:])
			}
		}
	}
	return nil
}

func (t *Template) noParameter(name string) error {
	return invalidf("template %s has no parameter %.64q", t.Name, name).WithAction("its parameters are: %s", cmp.Or(strings.Join(t.parameterNames(), ", "), "none"))
}
