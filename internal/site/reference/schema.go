package reference

import (
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds/forms"
)

// Schema is a JSON Schema of draft 7, which editors of YAML understand. Like Futago's own reader,
// it takes one value for a list of one, and any single value for a string.
type Schema struct {
	Dialect     string             `json:"$schema,omitempty"`
	Title       string             `json:"title,omitempty"`
	Description string             `json:"description,omitempty"`
	Ref         string             `json:"$ref,omitempty"`
	Type        []string           `json:"type,omitempty"`
	Examples    []string           `json:"examples,omitempty"`
	AnyOf       []*Schema          `json:"anyOf,omitempty"`
	Items       *Schema            `json:"items,omitempty"`
	Properties  map[string]*Schema `json:"properties,omitempty"`
	// Entries describes the values of a map, under a pattern that every key matches.
	Entries     map[string]*Schema `json:"patternProperties,omitempty"`
	Others      *bool              `json:"additionalProperties,omitempty"`
	Definitions map[string]*Schema `json:"definitions,omitempty"`
}

// SchemaOf returns the schema of one document of a kind.
func SchemaOf(k resource.Kind) *Schema {
	root := forms.Of(k, false)
	b := schemaBuilder{all: Definitions(root), recurring: map[string]*Schema{}}
	s := b.of(root)
	s.Dialect, s.Title, s.Definitions = "http://json-schema.org/draft-07/schema#", "Futago "+k.Describe().Name, b.recurring
	return s
}

type schemaBuilder struct {
	all       map[string]forms.Field
	recurring map[string]*Schema
}

func (b schemaBuilder) of(f forms.Field) *Schema {
	s := &Schema{Description: About(f), Examples: f.Choices}
	switch f.Type {
	case "object":
		if f.Recurs {
			s.Ref = b.define(f.Struct)
			break
		}
		s.Type, s.Properties, s.Others = []string{"object", "null"}, map[string]*Schema{}, new(false)
		for _, inner := range f.Fields {
			s.Properties[inner.Key] = b.of(inner)
		}
	case "list":
		item := b.of(*f.Item)
		s.AnyOf = []*Schema{{Type: []string{"array"}, Items: item}, item}
	case "map":
		s.Type, s.Entries = []string{"object", "null"}, map[string]*Schema{"": b.of(*f.Item)}
	case "boolean":
		s.Type = []string{"boolean", "string"}
	case "integer", "number": // a string has a unit
		s.Type = []string{f.Type, "string"}
	default:
		s.Type = []string{"string", "number", "boolean"}
	}
	return s
}

// define returns the reference to a type that contains itself.
func (b schemaBuilder) define(name string) string {
	if b.recurring[name] == nil {
		b.recurring[name] = &Schema{} // ends the recursion
		b.recurring[name] = b.of(b.all[name])
	}
	return "#/definitions/" + name
}
