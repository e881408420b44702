package clusterversion

import (
	"math"
	"reflect"
)

// Gated is a log entry, or a part of one, that has a minimum cluster version.
type Gated interface {
	MinVersion() Version
}

// Needed returns the lowest cluster version at which an entry may be proposed.
// It takes the highest of all [Gated] values in the entry and of all non-zero
// fields with a tag like `since:"2"`. Such fields must also be omitzero, because
// older builds reject unknown JSON fields.
func Needed[T any](entry T) Version { return needed(reflect.ValueOf(entry)) }

func needed(v reflect.Value) Version {
	if v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		return needed(v.Elem())
	}
	need := V1
	if !v.IsValid() {
		return need
	}
	if v.CanInterface() {
		if g, ok := reflect.TypeAssert[Gated](v); ok {
			need = g.MinVersion()
		}
	}
	switch v.Kind() {
	case reflect.Struct:
		need = max(need, neededByFields(v))
	case reflect.Slice, reflect.Array, reflect.Map:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			break
		}
		for _, elem := range v.Seq2() {
			need = max(need, needed(elem))
		}
	default:
	}
	return need
}

func neededByFields(v reflect.Value) Version {
	need := V1
	for f, value := range v.Fields() {
		if !f.IsExported() && !f.Anonymous {
			continue
		}
		tag := f.Tag.Get("since")
		if tag != "" && value.IsZero() {
			continue
		}
		since, err := Decode([]byte(tag))
		if err != nil {
			return math.MaxUint32 // a mistyped tag must not open the gate
		}
		need = max(need, since, needed(value))
	}
	return need
}
