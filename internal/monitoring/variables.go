package monitoring

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/insert"
)

const maxExpanded = 4 << 20

var secretType = reflect.TypeFor[resource.Secret]()

// Address returns a node's first address, or else its first host name, or else its ID.
func Address(n *futago.Node) string {
	switch {
	case len(n.Addresses) > 0:
		return n.Addresses[0].String()
	case len(n.HostNames) > 0:
		return n.HostNames[0]
	}
	return string(n.ID)
}

func isNodeVariable(name string) bool { return strings.HasPrefix(name, "node.") }

// Variables replaces {{NAME}} in strings. Values are never scanned for further variables.
type Variables struct {
	Node *futago.Node
	// InURL puts an IPv6 node.address in brackets.
	InURL bool
	// Extra are further variables.
	Extra map[string]string
	// Syntax is what the values are encoded for, unless they are marked |raw.
	Syntax insert.Syntax
}

// Expand fails if the node lacks a variable. Other unknown names are left as they are.
func (v Variables) Expand(text string) (string, error) {
	if !strings.Contains(text, "{{") {
		return text, nil
	}
	var parts []insert.Part
	size := 0
	for _, p := range futago.ParseJobText(text) {
		value, found := v.Extra[p.Variable]
		switch {
		case p.Variable == "":
			value = p.Literal
		case isNodeVariable(p.Variable):
			name := strings.TrimPrefix(p.Variable, "node.")
			value, found = v.ofNode(name)
			if !found {
				return "", invalidf("node %s has no variable %q", v.Node.ID, name)
			}
		case !found:
			value = "{{" + p.Variable + "}}"
		}
		parts = append(parts, insert.Part{Text: value, IsValue: found && !p.Raw})
		size += len(value)
		if size > maxExpanded {
			return "", invalidf("a text is longer than %d MiB with its variables filled in", maxExpanded>>20)
		}
	}
	return insert.Fill(v.Syntax, parts, insert.Encoding.Encode), nil
}

func (v Variables) ofNode(name string) (string, bool) {
	switch name {
	case "id":
		return string(v.Node.ID), true
	case "name":
		return cmp.Or(v.Node.Name, string(v.Node.ID)), true
	case "platform":
		return string(v.Node.Platform), true
	case "address":
		a := Address(v.Node)
		if v.InURL && strings.Contains(a, ":") {
			a = "[" + strings.Replace(a, "%", "%25", 1) + "]"
		}
		return a, true
	}
	value, found := v.Node.Variables[name]
	return value, found
}

// For returns a copy of the check with a node's variables filled in. The URLs, headers and
// bodies of HTTP steps are left for the time of the request.
func (c Check) For(n *futago.Node) (_ Check, err error) {
	if err := c.HTTP.CheckServer(n); err != nil {
		return Check{}, err
	}
	c = c.WithOptionalParts(true)
	rewrite(reflect.ValueOf(&c).Elem(), "", func(tag reflect.StructTag, text string) string {
		text, failed := Variables{Node: n, InURL: tag.Get("vars") == "url"}.Expand(text)
		err = cmp.Or(err, failed)
		return text
	})
	return c, err
}

func (c Check) validateVariables() (err error) {
	if c.declared().foreignTemplates {
		return nil
	}
	rewrite(reflect.ValueOf(&c).Elem(), "", func(tag reflect.StructTag, text string) string {
		field, _, _ := strings.Cut(tag.Get("json"), ",")
		err = cmp.Or(err, validateText(field, text, nil))
		return text
	})
	return err
}

func validateText(field, text string, known []string) error {
	for _, p := range futago.ParseJobText(text) {
		if p.Variable != "" && !isNodeVariable(p.Variable) && !slices.Contains(known, p.Variable) {
			return invalidf("%s: variable %q is not defined; a node's is written {{node.%[2]s}}", field, p.Variable)
		}
	}
	return nil
}

// rewrite replaces the strings that are tagged vars, and the secrets that name a node's variable.
// It copies pointers, slices and maps first.
func rewrite(v reflect.Value, tag reflect.StructTag, f func(reflect.StructTag, string) string) {
	if v.IsZero() {
		return
	}
	switch v.Kind() {
	case reflect.String:
		if tag.Get("vars") != "" || v.Type() == secretType && strings.Contains(v.String(), "{{node.") {
			v.SetString(f(tag, v.String()))
		}
	case reflect.Map:
		if secrets, ok := reflect.TypeAssert[map[string]resource.Secret](v); ok {
			secrets = maps.Clone(secrets)
			for name, s := range secrets {
				rewrite(reflect.ValueOf(&s).Elem(), tag, f)
				secrets[name] = s
			}
			v.Set(reflect.ValueOf(secrets))
		}
	case reflect.Pointer:
		clone := reflect.New(v.Type().Elem())
		clone.Elem().Set(v.Elem())
		v.Set(clone)
		rewrite(clone.Elem(), tag, f)
	case reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.Zero(v.Type()), v))
		for i := range v.Len() {
			rewrite(v.Index(i), tag, f)
		}
	case reflect.Struct:
		for field, value := range v.Fields() {
			rewrite(value, field.Tag, f)
		}
	default:
	}
}
