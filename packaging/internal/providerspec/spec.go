// Package providerspec describes the resources of the provider for OpenTofu and Terraform. It takes the
// kinds from their declarations, and their fields from the OpenAPI document that those produce.
package providerspec

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/text/credential"
)

// Kind is one type of resource. The provider's own declaration of this type explains its fields.
type Kind struct {
	Resource    string  `json:"resource"`
	Description string  `json:"description"`
	Path        string  `json:"path"`
	Key         string  `json:"key,omitempty"`
	Preexists   bool    `json:"preexists,omitempty"`
	Merged      bool    `json:"merged,omitempty"`
	Posted      bool    `json:"posted,omitempty"`
	Issued      bool    `json:"issued,omitempty"`
	Fields      []Field `json:"fields"`

	example string
}

// Field is an attribute, or the element of a list or map.
type Field struct {
	Name        string  `json:"name,omitempty"`
	Key         string  `json:"key,omitempty"`
	Type        string  `json:"type"`
	Description string  `json:"description,omitempty"`
	Required    bool    `json:"required,omitempty"`
	Computed    bool    `json:"computed,omitempty"`
	Sensitive   bool    `json:"sensitive,omitempty"`
	Shared      bool    `json:"shared,omitempty"`
	Item        *Field  `json:"item,omitempty"`
	Fields      []Field `json:"fields,omitempty"`
}

// holdsSecret reports whether the field, or one within it, is sensitive.
func (f Field) holdsSecret() bool {
	return f.Sensitive || f.Item != nil && f.Item.holdsSecret() || slices.ContainsFunc(f.Fields, Field.holdsSecret)
}

var (
	// reserved are the names that a resource block has itself.
	reserved = []string{"connection", "count", "depends_on", "for_each", "lifecycle", "provider", "provisioner"}
	// observed are top-level fields that the managers write.
	observed = []string{"revision", "inventory"}
	// shared are the fields that other objects and commands change too.
	shared = map[resource.Kind][]string{kinds.Nodes: {"scopes", "templates"}, kinds.Scopes: {"nodes"}}
	// maskedFields are the fields, by schema, that the API masks only for some values or roles.
	maskedFields = map[string]string{"JobVariable": "value", "JobStart": "variables", "GroupOCF": "params", "IntakeSettings": "communities"}
)

// document is the part of an OpenAPI document that describes request bodies.
type document struct {
	Paths      map[string]struct{ Put, Post *operation }
	Components struct{ Schemas map[string]*schema }
}

type operation struct {
	RequestBody struct {
		Content map[string]struct{ Schema *schema }
	} `yaml:"requestBody"`
}

type schema struct {
	Ref         string    `yaml:"$ref"`
	Type        yaml.Node // a name, or a list of one and null
	Format      string
	Description string
	OwnFormat   string `yaml:"x-futago-format"`
	Optional    bool   `yaml:"x-futago-optional"` // in requests, although it is listed as required
	ReadOnly    bool   `yaml:"readOnly"`
	WriteOnly   bool   `yaml:"writeOnly"`
	Enum        []string
	Required    []string
	Items       *schema
	Properties  map[string]*schema
	Additional  yaml.Node `yaml:"additionalProperties"` // a schema, or false
}

func (s *schema) typeName() string {
	if len(s.Type.Content) > 0 {
		return s.Type.Content[0].Value
	}
	return cmp.Or(s.Type.Value, "string") // a choice of scalars takes a string too
}

// Read returns a resource for each kind.
func Read(openAPI []byte) (list []Kind, _ error) {
	var d document
	if err := yaml.Unmarshal(openAPI, &d); err != nil {
		return nil, err
	}
	for _, k := range kinds.All {
		described, err := d.kind(k)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", k.Describe().Plural, err)
		}
		list = append(list, described)
	}
	return list, nil
}

