package program

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/alecthomas/kong"
)

// decodeAssignments reads the argument of a NAME=VALUE flag.
func decodeAssignments(ctx *kong.DecodeContext, target reflect.Value) error {
	token, err := ctx.Scan.PopValue("NAME=VALUE")
	if err != nil {
		return err
	}
	values, ok := assignments(token.String())
	if !ok {
		return fmt.Errorf("expected NAME=VALUE but got %q", token.String())
	}
	if target.IsNil() {
		target.Set(reflect.MakeMap(target.Type()))
	}
	for name, value := range values {
		target.SetMapIndex(reflect.ValueOf(name), reflect.ValueOf(value))
	}
	return nil
}

// assignments takes everything after the first = as the value. The exception is a list such as
// A=1;B=2, which scripts rely on. A semicolon after a backslash never separates.
func assignments(word string) (values map[string]string, ok bool) {
	values = map[string]string{}
	parts := kong.SplitEscaped(word, ';')
	for _, part := range parts {
		name, value, found := strings.Cut(part, "=")
		if found && name != "" && !strings.ContainsAny(name, " \t\"'$") {
			values[name] = value
		}
	}
	if word == "" || len(parts) > 1 && len(values) == len(parts) {
		return values, true
	}
	name, value, ok := strings.Cut(word, "=")
	return map[string]string{name: strings.ReplaceAll(value, `\;`, ";")}, ok
}
