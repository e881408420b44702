package yamljson

import (
	"reflect"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/readonly"
	"github.com/futago/futago/internal/text/textfile"
)

// dropReadOnly removes the fields that show and set print beside an object, so that their output can
// be read again. doc is one object of type t, or a list of them. Any other value of effect stays an error.
func (r *reader) dropReadOnly(doc *yaml.Node, t reflect.Type) error {
	if t.Kind() != reflect.Struct || r.known(t)[effect.FieldEffect] != nil {
		return nil
	}
	for _, object := range objectsOf(doc) {
		ignored := readonly.Fields(t, marksOfOutput(object))
		if len(ignored) == 0 {
			continue
		}
		if readonly.OnlyReport(keysOf(object)) {
			return readonly.NoObject().WithAction("use the output of futago export")
		}
		var kept []*yaml.Node
		for pair := range slices.Chunk(object.Content, 2) {
			name := pair[0].Value
			if r.known(t)[name] != nil || !slices.Contains(ignored, name) {
				kept = append(kept, pair...)
			}
		}
		object.Content = kept
	}
	return nil
}

// objectsOf returns the mappings of a document, which is one or a list of them.
func objectsOf(doc *yaml.Node) []*yaml.Node {
	objects := []*yaml.Node{doc}
	if doc.Kind == yaml.SequenceNode {
		objects = slices.Clone(doc.Content)
	}
	return slices.DeleteFunc(objects, func(n *yaml.Node) bool { return n.Kind != yaml.MappingNode })
}

func keysOf(object *yaml.Node) (names []string) {
	for pair := range slices.Chunk(object.Content, 2) {
		names = append(names, pair[0].Value)
	}
	return names
}

func marksOfOutput(object *yaml.Node) (m readonly.Marks) {
	for pair := range slices.Chunk(object.Content, 2) {
		switch pair[0].Value {
		case effect.FieldEffect:
			m.Effect = effect.Effect(pair[1].Value)
		case readonly.FieldState:
			m.HasState = pair[1].Kind == yaml.MappingNode
		case readonly.FieldSituation:
			m.HasSituation = pair[1].Kind == yaml.MappingNode
		}
	}
	return m
}

// FirstFields returns the names of the fields of a file's first object, or nil if it cannot be parsed.
func FirstFields(file []byte) []string {
	text, err := textfile.Decode(file)
	if err != nil {
		return nil
	}
	docs, err := parse(text)
	if err != nil {
		return nil
	}
	for _, doc := range docs {
		objects := objectsOf(doc)
		if len(objects) > 0 {
			return keysOf(objects[0])
		}
	}
	return nil
}
