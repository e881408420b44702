package clusterversion

import (
	"math"
	"reflect"
	"sync"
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
	if !v.IsValid() || !gates(v.Type()) {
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

var gatingTypes sync.Map // reflect.Type to bool

// gates reports whether any value of a type can need more than [V1], so that others are not walked.
func gates(t reflect.Type) bool {
	known, found := gatingTypes.Load(t)
	if !found {
		known, _ = gatingTypes.LoadOrStore(t, hasGate(t, map[reflect.Type]bool{}))
	}
	return known == true
}

func hasGate(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	if t.Kind() == reflect.Interface || t.Implements(reflect.TypeFor[Gated]()) {
		return true
	}
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return hasGate(t.Elem(), seen)
	case reflect.Struct:
		for f := range t.Fields() {
			if (f.IsExported() || f.Anonymous) && (f.Tag.Get("since") != "" || hasGate(f.Type, seen)) {
				return true
			}
		}
	default:
	}
	return false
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
