package kinds_test

import (
	"encoding"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/record/recordtest"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// The last release: its cluster version, and the fields and enumerated values of its kinds.
const (
	released       = clusterversion.V8
	releasedSchema = "testdata/schema-8.txt"
)

var release = flag.Bool("release", false, "write the schema of this build as the released one")

// schemaOf returns a line for a kind and each of its fields and enumerated values, and
// whether the line is gated by a version after the last release.
func schemaOf(k resource.Kind) map[string]bool {
	info := k.Describe()
	lines := map[string]bool{info.Plural: info.Since > released}
	addFields(lines, info.Plural, k.Type(), info.Since > released, nil)
	if k == fence.Devices {
		addFenceHosts(lines)
	}
	return lines
}

// addFenceHosts adds the hosts that a fence device accepts in a released cluster. That field has no
// enumeration, because it also takes nodes.
func addFenceHosts(lines map[string]bool) {
	for _, host := range []string{"a", "b", "w", "fs1"} {
		d := fence.Device{Name: "bmc", Host: host, Agent: "fence_ipmilan"}
		if fence.Devices.Validate(&d) == nil && clusterversion.Needed(&d) <= released {
			lines["fence-devices.host="+host] = false
		}
	}
}

func addFields(lines map[string]bool, path string, t reflect.Type, gated bool, within []reflect.Type) {
	if t.Kind() != reflect.Struct || slices.Contains(within, t) || t.Implements(reflect.TypeFor[encoding.TextMarshaler]()) {
		return
	}
	for f := range t.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "-" || !f.IsExported() && !f.Anonymous {
			continue
		}
		since, _ := clusterversion.Decode([]byte(f.Tag.Get("since")))
		// Without omitzero, the stored object has the field even if it is not set.
		gated := gated || since > released && (f.Anonymous || strings.Contains(options, "omitzero") || strings.Contains(options, "omitempty") && f.Type.Kind() != reflect.Struct)
		elem, shape := f.Type, ""
		for ; slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Slice, reflect.Map}, elem.Kind()); elem = elem.Elem() {
			shape += map[reflect.Kind]string{reflect.Slice: "[]", reflect.Map: "{}"}[elem.Kind()]
		}
		field := path
		if name != "" || !f.Anonymous {
			field += "." + name + shape
			lines[field] = gated
		}
		for value := range strings.FieldsFuncSeq(f.Tag.Get("enum"), func(r rune) bool { return r == ',' }) {
			lines[field+"="+value] = gated || valueNeeds(t, f, value) > released
		}
		addFields(lines, field, elem, gated, append(within, t))
	}
}

// valueNeeds returns the version that a struct needs with one enumerated value.
func valueNeeds(t reflect.Type, f reflect.StructField, value string) clusterversion.Version {
	v, text := reflect.New(t), fmt.Sprintf("%q", value)
	if f.Type.Kind() == reflect.Slice {
		text = "[" + text + "]"
	}
	if err := json.Unmarshal([]byte(text), v.Elem().FieldByIndex(f.Index).Addr().Interface()); err != nil {
		return 0
	}
	return clusterversion.Needed(v.Interface())
}

func schemaFaults(known []string, list ...resource.Kind) (faults []string) {
	present := map[string]bool{}
	for _, k := range list {
		for line, gated := range schemaOf(k) {
			present[line] = true
			if !gated && !slices.Contains(known, line) {
				faults = append(faults, line+" is new and not gated")
			}
		}
	}
	for _, line := range known {
		if !present[line] {
			faults = append(faults, line+" is released and missing")
		}
	}
	slices.Sort(faults)
	return faults
}

// TestSchema keeps an older manager from ignoring a new field, value or kind. A field needs
// the tags json:",omitzero" and since:"N", a value a MinVersion method, and a kind Info.Since.
func TestSchema(t *testing.T) {
	if *release {
		var lines []string
		for _, k := range kinds.All {
			for line := range schemaOf(k) {
				lines = append(lines, line)
			}
		}
		slices.Sort(lines)
		if err := os.WriteFile(releasedSchema, []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile(releasedSchema)
	if err != nil {
		t.Fatal(err)
	}
	for _, fault := range schemaFaults(strings.Fields(string(text)), kinds.All...) {
		t.Error(fault)
	}
}

type colour string

func (c colour) MinVersion() clusterversion.Version {
	if c == "green" {
		return released + 1
	}
	return released
}

type sample struct {
	Name     string `json:"name"`
	Colour   colour `json:"colour,omitempty" enum:"red,green,blue"`
	Gated    int    `json:"gated,omitzero" since:"9"`
	Always   int    `json:"always" since:"9"`
	Stale    int    `json:"stale,omitzero" since:"8"`
	Untagged []struct {
		Inner int `json:"inner,omitzero" since:"9"`
	} `json:"untagged,omitzero"`
}

var samples = resource.Declare(resource.Declaration[sample]{Name: "sample", Plural: "samples", Class: "sample"})

func TestSchema_FindsFaults(t *testing.T) {
	got := schemaFaults([]string{"samples", "samples.name", "samples.colour", "samples.colour=red", "samples.gone"}, samples)
	want := []string{
		"samples.always is new and not gated", "samples.colour=blue is new and not gated", "samples.gone is released and missing",
		"samples.stale is new and not gated", "samples.untagged[] is new and not gated",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestBatchNeedsItsObjectsVersion(t *testing.T) {
	c := resource.Catalog{Kinds: []resource.Kind{samples}, Reader: &recordtest.Memory{}}
	for doc, want := range map[string]clusterversion.Version{
		`{"name":"a"}`: 8, `{"name":"a","gated":1}`: 9, `{"name":"a","colour":"green"}`: 9, `{"name":"a","untagged":[{},{"inner":1}]}`: 9,
	} {
		b, _, err := c.Plan(t.Context(), samples, resource.Change{Set: []json.RawMessage{[]byte(doc)}})
		if got := clusterversion.Needed(b); err != nil || got != want {
			t.Errorf("%s needs %d, want %d: %v", doc, got, want, futago.CodeOf(err))
		}
	}
	var b record.Batch
	if err := samples.Records().Put(&b, "a", sample{Gated: 1}); err != nil || clusterversion.Needed(b) != 9 {
		t.Errorf("a task's document needs %d: %v", clusterversion.Needed(b), err)
	}
}
