package yamljson

import (
	"slices"
	"strconv"

	"go.yaml.in/yaml/v3"

	"github.com/futago/futago/internal/text/textfile"
)

// Line returns the line of a field in the document with this name, or 0.
func Line(file []byte, name string, path []string) int {
	text, _ := textfile.Decode(file) // the file was read before
	docs, _ := parse(text)
	for _, d := range docs {
		if d.Kind == yaml.SequenceNode {
			docs = append(docs, d.Content...)
		}
	}
	for _, n := range slices.Backward(docs) {
		if child(n, "name").Value == name {
			for _, step := range path {
				n = child(n, step)
			}
			return n.Line
		}
	}
	return 0
}

// child returns a field or item of n, or n itself if there is none.
func child(n *yaml.Node, step string) *yaml.Node {
	for i, c := range n.Content {
		if n.Kind == yaml.SequenceNode && strconv.Itoa(i) == step || n.Kind == yaml.MappingNode && i%2 == 1 && textfile.FieldName(n.Content[i-1].Value) == step {
			return c
		}
	}
	return n
}
