package jsoncheck

import (
	"encoding/json"
	"errors"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/validation"
	"github.com/tidwall/gjson"
)

const (
	// MaxListed is how many mistakes an error lists.
	MaxListed = 20
	// MaxKept is how many mistakes the framework keeps of one value. It does not count the rest.
	MaxKept = 100
	// Small is the length up to which a text is cheap to decode whole.
	Small = 16 << 10
)

// Mistakes are the violations of a schema.
type Mistakes struct {
	// First has up to MaxListed of them.
	First []*huma.ErrorDetail
	Count int
	// HasMore says that counting stopped at Count.
	HasMore bool
}

// Find validates a text piece by piece, which counts its mistakes without decoding it whole. It does not
// check a large array's length, or that a large object is complete. A text that is not JSON has no mistakes.
func Find(schemas huma.Registry, schema *huma.Schema, field string, text []byte) Mistakes {
	f := finder{schemas: schemas, path: huma.NewPathBuffer(nil, 0)}
	if json.Valid(text) {
		f.path.Push(field)
		f.value(schema, gjson.ParseBytes(text))
	}
	return f.Mistakes
}

type finder struct {
	Mistakes
	schemas huma.Registry
	path    *huma.PathBuffer
	result  huma.ValidateResult
}

func (f *finder) value(s *huma.Schema, v gjson.Result) {
	for s.Ref != "" {
		s = f.schemas.SchemaFromRef(s.Ref)
	}
	switch {
	case v.Type != gjson.JSON:
		f.validate(s, v.Value())
	case len(v.Raw) <= Small && f.validateWhole(s, v):
	case v.IsArray() && s.Type == huma.TypeArray:
		f.items(s.Items, v)
	case v.IsObject() && s.Type == huma.TypeObject:
		v.ForEach(func(name, member gjson.Result) bool {
			f.member(s, name.Str, member)
			return true
		})
	case s.Type == "": // any value, or one of several forms
	case v.IsArray():
		f.validate(s, []any{})
	default:
		f.validate(s, map[string]any{})
	}
}

// validateWhole counts the mistakes of a value, and reports false if the framework cannot keep them all.
func (f *finder) validateWhole(s *huma.Schema, v gjson.Result) bool {
	var decoded any
	_ = json.Unmarshal([]byte(v.Raw), &decoded) // the framework reports a number that is out of range
	huma.Validate(f.schemas, s, f.path, huma.ModeWriteToServer, decoded, &f.result)
	if len(f.result.Errors) >= MaxKept {
		f.result.Reset()
		return false
	}
	f.collect()
	return true
}

func (f *finder) items(s *huma.Schema, array gjson.Result) {
	index := 0
	array.ForEach(func(_, item gjson.Result) bool {
		f.path.PushIndex(index)
		f.value(s, item)
		f.path.Pop()
		index++
		return true
	})
}

func (f *finder) member(object *huma.Schema, name string, v gjson.Result) {
	f.path.Push(name)
	defer f.path.Pop()
	property := propertyOf(object, name)
	other, isMap := object.AdditionalProperties.(*huma.Schema)
	switch {
	case property != nil && v.Type == gjson.Null: // the same as a missing one
	case property != nil:
		f.value(property, v)
	case isMap:
		f.value(other, v)
	case object.AdditionalProperties == false:
		f.result.Add(f.path, nil, validation.MsgUnexpectedProperty)
		f.collect()
	}
}

// propertyOf returns the schema of a member, or nil. Like the framework, it accepts any letter case.
func propertyOf(object *huma.Schema, name string) *huma.Schema {
	if exact := object.Properties[name]; exact != nil {
		return exact
	}
	for known, s := range object.Properties {
		if strings.EqualFold(known, name) {
			return s
		}
	}
	return nil
}

func (f *finder) validate(s *huma.Schema, v any) {
	huma.Validate(f.schemas, s, f.path, huma.ModeWriteToServer, v, &f.result)
	f.collect()
}

// collect counts the mistakes of the last piece, and keeps them if they are among the first.
func (f *finder) collect() {
	f.Count += len(f.result.Errors)
	for _, err := range f.result.Errors[:min(len(f.result.Errors), MaxListed-len(f.First))] {
		if detail, ok := errors.AsType[*huma.ErrorDetail](err); ok {
			f.First = append(f.First, detail)
		}
	}
	f.result.Reset()
}