func (d *document) kind(k resource.Kind) (Kind, error) {
	info := k.Describe()
	out := Kind{
		Resource: info.Name, Description: cmp.Or(info.Doc, "One of Futago's "+info.Plural+"."), Path: info.Path(), Key: cmp.Or(info.Key, "name"),
		Preexists: info.Limit == 1 || info.Only != "", Merged: k == kinds.Scopes || info.Only != "",
		Posted: k == kinds.Users || k == kinds.Tokens, Issued: k == kinds.Tokens, example: info.Example,
	}
	write := d.Paths[out.Path+"/{"+out.Key+"}"].Put
	switch {
	case info.Only != "":
		out.Resource, out.Key, write = info.Plural, "", d.Paths[out.Path].Put
	case out.Posted:
		write = d.Paths[out.Path].Post
	}
	if write == nil {
		return out, fmt.Errorf("no operation writes %s", out.Path)
	}
	out.Resource = strings.ToLower(strings.NewReplacer(" ", "_", "-", "_", "/", "_").Replace(out.Resource))
	body, _, err := d.field(write.RequestBody.Content["application/json"].Schema, nil)
	for _, f := range body.Fields {
		if slices.Contains(observed, f.Key) {
			continue
		}
		if slices.Contains(reserved, f.Name) {
			f.Name = out.Resource + "_" + f.Name
		}
		f.Required = f.Required || f.Key == out.Key
		f.Shared = slices.Contains(shared[k], f.Key)
		out.Fields = append(out.Fields, f)
	}
	if out.Issued {
		out.Key = "id"
		out.Fields = append(out.Fields,
			Field{Name: "id", Key: "id", Type: "string", Computed: true, Description: "The public ID."},
			Field{Name: "token", Key: "token", Type: "string", Computed: true, Sensitive: true, Description: "The secret. An imported token has none."})
	}
	return out, err
}

// field describes a schema, and reports whether it contains one of those within which it lies.
// A top-level field that does so becomes a document.
func (d *document) field(s *schema, within []string) (f Field, recurs bool, err error) {
	if s.Ref != "" {
		name := strings.TrimPrefix(s.Ref, "#/components/schemas/")
		if slices.Contains(within, name) {
			return f, true, nil
		}
		f, recurs, err = d.field(d.Components.Schemas[name], append(slices.Clip(within), name))
		f.Description = cmp.Or(s.Description, f.Description)
		return f, recurs, err
	}
	f = Field{Type: s.typeName(), Description: s.Description, Sensitive: s.Format == "password" || s.WriteOnly}
	if len(s.Enum) > 0 {
		f.Description = strings.TrimSpace(f.Description + " One of: " + strings.Join(s.Enum, ", ") + ".")
	}
	item := s.Items
	switch {
	case s.OwnFormat == "duration":
		f.Type = "duration"
	case f.Type == "integer":
		f.Type = "number"
	case f.Type == "array":
		f.Type = "list"
	case s.Additional.Kind == yaml.MappingNode:
		f.Type, err = "map", s.Additional.Decode(&item)
	case f.Type == "object":
		f.Fields, recurs, err = d.properties(s, within)
	}
	if item != nil && err == nil {
		f.Item = new(Field)
		*f.Item, recurs, err = d.field(item, within)
		f.Sensitive, f.Item.Description = f.Sensitive || f.Item.Sensitive, ""
	}
	return f, recurs, err
}

func (d *document) properties(s *schema, within []string) (list []Field, recurs bool, _ error) {
	topLevel := len(within) == 1
	for _, key := range slices.Sorted(maps.Keys(s.Properties)) {
		isOrigin := strings.HasSuffix(s.Properties[key].Ref, "/TemplateOrigin") // the managers keep it
		if s.Properties[key].ReadOnly || isOrigin {
			continue
		}
		f, again, err := d.field(s.Properties[key], within)
		if err != nil {
			return nil, false, err
		}
		if again && topLevel {
			f = Field{Type: "document", Sensitive: f.holdsSecret(), Description: strings.TrimSpace(f.Description + " YAML or JSON, which is compared by meaning.")}
		}
		f.Name, f.Key = key, key
		f.Required = slices.Contains(s.Required, key) && !s.Properties[key].Optional
		masked := len(within) > 0 && maskedFields[within[len(within)-1]] == key
		f.Sensitive = f.Sensitive || masked || credential.Bearing(key)
		list, recurs = append(list, f), recurs || again
	}
	return list, recurs, nil
}
