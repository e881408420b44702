// Package yamljson reads and writes YAML for types that are made for JSON, by their json
// tags.
//
// It is for files that people write. What is a text in Go takes any single value as it stands
// there, so that 0644, 2027-01-31 and yes need no quotes. A single value will do where a
// list is expected. Unknown and doubled fields are errors, and all errors name the line.
package yamljson

import (
	"encoding/json"
	"errors"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unicode"

	"go.yaml.in/yaml/v3"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/errplace"
	"github.com/futago/futago/internal/text/secretref"
	"github.com/futago/futago/internal/text/textfile"
)

// maxAliased bounds the values that come from aliases: a few aliases of aliases can stand
// for billions.
const maxAliased = 200_000

// maxAliasedBytes bounds the text that comes from aliases.
const maxAliasedBytes = 32 << 20

// maxObjects bounds the objects in a file's lists, which take more memory than their text.
const maxObjects = 250_000

// maxDepth bounds aliases within each other: one that contains itself would fill the stack.
const maxDepth = 100

// ReadOne is [Read] for a file that must have exactly one document.
func ReadOne[T any](file []byte) (v T, err error) {
	list, err := Read[T](file)
	switch {
	case err != nil:
		return v, err
	case len(list) != 1:
		return v, futago.Errorf(futago.CodeInvalid, "the file has %d documents", len(list)).WithAction("put exactly one there")
	}
	return list[0], nil
}

// Read returns the documents of a file, which are separated by "---". Empty ones are left
// out. It fails with CodeInvalid.
func Read[T any](file []byte) (list []T, err error) {
	if err := ReadList(file, reflect.ValueOf(&list).Elem()); err != nil {
		return nil, err
	}
	return list, nil
}

// ReadList is Read into a slice whose type is known only at run time.
func ReadList(file []byte, list reflect.Value) error { return readList(file, list, nil) }

func readList(file []byte, list reflect.Value, resolve func(secretref.Reference) string) error {
	text, err := textfile.Decode(file)
	if err != nil {
		return err
	}
	docs, err := parse(text)
	if err != nil {
		return err
	}
	r := reader{left: maxAliased, resolve: resolve}
	for _, n := range docs {
		if err := r.dropReadOnly(n, list.Type().Elem()); err != nil {
			return err
		}
		next := reflect.New(list.Type()).Elem()
		next.Set(reflect.MakeSlice(list.Type(), 1, 1))
		into := next.Index(0)
		if into.Kind() == reflect.Struct { // a list of objects, as -o json prints it, is several documents
			into = next
		}
		if err := r.read(n, into); err != nil {
			if !r.isExhausted() {
				r.mistakes.note(err)
				return r.mistakes.err()
			}
			return err
		}
		list.Set(reflect.AppendSlice(list, next))
	}
	return r.mistakes.err()
}

type reader struct {
	left  int    // values that may still come from aliases
	bytes int    // of the text that has come from aliases
	depth int    // of aliases around the present value
	key   string // of the map entry around the current value
	field string // of the object around the current value
	// resolve is nil where secret references are refused.
	resolve  func(secretref.Reference) string
	objects  int // in lists so far
	mistakes mistakes
	// hasStopped says that the file has met a limit other than those of aliases.
	hasStopped bool
}

// isExhausted reports whether the file has met a limit, so that the rest is not read.
func (r *reader) isExhausted() bool { return r.hasStopped || r.left < 0 || r.bytes > maxAliasedBytes }

func wrong(n *yaml.Node, format string, args ...any) *futago.Error {
	if n.Line == 0 { // it is not from a file
		return futago.Errorf(futago.CodeInvalid, format, args...)
	}
	return futago.Errorf(futago.CodeInvalid, "line %d: "+format, append([]any{n.Line}, args...)...).Wrap(errplace.Line{Number: n.Line})
}

