package configdir

import (
	"encoding/json"
	"reflect"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/community"
	"github.com/futago/futago/internal/resource"
)

// masker masks the secrets of objects. It collects the names of secret job variables, to
// mask them where they are passed to a unit too.
type masker map[string]bool

func (m masker) mask(v reflect.Value) {
	if !v.CanSet() {
		return
	}
	switch x := v.Addr().Interface().(type) {
	case *futago.Secret, *resource.Secret:
		if v.Len() > 0 {
			v.SetString(futago.Masked)
		}
	case *futago.IntakeSettings:
		*x = community.Settings(futago.RoleViewer, *x)
	case *futago.JobVariable:
		if x.Type == futago.JobTypeSecret {
			if m[x.Name] = true; x.Value != nil {
				x.Value = new(string(futago.Masked))
			}
		}
	case *futago.JobStart:
		for name := range x.Variables {
			if m[name] {
				x.Variables[name] = futago.Masked
			}
		}
	}
	switch v.Kind() {
	case reflect.Pointer:
		m.mask(v.Elem())
	case reflect.Struct:
		for _, field := range v.Fields() {
			m.mask(field)
		}
	case reflect.Slice:
		for i := range v.Len() {
			m.mask(v.Index(i))
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			value := reflect.New(v.Type().Elem()).Elem() // map values are not addressable
			value.Set(v.MapIndex(key))
			m.mask(value)
			v.SetMapIndex(key, value)
		}
	default:
	}
}

// keepCommunities replaces masked SNMP communities with the stored ones, which the API
// shows to operators. A list of another length is ambiguous and stays masked.
func keepCommunities(stored json.RawMessage) func(reflect.Value) {
	return func(v reflect.Value) {
		var old futago.IntakeSettings
		s, ok := reflect.TypeAssert[*futago.IntakeSettings](v.Addr())
		if ok && json.Unmarshal(stored, &old) == nil && slices.Equal(s.Communities, community.Settings(futago.RoleViewer, old).Communities) {
			s.Communities = old.Communities
		}
	}
}
