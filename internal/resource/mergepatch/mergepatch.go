// Package mergepatch applies JSON merge patches (RFC 7396) to objects.
package mergepatch

import (
	"bytes"
	"encoding/json"
	"errors"
)

// MediaType is that of a merge patch.
const MediaType = "application/merge-patch+json"

// Object is a decoded JSON object. Its numbers keep their text.
type Object = map[string]any

// Decode reads a JSON object.
func Decode(doc []byte) (Object, error) {
	var o Object
	d := json.NewDecoder(bytes.NewReader(doc))
	d.UseNumber()
	err := d.Decode(&o)
	if err != nil || o == nil {
		return nil, errors.New("expected object")
	}
	return o, nil
}

// Apply merges patch into target, which may be nil, and returns the result. It changes only target.
func Apply(target, patch Object) Object {
	if target == nil {
		target = Object{}
	}
	for name, value := range patch {
		switch value := value.(type) {
		case nil:
			delete(target, name)
		case Object:
			inner, _ := target[name].(Object) // any other value is replaced
			target[name] = Apply(inner, value)
		default:
			target[name] = value
		}
	}
	return target
}
