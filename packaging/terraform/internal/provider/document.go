package provider

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// maxNodes bounds a document, with its aliases expanded.
const maxNodes = 200_000

// documentJSON converts YAML or JSON to JSON with sorted keys.
func documentJSON(text string) (json.RawMessage, error) {
	var doc, second yaml.Node
	documents := yaml.NewDecoder(strings.NewReader(text))
	if err := documents.Decode(&doc); err != nil {
		return nil, fmt.Errorf("not valid YAML or JSON: %w", err)
	}
	if err := documents.Decode(&second); !errors.Is(err, io.EOF) {
		return nil, errors.New("it has more than one YAML document")
	}
	budget := maxNodes
	return nodeJSON(doc.Content[0], &budget)
}

func sameDocument(a, b string) bool {
	x, errA := documentJSON(a)
	y, errB := documentJSON(b)
	return errA == nil && errB == nil && bytes.Equal(x, y)
}

func nodeJSON(n *yaml.Node, budget *int) (_ json.RawMessage, err error) {
	*budget--
	switch {
	case *budget < 0:
		return nil, fmt.Errorf("it has more than %d values", maxNodes)
	case n.Kind == yaml.AliasNode:
		return nodeJSON(n.Alias, budget)
	case n.Kind == yaml.MappingNode:
		members, err := membersOf(n, budget)
		if err != nil {
			return nil, err
		}
		return json.Marshal(members)
	case n.Kind == yaml.SequenceNode:
		items := make([]json.RawMessage, len(n.Content))
		for i, item := range n.Content {
			if items[i], err = nodeJSON(item, budget); err != nil {
				return nil, err
			}
		}
		return json.Marshal(items)
	case n.Tag == "!!null":
		return jsonNull, nil
	case slices.Contains([]string{"!!bool", "!!int", "!!float"}, n.Tag) && json.Valid([]byte(n.Value)): // 0644 stays text
		return json.RawMessage(n.Value), nil
	case n.Tag == "!!bool":
		return json.Marshal(strings.EqualFold(n.Value, "true"))
	}
	return json.Marshal(n.Value)
}

// membersOf leaves out null members, as the API does, and follows merge keys.
func membersOf(n *yaml.Node, budget *int) (map[string]json.RawMessage, error) {
	members, own := map[string]json.RawMessage{}, map[string]bool{}
	for pair := range slices.Chunk(n.Content, 2) {
		key := pair[0].Value
		value, err := nodeJSON(pair[1], budget)
		switch {
		case err != nil:
			return nil, err
		case own[key]:
			return nil, fmt.Errorf("line %d: %s is set twice", pair[0].Line, key)
		case pair[0].Tag == "!!merge":
			var merged map[string]json.RawMessage
			if err := json.Unmarshal(value, &merged); err != nil {
				return nil, fmt.Errorf("line %d: << takes one mapping", pair[0].Line)
			}
			for name, v := range merged {
				if !own[name] {
					members[name] = v
				}
			}
		case bytes.Equal(value, jsonNull):
			delete(members, key)
		default:
			members[key] = value
		}
		own[key] = true
	}
	return members, nil
}