// read puts what stands at n into v.
func (r *reader) read(n *yaml.Node, v reflect.Value) error {
	if r.depth > 0 {
		if r.left--; r.left < 0 {
			return wrong(n, "aliases make too many values")
		}
		if r.bytes += len(n.Value); r.bytes > maxAliasedBytes {
			return wrong(n, "aliases expand to more than %d MiB", maxAliasedBytes>>20)
		}
	}
	if n.Kind == yaml.AliasNode {
		if r.depth++; r.depth > maxDepth {
			return wrong(n, "alias *%s expands too far; it may contain itself", n.Value)
		}
		defer func() { r.depth-- }()
		return r.read(n.Alias, v)
	}
	if isNull(n) {
		return checkNull(n, v.Type())
	}
	if v.Kind() == reflect.String && isReference(n) {
		return r.reference(n, v)
	}
	if isScalar(v.Type()) {
		return readScalar(n, v, r.key, r.field)
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return r.read(n, v.Elem())
	case reflect.Struct:
		return r.object(n, v)
	case reflect.Map:
		return r.entries(n, v)
	case reflect.Slice:
		if v.Type() == reflect.TypeFor[[]byte]() && n.Kind == yaml.ScalarNode {
			return readBytes(n, v)
		}
		return r.items(n, v)
	default:
		if err := n.Decode(v.Addr().Interface()); err != nil {
			return wrong(n, "%q is not a valid %s", n.Value, v.Type())
		}
		return nil
	}
}

func (r *reader) items(n *yaml.Node, v reflect.Value) error {
	items := []*yaml.Node{n}
	if n.Kind == yaml.SequenceNode {
		text := v.Type().Elem().Kind() == reflect.String // where null may be meant as a word
		items = slices.DeleteFunc(slices.Clone(n.Content), func(n *yaml.Node) bool { return isNull(n) && (n.Value == "" || !text) })
		if len(items) == 0 && len(n.Content) > 0 {
			return checkNull(n.Content[0], v.Type())
		}
	}
	ofObjects := v.Type().Elem().Kind() == reflect.Struct && !isScalar(v.Type().Elem())
	if ofObjects {
		r.objects += len(items)
	}
	if r.objects > maxObjects {
		r.hasStopped = true
		return wrong(n, "the file has more than %d objects", maxObjects).WithAction("split it")
	}
	v.Set(reflect.MakeSlice(v.Type(), len(items), len(items)))
	for i, item := range items {
		if isNull(item) && item.Style&yaml.TaggedStyle == 0 && v.Type().Elem().Kind() == reflect.String {
			return notText(item)
		}
		err := r.read(item, v.Index(i))
		if err == nil {
			continue
		}
		if !ofObjects || r.depth > 0 || r.isExhausted() {
			return err
		}
		if !r.mistakes.note(err) {
			r.hasStopped = true
			return r.mistakes.first[0]
		}
	}
	return nil
}

// pairs calls f for each key of a mapping that is not in done, and then for those that it
// merges with <<. name gives the spelling by which keys are compared.
func (r *reader) pairs(n *yaml.Node, name func(string) string, done map[string]bool, f func(key, value *yaml.Node) error) error {
	if n.Kind == yaml.AliasNode {
		r.depth++
		defer func() { r.depth-- }()
		if r.left -= 1 + len(n.Alias.Content); r.depth > maxDepth || r.left < 0 {
			return wrong(n, "alias *%s expands too far; it may contain itself", n.Value)
		}
		n = n.Alias
	}
	if n.Kind != yaml.MappingNode {
		return wrong(n, "fields are expected here, like \"name: value\"")
	}
	var merged []*yaml.Node
	own := map[string]bool{}
	for pair := range slices.Chunk(n.Content, 2) {
		key, value := pair[0], pair[1]
		switch k := name(key.Value); {
		case key.ShortTag() == "!!merge" && value.Kind == yaml.SequenceNode:
			merged = append(merged, value.Content...)
		case key.ShortTag() == "!!merge":
			merged = append(merged, value)
		case own[k]:
			return wrong(key, "%q appears twice", k)
		case n.Style&yaml.FlowStyle != 0 && isNull(value) && value.Value == "":
			return wrong(key, "%q has no value", key.Value).WithAction("between { and }, %s if it contains a comma", quoteIt)
		case !done[k]:
			own[k], done[k] = true, true
			if err := f(key, value); err != nil {
				return err
			}
		}
	}
	for _, m := range merged {
		if err := r.pairs(m, name, done, f); err != nil {
			return err
		}
	}
	return nil
}

