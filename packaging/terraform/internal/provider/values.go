package provider

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/big"

	"github.com/hashicorp/terraform-plugin-go/tftypes"
)

var jsonNull = json.RawMessage("null")

// attributes are the values of an object or a map, by name.
type attributes = map[string]tftypes.Value

// encodeMembers returns the JSON members of an object. For a merge patch, those that are unset are null.
func encodeMembers(fields []field, object tftypes.Value, patch bool) (map[string]json.RawMessage, error) {
	var values attributes
	if err := object.As(&values); err != nil {
		return nil, err
	}
	members := map[string]json.RawMessage{}
	for _, f := range fields {
		v := values[f.Name]
		resets := patch && !f.Shared
		if f.Computed || (v.IsNull() && !resets) {
			continue
		}
		encoded, err := f.encode(v, patch)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.Name, err)
		}
		members[f.Key] = encoded
	}
	return members, nil
}

func (f *field) encode(v tftypes.Value, patch bool) (json.RawMessage, error) {
	if v.IsNull() {
		return jsonNull, nil
	}
	switch f.Type {
	case typeObject:
		members, err := encodeMembers(f.Fields, v, patch)
		if err != nil {
			return nil, err
		}
		return json.Marshal(members)
	case typeList:
		return f.Item.encodeList(v)
	case typeMap:
		return f.Item.encodeMap(v)
	case typeNumber:
		var n big.Float
		err := v.As(&n)
		return json.RawMessage(n.Text('f', -1)), err
	case typeBoolean:
		var b bool
		err := v.As(&b)
		return fmt.Append(nil, b), err
	}
	var text string
	if err := v.As(&text); err != nil {
		return nil, err
	}
	if f.Type == typeDocument {
		return documentJSON(text)
	}
	return json.Marshal(text)
}

func (f *field) encodeList(list tftypes.Value) (json.RawMessage, error) {
	var values []tftypes.Value
	err := list.As(&values)
	items := make([]json.RawMessage, len(values))
	for i := 0; err == nil && i < len(values); i++ {
		items[i], err = f.encode(values[i], false)
	}
	if err != nil {
		return nil, err
	}
	return json.Marshal(items)
}

func (f *field) encodeMap(m tftypes.Value) (json.RawMessage, error) {
	var values attributes
	if err := m.As(&values); err != nil {
		return nil, err
	}
	items := map[string]json.RawMessage{}
	for key, v := range values {
		if v.IsNull() {
			continue
		}
		encoded, err := f.encode(v, false)
		if err != nil {
			return nil, err
		}
		items[key] = encoded
	}
	return json.Marshal(items)
}

// decodeMembers returns the attributes of a JSON object. It ignores members that a newer manager has added.
func decodeMembers(fields []field, t tftypes.Type, doc json.RawMessage) (attributes, error) {
	var members map[string]json.RawMessage
	if err := json.Unmarshal(doc, &members); err != nil {
		return nil, err
	}
	objectType, _ := t.(tftypes.Object) // the schema has the same fields
	values := attributes{}
	for _, f := range fields {
		v, err := f.decode(objectType.AttributeTypes[f.Name], members[f.Key])
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.Name, err)
		}
		values[f.Name] = v
	}
	return values, nil
}

func (f *field) decode(t tftypes.Type, doc json.RawMessage) (tftypes.Value, error) {
	if doc == nil || bytes.Equal(doc, jsonNull) {
		return tftypes.NewValue(t, nil), nil
	}
	switch f.Type {
	case typeObject:
		values, err := decodeMembers(f.Fields, t, doc)
		if err != nil {
			return tftypes.Value{}, err
		}
		return tftypes.NewValue(t, values), nil
	case typeList:
		return f.Item.decodeList(t, doc)
	case typeMap:
		return f.Item.decodeMap(t, doc)
	case typeNumber:
		const precision = 512 // OpenTofu's own
		n, _, err := big.ParseFloat(string(doc), 10, precision, big.ToNearestEven)
		if err != nil {
			return tftypes.Value{}, err
		}
		return tftypes.NewValue(t, n), nil
	case typeBoolean:
		return tftypes.NewValue(t, string(doc) == "true"), nil
	}
	text := string(doc) // a document, or a number or boolean that a string may stand for
	if f.Type != typeDocument && doc[0] == '"' {
		if err := json.Unmarshal(doc, &text); err != nil {
			return tftypes.Value{}, err
		}
	}
	return tftypes.NewValue(t, text), nil
}

func (f *field) decodeList(t tftypes.Type, doc json.RawMessage) (tftypes.Value, error) {
	var items []json.RawMessage
	err := json.Unmarshal(doc, &items)
	listType, _ := t.(tftypes.List)
	values := make([]tftypes.Value, len(items))
	for i := 0; err == nil && i < len(items); i++ {
		values[i], err = f.decode(listType.ElementType, items[i])
	}
	if err != nil {
		return tftypes.Value{}, err
	}
	return tftypes.NewValue(t, values), nil
}

func (f *field) decodeMap(t tftypes.Type, doc json.RawMessage) (tftypes.Value, error) {
	var items map[string]json.RawMessage
	if err := json.Unmarshal(doc, &items); err != nil {
		return tftypes.Value{}, err
	}
	mapType, _ := t.(tftypes.Map)
	values := attributes{}
	for key, item := range items {
		v, err := f.decode(mapType.ElementType, item)
		if err != nil {
			return tftypes.Value{}, err
		}
		values[key] = v
	}
	return tftypes.NewValue(t, values), nil
}
