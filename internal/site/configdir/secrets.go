package configdir

import (
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/event/community"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/secretvar"
	"github.com/futago/futago/internal/resource"
)

// masker masks the secrets of objects. It collects the names of secret job variables, to
// mask them where they are passed to a unit too.
type masker map[string]bool

func (m masker) mask(v reflect.Value) {
	walk(v, func(v reflect.Value) {
		x, ok := reflect.TypeAssert[*futago.JobVariable](v.Addr())
		if ok && x.Type == futago.JobTypeSecret {
			m[x.Name] = true
		}
	})
	replaceSecrets(v, func(_ *futago.JobStart, variable string) bool { return m[variable] }, toMask)
}

func toMask(string) string { return futago.Masked }

// replaceSecrets replaces every secret in v, also those that only the kinds of the first release
// know. isSecret selects the variables of a start.
func replaceSecrets(v reflect.Value, isSecret func(*futago.JobStart, string) bool, replace func(secret string) string) {
	walk(v, func(v reflect.Value) {
		switch x := v.Addr().Interface().(type) {
		case *futago.Secret:
			if *x != "" {
				*x = futago.Secret(replace(x.Reveal()))
			}
		case *futago.JobUnit:
			*x = secretvar.Declared(*x)
		case *futago.Node:
			*x, _ = x.WithSecretVariables(func(_ string, s futago.Secret) (futago.Secret, error) { return futago.Secret(replace(s.Reveal())), nil }) // it never fails
		case *futago.IntakeSettings:
			communities := make([]string, len(x.Communities))
			for i, c := range x.Communities {
				communities[i] = replace(c)
			}
			x.Communities = communities
		case *futago.JobVariable:
			if x.Type == futago.JobTypeSecret && x.Value != nil {
				x.Value = new(replace(*x.Value))
			}
		case *futago.JobStart:
			for name, value := range x.Variables {
				if isSecret(x, name) {
					x.Variables[name] = replace(value)
				}
			}
		}
	})
	resource.ReplaceValue(v, replace)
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
