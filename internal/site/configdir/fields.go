package configdir

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
)

// field is one string of a document.
type field struct {
	// path is unique in the document. label is for people: it names list elements that have a name.
	path, label string
	text        string
}

// stringsOf returns the strings of a JSON document, sorted by key.
func stringsOf(doc json.RawMessage) (list []field) {
	var tree any
	_ = json.Unmarshal(doc, &tree) // this package has encoded it
	var visit func(v any, at field)
	visit = func(v any, at field) {
		switch v := v.(type) {
		case string:
			at.text = v
			list = append(list, at)
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(v)) {
				visit(v[key], at.child(strconv.Quote(key), key))
			}
		case []any:
			for i, element := range v {
				index := strconv.Itoa(i)
				visit(element, at.child(index, cmp.Or(nameIn(element), index)))
			}
		}
	}
	visit(tree, field{})
	return list
}

func (f field) child(step, label string) field {
	if f.label != "" {
		label = f.label + "." + label
	}
	return field{path: f.path + "/" + step, label: label}
}

// nameIn returns the ID, name or node of a decoded JSON object, or "".
func nameIn(v any) string {
	m, _ := v.(map[string]any)
	id, _ := m["id"].(string)
	name, _ := m["name"].(string)
	node, _ := m["node"].(string)
	return cmp.Or(id, name, node)
}
