package resource

import (
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/futago/futago"
)

// Secret marks a field that is sealed in the log and masked in replies. A client that
// sends the mask back keeps the stored value. Use string(s) for the text.
type Secret string

// String masks the secret in logs and messages.
func (s Secret) String() string { return futago.Secret(s).String() }

// Keys seals and opens secrets with the cluster's key.
type Keys interface {
	Seal(plain string) (futago.Secret, error)
	Open(sealed futago.Secret) (string, error)
}

// Open replaces the sealed secrets of a stored object with their plain text.
func Open[T any](v *T, keys Keys) error {
	return replaceSecrets(v, func(field string, s Secret) (Secret, error) { return open(field, s, keys) })
}

func open(field string, s Secret, keys Keys) (Secret, error) {
	plain, err := keys.Open(futago.Secret(s))
	if err != nil {
		return "", futago.Errorf(futago.CodeInvalid, "%s: the stored secret cannot be opened with this cluster's key", field).WithAction("set it again")
	}
	return Secret(plain), nil
}

func secretsOf[T any](v *T) map[string]Secret {
	found := map[string]Secret{}
	_ = replaceSecrets(v, func(field string, s Secret) (Secret, error) {
		found[field] = s
		return s, nil
	})
	return found
}

func unmask[T any](v *T, stored map[string]Secret, keys Keys) error {
	return replaceSecrets(v, func(field string, s Secret) (Secret, error) {
		switch {
		case s != futago.Masked:
			return s, nil
		case stored[field] == "":
			return "", futago.Errorf(futago.CodeInvalid, "%s: the value is masked, but no secret is stored for it", field).WithAction("send the secret itself")
		}
		return open(field, stored[field], keys)
	})
}

// seal treats all input as plain text, so that a client cannot have another object's
// secret opened. An unchanged secret keeps its sealed text, and the object its revision.
func seal[T any](v *T, stored map[string]Secret, keys Keys) error {
	return replaceSecrets(v, func(field string, s Secret) (Secret, error) {
		if old, err := open(field, stored[field], keys); err == nil && old == s {
			return stored[field], nil
		}
		sealed, err := keys.Seal(string(s))
		return Secret(sealed), err
	})
}

type replacer func(field string, s Secret) (Secret, error)

// replaceSecrets calls f for each non-empty secret in v, with its JSON path.
func replaceSecrets[T any](v *T, f replacer) error { return f.walk(reflect.ValueOf(v), "") }

func (f replacer) walk(v reflect.Value, path string) (err error) {
	switch v.Kind() {
	case reflect.String:
		if v.Type() == reflect.TypeFor[Secret]() && v.Len() > 0 {
			var s Secret
			s, err = f(strings.TrimLeft(path, "."), Secret(v.String()))
			v.SetString(string(s))
		}
	case reflect.Pointer:
		return f.walk(v.Elem(), path)
	case reflect.Struct:
		for field, value := range v.Fields() {
			if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); field.IsExported() || field.Anonymous {
				err = errors.Join(err, f.walk(value, strings.TrimSuffix(path+"."+name, ".")))
			}
		}
	case reflect.Slice:
		for i := range v.Len() {
			err = errors.Join(err, f.walk(v.Index(i), fmt.Sprintf("%s[%d]", path, i)))
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			value := reflect.New(v.Type().Elem()).Elem() // map values are not addressable
			value.Set(v.MapIndex(key))
			err = errors.Join(err, f.walk(value, fmt.Sprintf("%s.%v", path, key)))
			v.SetMapIndex(key, value)
		}
	default:
	}
	return err
}
