package yamljson

import (
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/secretref"
)

// ReadWithReferences is [ReadList] for a file that can have secret references in place of
// strings. It uses the string that resolve returns for each.
func ReadWithReferences(file []byte, list reflect.Value, resolve func(secretref.Reference) string) error {
	return readList(file, list, resolve)
}

// isReference reports whether n is a mapping with the key env or file.
func isReference(n *yaml.Node) bool {
	if n.Kind != yaml.MappingNode {
		return false
	}
	for pair := range slices.Chunk(n.Content, 2) {
		if pair[0].Value == secretref.KeyEnv || pair[0].Value == secretref.KeyFile {
			return true
		}
	}
	return false
}

// reference resolves the reference at n into the string v.
func (r *reader) reference(n *yaml.Node, v reflect.Value) error {
	resolve := r.resolve
	if resolve == nil {
		return wrong(n, secretref.Refusal).WithAction("send the secret itself")
	}
	var fields struct {
		Env  []string `json:"env"`
		File []string `json:"file"`
		In   string   `json:"in"`
	}
	r.resolve = nil // references do not nest
	err := r.object(n, reflect.ValueOf(&fields).Elem())
	r.resolve = resolve
	if err != nil {
		return err
	}
	sources, wanted := slices.Concat(fields.Env, fields.File), 1
	if fields.In != "" {
		wanted = strings.Count(fields.In, futago.Masked)
	}
	mixed := len(fields.Env) > 0 && len(fields.File) > 0
	switch {
	case mixed, len(sources) == 0, slices.Contains(sources, ""):
		return wrong(n, "a secret reference needs either env or file")
	case len(sources) != wanted:
		return wrong(n, "a secret reference needs one name for each mask of its field in")
	}
	v.SetString(resolve(secretref.Reference{Line: n.Line, Env: fields.Env, File: fields.File, In: fields.In}))
	return nil
}
