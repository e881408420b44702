package program

import (
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/internal/text/credential"
)

// decodeAssignments reads the argument of a NAME=VALUE flag.
func (l Line) decodeAssignments(ctx *kong.DecodeContext, target reflect.Value) error {
	token, err := ctx.Scan.PopValue("NAME=VALUE")
	if err != nil {
		return err
	}
	values, err := Assignments(token.String(), nil, l.Err)
	if err != nil {
		return err
	}
	if target.IsNil() {
		target.Set(reflect.MakeMap(target.Type()))
	}
	for name, value := range values {
		target.SetMapIndex(reflect.ValueOf(name), reflect.ValueOf(value))
	}
	return nil
}

// Assignments parses the argument of a NAME=VALUE flag. Everything after the first = is the value,
// except in a list such as A=1;B=2, which scripts rely on. A semicolon after a backslash never separates.
// Nor does one after the name of a secret: one of secrets, or a name that marks a credential.
func Assignments(word string, secrets []string, warnings io.Writer) (map[string]string, error) {
	values := map[string]string{}
	for rest := word; rest != ""; {
		part, after := cutAtSemicolon(rest)
		name, value, found := strings.Cut(part, "=")
		if _, repeated := values[name]; repeated || !found || !isName(name) {
			return oneAssignment(word)
		}
		whole := rest[len(name)+1:]
		if slices.Contains(secrets, name) || credential.Named(name) || cutsCredential(name, whole, len(value)) {
			values[name] = unescape(whole)
			if slices.ContainsFunc(kong.SplitEscaped(after, ';'), isAssignment) {
				fmt.Fprintf(warnings, "Warning: %s is a secret, so its value continues after the semicolon. To set another variable, repeat the flag.\n", name)
			}
			return values, nil
		}
		if after == "" && len(values) == 0 {
			return oneAssignment(word)
		}
		values[name], rest = unescape(value), after
	}
	return values, nil
}

func oneAssignment(word string) (map[string]string, error) {
	name, value, found := strings.Cut(word, "=")
	if !found {
		return nil, fmt.Errorf("expected NAME=VALUE but got %q", word)
	}
	return map[string]string{name: unescape(value)}, nil
}

// cutAtSemicolon cuts at the first semicolon that no backslash escapes.
func cutAtSemicolon(text string) (before, after string) {
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case ';':
			return text[:i], text[i+1:]
		}
	}
	return text, ""
}

// cutsCredential reports whether an offset is inside a credential of a value, such as a URL's password.
func cutsCredential(name, value string, at int) bool {
	return slices.ContainsFunc(credential.In("env", name, value), func(s credential.Span) bool { return s.Start <= at && at < s.End })
}

func isName(text string) bool { return text != "" && !strings.ContainsAny(text, " \t\"'$") }

func isAssignment(text string) bool {
	name, _, found := strings.Cut(text, "=")
	return found && isName(name)
}

func unescape(value string) string { return strings.ReplaceAll(value, `\;`, ";") }
