package yamljson

import (
	"reflect"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/futago/futago/internal/resource/effect"
)

// dropReport removes the fields that "set -o json" prints beside an object, so that its output can
// be read again. doc is one object of type t, or a list of them. Any other value of effect stays an error.
func (r *reader) dropReport(doc *yaml.Node, t reflect.Type) {
	if t.Kind() != reflect.Struct || r.known(t)[effect.FieldEffect] != nil {
		return
	}
	objects := []*yaml.Node{doc}
	if doc.Kind == yaml.SequenceNode {
		objects = doc.Content
	}
	for _, object := range objects {
		if !hasEffect(object) {
			continue
		}
		var kept []*yaml.Node
		for pair := range slices.Chunk(object.Content, 2) {
			name := pair[0].Value
			if name != effect.FieldEffect && name != effect.FieldChanges {
				kept = append(kept, pair...)
			}
		}
		object.Content = kept
	}
}

func hasEffect(object *yaml.Node) bool {
	if object.Kind != yaml.MappingNode {
		return false
	}
	for pair := range slices.Chunk(object.Content, 2) {
		if pair[0].Value == effect.FieldEffect {
			return effect.Effect(pair[1].Value).Valid()
		}
	}
	return false
}
