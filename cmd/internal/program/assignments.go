package program

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/internal/text/lazy"
)

// decodeAssignment reads the argument of a NAME=VALUE flag.
func decodeAssignment(ctx *kong.DecodeContext, target reflect.Value) error {
	token, err := ctx.Scan.PopValue("NAME=VALUE")
	if err != nil {
		return err
	}
	name, value, err := Assignment(token.String())
	if err != nil {
		return err
	}
	if target.IsNil() {
		target.Set(reflect.MakeMap(target.Type()))
	}
	target.SetMapIndex(reflect.ValueOf(name), reflect.ValueOf(value))
	return nil
}

// plainList matches a word such as A=1;B=2, which may mean one variable or two.
var plainList = lazy.MustCompile(`^[\w.@-]+=([^;=]*[^;=\\])?(;[\w.@-]+=[^;]*)+;?$`)

// Assignment parses the argument of a NAME=VALUE flag. Everything after the first = is the value, in which \; is a semicolon.
func Assignment(word string) (name, value string, _ error) {
	name, value, found := strings.Cut(word, "=")
	switch {
	case !found:
		return "", "", fmt.Errorf("expected NAME=VALUE but got %q", word)
	case plainList.MatchString(word):
		return "", "", fmt.Errorf(`the value of %s looks like a list of variables; repeat the flag for each, or write \; for a semicolon in one value`, name)
	}
	return name, strings.ReplaceAll(value, `\;`, ";"), nil
}
