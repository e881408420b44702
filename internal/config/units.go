package config

import (
	"reflect"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// unitless returns the key of a duration that was written as a bare number, which TOML
// decodes as nanoseconds, or "".
func unitless(v reflect.Value, key string) string {
	v = reflect.Indirect(v)
	switch v.Kind() {
	case reflect.Int64:
		if v.Type() == reflect.TypeFor[futago.Duration]() && v.Int() > 0 && v.Int() < int64(time.Millisecond) {
			return strings.Trim(key, ".")
		}
	case reflect.Struct:
		for field, value := range v.Fields() {
			if name, _, _ := strings.Cut(field.Tag.Get("toml"), ","); field.IsExported() {
				if found := unitless(value, strings.TrimSuffix(key+"."+name, ".")); found != "" {
					return found
				}
			}
		}
	case reflect.Slice:
		for _, item := range v.Seq2() {
			if found := unitless(item, key); found != "" {
				return found
			}
		}
	default:
	}
	return ""
}
