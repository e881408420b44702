package yamljson

import (
	"encoding"
	"encoding/base64"
	"errors"
	"net/netip"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/errplace"
	"github.com/futago/futago/internal/text/textfile"
)

func isNull(n *yaml.Node) bool { return n.ShortTag() == "!!null" }

// isScalar reports whether a type is written as a single value.
func isScalar(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()) ||
		!slices.Contains([]reflect.Kind{reflect.Struct, reflect.Map, reflect.Slice, reflect.Array, reflect.Pointer, reflect.Interface}, t.Kind())
}

// checkNull refuses a missing value that would change the meaning without a word. An empty
// list of days, for example, is every day. The word null is accepted, as in JSON.
func checkNull(n *yaml.Node, t reflect.Type) error {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch {
	case n.Style&yaml.TaggedStyle != 0, n.Value == "null", t == reflect.TypeFor[futago.Date]():
	case t.Kind() == reflect.String:
		if n.Value != "" {
			return notText(n)
		}
	case n.Value == "" && (isScalar(t) || t.Kind() == reflect.Slice && isScalar(t.Elem())):
		return wrong(n, "the value is missing").WithAction("fill it in, or remove the field")
	}
	return nil
}

// notText refuses a null that may be meant as a string.
func notText(n *yaml.Node) error {
	return wrong(n, "YAML takes %s for no value", n.Value).WithAction("%s, or remove it", quoteIt)
}

// spellings normalise the strings of some types, so that stored values have one form.
var spellings = map[reflect.Type]func(string) string{
	reflect.TypeFor[futago.ClockTime]():         textfile.Clock,
	reflect.TypeFor[futago.Platform]():          textfile.Fold,
	reflect.TypeFor[futago.MemberID]():          textfile.Fold,
	reflect.TypeFor[futago.JobStatus]():         textfile.Fold,
	reflect.TypeFor[futago.JobVerb]():           textfile.Fold,
	reflect.TypeFor[futago.GroupFinal]():        textfile.Fold,
	reflect.TypeFor[futago.VirtualProtocol]():   textfile.Fold,
	reflect.TypeFor[futago.VirtualScheduler]():  textfile.Fold,
	reflect.TypeFor[futago.VirtualForwarding](): textfile.Fold,
}

func readScalar(n *yaml.Node, v reflect.Value, key, field string) error {
	if n.Kind != yaml.ScalarNode {
		return wrong(n, "one value is expected here").WithAction(`%s if it starts with { or [ or contains ": "`, quoteIt)
	}
	if t, ok := reflect.TypeAssert[*time.Time](v.Addr()); ok {
		if *t, ok = textfile.Time(n.Value, time.Local); !ok {
			return wrong(n, "%q is not a valid time", n.Value).WithAction("write it like 2027-01-31 06:00 or 2027-01-31T06:00:00+09:00")
		}
		return nil
	}
	if t, ok := reflect.TypeAssert[encoding.TextUnmarshaler](v.Addr()); ok {
		err := t.UnmarshalText([]byte(n.Value))
		// In a duration, M might mean months.
		if _, duration := t.(*futago.Duration); err != nil && (duration || t.UnmarshalText([]byte(textfile.Dates(textfile.Fold(n.Value)))) != nil) {
			return unusable(n, v.Type(), field, err)
		}
		return nil
	}
	switch {
	case v.Kind() == reflect.String:
		v.SetString(n.Value)
		if spellings[v.Type()] != nil {
			v.SetString(spellings[v.Type()](n.Value))
		}
	case v.Kind() == reflect.Bool:
		b, ok := textfile.Bool(n.Value)
		v.SetBool(b)
		if !ok {
			return wrong(n, "%q is neither true nor false", n.Value)
		}
	case v.CanFloat():
		return readFloat(n, v, key)
	default:
		return readInt(n, v)
	}
	return nil
}

// addressForms describe the types whose own errors name a Go function instead of the expected form.
var addressForms = map[reflect.Type]struct{ name, example string }{
	reflect.TypeFor[netip.Addr]():     {"an IP address", "192.0.2.21"},
	reflect.TypeFor[netip.Prefix]():   {"an address with the length of its network's prefix", "192.0.2.21/24"},
	reflect.TypeFor[netip.AddrPort](): {"an IP address with a port", "192.0.2.21:80"},
}

// unusable is the error for a value that its type has refused.
func unusable(n *yaml.Node, t reflect.Type, field string, err error) error {
	form, known := addressForms[t]
	if !known {
		return wrong(n, "this value cannot be used").Wrap(errplace.Line{Number: n.Line, Cause: err})
	}
	if field != "" {
		field += ": "
	}
	return wrong(n, "%s%q is not %s", field, n.Value, form.name).WithAction("write it like %s", form.example)
}

// readBytes reads binary data in Base64, as JSON has it.
func readBytes(n *yaml.Node, v reflect.Value) error {
	data, err := base64.StdEncoding.DecodeString(n.Value)
	if err != nil {
		return wrong(n, "this value is not Base64").Wrap(errplace.Line{Number: n.Line, Cause: err})
	}
	v.SetBytes(data)
	return nil
}

func readInt(n *yaml.Node, v reflect.Value) error {
	i, err := textfile.Int(n.Value)
	switch {
	case errors.Is(err, strconv.ErrRange) && v.CanUint() && n.ShortTag() == "!!int" && n.Decode(v.Addr().Interface()) == nil:
	case err != nil:
		return wrong(n, "%q is not a whole number", n.Value)
	case v.CanInt() && !v.OverflowInt(i):
		v.SetInt(i)
	case v.CanUint() && i >= 0 && !v.OverflowUint(uint64(i)):
		v.SetUint(uint64(i))
	default:
		return wrong(n, "%s is out of range", n.Value)
	}
	return nil
}

// matchEnum corrects the letter case of values that a field's enum tag lists.
func matchEnum(v reflect.Value, enum string) {
	for i := 0; enum != "" && v.Kind() == reflect.Slice && i < v.Len(); i++ {
		matchEnum(v.Index(i), enum)
	}
	for word := range strings.SplitSeq(enum, ",") {
		if v.Kind() == reflect.String && strings.EqualFold(word, v.String()) {
			v.SetString(word)
		}
	}
}
