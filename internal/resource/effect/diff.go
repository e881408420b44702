package effect

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Field is how one field differs. A secret that differs is masked on both sides.
type Field struct {
	Path string          `json:"path" doc:"Such as http.url or jobs[2].command."`
	Old  json.RawMessage `json:"old,omitempty" doc:"Absent if the field was not set."`
	New  json.RawMessage `json:"new,omitempty" doc:"Absent if the field is not set."`
}

// Version is an object before or after a change, as two JSON documents of the same shape. A missing
// object is the zero value.
type Version struct {
	// Compared has a digest in place of each secret. It is never shown.
	Compared []byte
	// Shown has the mask in place of each secret.
	Shown []byte
}

// value is the same place in both documents of a [Version], decoded.
type value struct{ compared, shown any }

// Diff returns the fields that differ, in the order of their names.
func Diff(before, after Version) []Field {
	return diff("", before.decode(), after.decode())
}

func (v Version) decode() value {
	one := func(doc []byte) (decoded any) {
		d := json.NewDecoder(bytes.NewReader(doc))
		d.UseNumber()
		_ = d.Decode(&decoded) // a missing object stays nil
		return decoded
	}
	return value{one(v.Compared), one(v.Shown)}
}

func (v value) member(name string) value {
	compared, _ := v.compared.(map[string]any)
	shown, _ := v.shown.(map[string]any)
	return value{compared[name], shown[name]}
}

func (v value) item(i int) value {
	at := func(list any) any {
		items, _ := list.([]any)
		if i >= len(items) {
			return nil
		}
		return items[i]
	}
	return value{at(v.compared), at(v.shown)}
}

func diff(path string, before, after value) (fields []Field) {
	if reflect.DeepEqual(before.compared, after.compared) {
		return nil
	}
	for _, name := range memberNames(before.compared, after.compared) {
		fields = append(fields, diff(strings.TrimPrefix(path+"."+name, "."), before.member(name), after.member(name))...)
	}
	for i := range pairedItems(before.compared, after.compared) {
		fields = append(fields, diff(fmt.Sprintf("%s[%d]", path, i), before.item(i), after.item(i))...)
	}
	if len(fields) > 0 {
		return fields
	}
	// A value that becomes a secret is not shown as it was.
	if after.shown == futago.Masked && before.shown != nil {
		before.shown = futago.Masked
	}
	return []Field{{Path: path, Old: encode(before.shown), New: encode(after.shown)}}
}

// memberNames returns the names in two objects, of which one may be missing. Other values have none.
func memberNames(before, after any) []string {
	old, wasObject := before.(map[string]any)
	next, isObject := after.(map[string]any)
	if !wasObject && before != nil || !isObject && after != nil {
		return nil
	}
	names := slices.AppendSeq(slices.Collect(maps.Keys(old)), maps.Keys(next))
	slices.Sort(names)
	return slices.Compact(names)
}

// pairedItems returns the length of two equally long lists of objects. Other lists differ as a whole.
func pairedItems(before, after any) int {
	old, _ := before.([]any)
	next, _ := after.([]any)
	if len(old) == 0 || len(old) != len(next) {
		return 0
	}
	_, ofObjects := old[0].(map[string]any)
	if !ofObjects {
		return 0
	}
	return len(old)
}

func encode(v any) json.RawMessage {
	if v == nil {
		return nil
	}
	var doc bytes.Buffer
	enc := json.NewEncoder(&doc)
	enc.SetEscapeHTML(false)
	_ = enc.Encode(v) // it was decoded from JSON
	return bytes.TrimSpace(doc.Bytes())
}
