package httpapi

import (
	"reflect"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"
)

// markAlwaysReturned lists as required the fields that every response has, although a request may
// omit them. Requests and responses share a schema, and a generated client relies on that list.
// Requests are validated against other schemas than the document's.
func markAlwaysReturned(schemas huma.Registry) {
	for name, schema := range schemas.Map() {
		t := schemas.TypeFromRef("#/components/schemas/" + name)
		if t == nil || t.Kind() != reflect.Struct {
			continue
		}
		for _, field := range reflect.VisibleFields(t) {
			key, options, _ := strings.Cut(field.Tag.Get("json"), ",")
			returned := field.Tag.Get("required") == "false" && !strings.Contains(options, "omit")
			if returned && !slices.Contains(schema.Required, key) {
				schema.Required = append(schema.Required, key)
				markOptional(schema.Properties[key])
			}
		}
	}
}

// markOptional tells tools that a request may omit a required field.
func markOptional(property *huma.Schema) {
	if property == nil {
		return
	}
	if property.Extensions == nil {
		property.Extensions = map[string]any{}
	}
	property.Extensions["x-futago-optional"] = true
}
