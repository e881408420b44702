package provider

import (
	"context"
	_ "embed"
	"encoding/json"
	"sync"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/boolplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

//go:embed kinds.json
var kindsJSON []byte

var kinds = sync.OnceValue(func() (list []*kind) {
	if err := json.Unmarshal(kindsJSON, &list); err != nil {
		panic(err) // it is generated
	}
	return list
})

// kind is one type of resource.
type kind struct {
	Resource, Description string
	// Path is that of the collection, and Key the attribute with an object's name in it. Settings have no Key.
	Path, Key string
	// Preexists says that the object may exist before it is created here.
	Preexists bool
	// Merged says that it is written with PATCH, and Posted that it is created with POST.
	Merged, Posted bool
	// Issued says that the manager names it, and that it cannot be changed.
	Issued bool
	Fields []field
}

// The types of fields.
const (
	typeBoolean  = "boolean"
	typeNumber   = "number"
	typeDuration = "duration"
	typeDocument = "document" // YAML or JSON in a string
	typeList     = "list"
	typeMap      = "map"
	typeObject   = "object"
)

// field is an attribute, or the element of a list or map.
type field struct {
	// Name is that of the attribute, and Key that in JSON.
	Name, Key                     string
	Type, Description             string
	Required, Computed, Sensitive bool
	// Shared says that others change it too, so it is managed only if it is set.
	Shared bool
	Item   *field
	Fields []field
}

func (k *kind) schema() schema.Schema {
	s := schema.Schema{Description: k.Description, Attributes: map[string]schema.Attribute{}}
	for _, f := range k.Fields {
		s.Attributes[f.Name] = f.attribute(!f.Computed && (k.Issued || f.Name == k.Key))
	}
	return s
}

func attributesOf(fields []field) map[string]schema.Attribute {
	all := map[string]schema.Attribute{}
	for _, f := range fields {
		all[f.Name] = f.attribute(false)
	}
	return all
}

// attribute returns the field's schema. If it is immutable, a change replaces the object.
func (f *field) attribute(immutable bool) schema.Attribute {
	text, required, optional, sensitive := f.Description, f.Required, !f.Required && !f.Computed, f.Sensitive
	hasObjects := f.Item != nil && f.Item.Type == typeObject
	var nested schema.NestedAttributeObject
	if hasObjects {
		nested.Attributes = attributesOf(f.Item.Fields)
	}
	switch {
	case f.Type == typeObject:
		return schema.SingleNestedAttribute{Description: text, Required: required, Optional: optional, Sensitive: sensitive, Attributes: attributesOf(f.Fields)}
	case f.Type == typeList && hasObjects:
		return schema.ListNestedAttribute{Description: text, Required: required, Optional: optional, Sensitive: sensitive, NestedObject: nested}
	case f.Type == typeMap && hasObjects:
		return schema.MapNestedAttribute{Description: text, Required: required, Optional: optional, Sensitive: sensitive, NestedObject: nested}
	case f.Type == typeList:
		return schema.ListAttribute{Description: text, Required: required, Optional: optional, Sensitive: sensitive, ElementType: f.Item.elementType()}
	case f.Type == typeMap:
		return schema.MapAttribute{Description: text, Required: required, Optional: optional, Sensitive: sensitive, ElementType: f.Item.elementType()}
	case f.Type == typeNumber:
		return schema.NumberAttribute{Description: text, Required: required, Optional: optional}
	case f.Type == typeBoolean:
		a := schema.BoolAttribute{Description: text, Required: required, Optional: optional}
		if immutable {
			a.PlanModifiers = []planmodifier.Bool{boolplanmodifier.RequiresReplace()}
		}
		return a
	}
	return schema.StringAttribute{
		Description: text, Required: required, Optional: optional, Computed: f.Computed, Sensitive: sensitive, PlanModifiers: f.stringModifiers(immutable),
	}
}

func (f *field) stringModifiers(immutable bool) (list []planmodifier.String) {
	switch f.Type {
	case typeDuration:
		list = append(list, byMeaning(sameDuration))
	case typeDocument:
		list = append(list, byMeaning(sameDocument))
	}
	if f.Computed {
		list = append(list, stringplanmodifier.UseStateForUnknown())
	}
	if immutable {
		list = append(list, stringplanmodifier.RequiresReplace())
	}
	return list
}

func (f *field) elementType() attr.Type {
	switch f.Type {
	case typeBoolean:
		return types.BoolType
	case typeNumber:
		return types.NumberType
	case typeList:
		return types.ListType{ElemType: f.Item.elementType()}
	case typeMap:
		return types.MapType{ElemType: f.Item.elementType()}
	case typeObject:
		members := map[string]attr.Type{}
		for _, member := range f.Fields {
			members[member.Name] = member.elementType()
		}
		return types.ObjectType{AttrTypes: members}
	}
	return types.StringType
}

// byMeaning plans no change between two spellings that it finds equal.
type byMeaning func(a, b string) bool

func (byMeaning) Description(context.Context) string { return "Another spelling is no change." }

func (m byMeaning) MarkdownDescription(ctx context.Context) string { return m.Description(ctx) }

func (m byMeaning) PlanModifyString(_ context.Context, req planmodifier.StringRequest, resp *planmodifier.StringResponse) {
	known := !req.StateValue.IsNull() && !req.PlanValue.IsNull() && !req.PlanValue.IsUnknown()
	if known && m(req.StateValue.ValueString(), req.PlanValue.ValueString()) {
		resp.PlanValue = req.StateValue
	}
}

func sameDuration(a, b string) bool {
	x, errA := time.ParseDuration(a)
	y, errB := time.ParseDuration(b)
	return errA == nil && errB == nil && x == y
}