func (r *reader) entries(n *yaml.Node, v reflect.Value) error {
	v.Set(reflect.MakeMap(v.Type()))
	return r.pairs(n, func(s string) string { return s }, map[string]bool{}, func(key, value *yaml.Node) error {
		k, x := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		if err := checkShape(key, value, x.Type(), r); err != nil {
			return err
		}
		outer := r.key
		r.key = key.Value
		err := errors.Join(r.read(key, k), r.read(value, x))
		r.key = outer
		v.SetMapIndex(k, x)
		return err
	})
}

func (r *reader) object(n *yaml.Node, v reflect.Value) error {
	known := r.known(v.Type())
	name := func(s string) string {
		if known[s] != nil || known[textfile.FieldName(s)] == nil {
			return s
		}
		return textfile.FieldName(s)
	}
	return r.pairs(n, name, map[string]bool{}, func(key, value *yaml.Node) error {
		index, ok := known[name(key.Value)]
		if !ok {
			return unknownField(key, slices.Sorted(maps.Keys(known)))
		}
		if err := checkShape(key, value, v.Type().FieldByIndex(index).Type, r); err != nil {
			return err
		}
		r.field = name(key.Value)
		err := r.read(value, v.FieldByIndex(index))
		matchEnum(v.FieldByIndex(index), v.Type().FieldByIndex(index).Tag.Get("enum"))
		return err
	})
}

// knownFields has the answers of [reader.known], by type.
var knownFields sync.Map

// known returns the places of a struct's fields by their names in JSON. The caller must not change them.
func (*reader) known(t reflect.Type) map[string][]int {
	stored, _ := knownFields.Load(t)
	fields, found := stored.(map[string][]int)
	if found {
		return fields
	}
	fields = map[string][]int{}
	for _, f := range reflect.VisibleFields(t) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" && f.IsExported() {
			fields[name] = f.Index
		}
	}
	knownFields.Store(t, fields)
	return fields
}

// Write writes documents such that Read reads them.
func Write[T any](w io.Writer, list []T) error { return write(w, list, plain) }

// WritePortable is Write for other programs. It also quotes the strings that a YAML 1.1
// parser, such as that of Python and Ansible, reads as another type: on, no, 12:30.
func WritePortable[T any](w io.Writer, list []T) error {
	return write(w, list, func(n *yaml.Node) {
		plain(n)
		quoteAmbiguous(n)
	})
}

func quoteAmbiguous(n *yaml.Node) {
	if n.Kind == yaml.ScalarNode && n.ShortTag() == "!!str" {
		isWord := slices.Contains([]string{"y", "n", "yes", "no", "on", "off", "="}, strings.ToLower(n.Value))
		if isWord || strings.IndexAny(n.Value, "+-.0123456789") == 0 { // any number or time
			n.Style = yaml.DoubleQuotedStyle
		}
	}
	for _, c := range n.Content {
		quoteAmbiguous(c)
	}
}

func write[T any](w io.Writer, list []T, style func(*yaml.Node)) error {
	e := yaml.NewEncoder(w)
	e.SetIndent(2)
	e.CompactSeqIndent()
	for _, v := range list {
		b, err := json.Marshal(v)
		if err != nil {
			return err
		}
		docs, ok := parseJSON("[" + string(b) + "]") // keeps the order of fields
		if !ok {
			return futago.Errorf(futago.CodeInvalid, "the document is nested too deeply")
		}
		style(docs[0])
		if err := e.Encode(docs[0].Content[0]); err != nil {
			return err
		}
	}
	return e.Close()
}

// plain takes the braces and quotes of JSON away where they are not needed.
func plain(n *yaml.Node) {
	n.Style = 0
	if n.Kind == yaml.ScalarNode && strings.Contains(n.Value, "\n") {
		n.Style = yaml.LiteralStyle
	}
	// These would not read back from a block, or from a table writer that expands tabs.
	if n.Value == "<<" || strings.IndexFunc(n.Value, unicode.IsSpace) == 0 || strings.ContainsAny(n.Value, "\t\u2028\u2029") {
		n.Style = yaml.DoubleQuotedStyle
	}
	for _, c := range n.Content {
		plain(c)
	}
}
