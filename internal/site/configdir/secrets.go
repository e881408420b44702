package configdir

import (
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/trap/community"
)

// masker masks the secrets of objects. It collects the names of secret job variables, to
// mask them where they are passed to a unit too.
type masker map[string]bool

func (m masker) mask(v reflect.Value) {
	walk(v, m.visit)
	resource.MaskValue(v)
}

func (m masker) visit(v reflect.Value) {
	switch x := v.Addr().Interface().(type) {
	case *futago.Secret:
		if v.Len() > 0 {
			v.SetString(futago.Masked)
		}
	case *futago.IntakeSettings:
		*x = community.Settings(futago.RoleViewer, *x)
	case *futago.JobVariable:
		if x.Type == futago.JobTypeSecret {
			m[x.Name] = true
			if x.Value != nil {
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
}

// walk visits v and every value in it that can be set.
func walk(v reflect.Value, visit func(reflect.Value)) {
	if !v.CanSet() {
		return
	}
	visit(v)
	switch v.Kind() {
	case reflect.Pointer:
		walk(v.Elem(), visit)
	case reflect.Struct:
		for i := range v.NumField() { //nolint:modernize // Fields also builds each field's description, which is slow
			walk(v.Field(i), visit)
		}
	case reflect.Slice:
		for i := range v.Len() {
			walk(v.Index(i), visit)
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			value := reflect.New(v.Type().Elem()).Elem() // map values are not addressable
			value.Set(v.MapIndex(key))
			walk(value, visit)
			v.SetMapIndex(key, value)
		}
	default:
	}
}

// encode returns the JSON of what v points to with its secrets in plain text, and spoils
// the value. A futago.Secret would mask itself, which the manager takes for "unchanged".
func encode(v reflect.Value) (json.RawMessage, error) {
	var pairs []string
	walk(v.Elem(), func(v reflect.Value) {
		if s, ok := reflect.TypeAssert[futago.Secret](v); ok && s != "" && s != futago.Masked {
			placeholder := futago.SealedPrefix + newKey()
			plain, _ := json.Marshal(s.Reveal()) // strings always encode
			pairs = append(pairs, strconv.Quote(placeholder), string(plain))
			v.SetString(placeholder)
		}
	})
	doc, err := json.Marshal(v.Interface())
	if err != nil || pairs == nil {
		return doc, err
	}
	return json.RawMessage(strings.NewReplacer(pairs...).Replace(string(doc))), nil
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
