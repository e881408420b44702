package yamljson

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
)

type inner struct {
	Mode string `json:"mode,omitempty"`
}

type thing struct {
	inner
	Names  []string          `json:"names,omitempty"`
	Wait   futago.Duration   `json:"wait,omitempty"`
	Value  *int              `json:"value,omitempty"`
	Env    map[string]string `json:"env,omitempty"`
	Things []thing           `json:"things,omitempty"`
	Secret string            `json:"-"`
}

func TestRead(t *testing.T) {
	file := `
names: yes            # one will do for a list, and is no boolean
wait: 90s
value: 0
env: {DAY: 2027-01-31, MODE: 0644, NONE: ""}
---
# nothing
---
things:
  - &first {names: [a, "b"], value: null}
  - *first
`
	got, err := Read[thing]([]byte(file))
	if err != nil {
		t.Fatal(err)
	}
	first := thing{Names: []string{"a", "b"}}
	want := []thing{
		{Names: []string{"yes"}, Wait: futago.Duration(90 * time.Second), Value: new(0), Env: map[string]string{"DAY": "2027-01-31", "MODE": "0644", "NONE": ""}},
		{Things: []thing{first, first}},
	}
	if d := cmp.Diff(want, got, cmp.AllowUnexported(thing{})); d != "" {
		t.Error(d)
	}
}

func TestRead_NamesTheLine(t *testing.T) {
	bomb := "things:\n  - &b0 {names: a}\n"
	for i := range 40 {
		bomb += fmt.Sprintf("  - &b%d {things: [*b%d, *b%d]}\n", i+1, i, i)
	}
	for file, want := range map[string]string{
		"names: a\ncolour: b":          `line 2: there is no field "colour" here; use one of ["env" "mode" "names"`,
		"namse: b":                     `there is no field "namse" here; did you mean names?`,
		"names: a\nnames: b":           `line 2: "names" appears twice`,
		"\nwait: soon":                 `line 2: this value cannot be used: "soon" is not a valid duration`,
		"value: many":                  `line 1: "many" is not a whole number`,
		"names:\n  - a: b":             `line 2: one value is expected here`,
		"things: [a]":                  `line 1: fields are expected here`,
		"names: [a":                    `not valid YAML or JSON: line 1`,
		"Secret: x":                    `there is no field "Secret"`,
		"wait: [1s, 2s]":               `line 1: one value is expected here`,
		bomb:                           `too many values`,
		"things: &a\n- things: *a":     `line 2: alias *a expands too far`,
		"names: a\n---\nnames: {a: b}": `line 3`,
	} {
		if _, err := Read[thing]([]byte(file)); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), want) {
			t.Errorf("%.60q gives %v, want %s", file, err, want)
		}
	}
}

func TestReadOne(t *testing.T) {
	if got, err := ReadOne[inner]([]byte("mode: x")); err != nil || got.Mode != "x" {
		t.Errorf("%+v, %v", got, err)
	}
	for file, want := range map[string]string{"# nothing": "has 0 documents", "mode: x\n---\nmode: y": "has 2 documents", "node: x": "no field"} {
		if _, err := ReadOne[inner]([]byte(file)); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), want) {
			t.Errorf("%q gives %v, want %s", file, err, want)
		}
	}
}

func TestRead_LongFile(t *testing.T) {
	file := "names:\n" + strings.Repeat("  - a\n", maxAliased+1)
	if got, err := ReadOne[thing]([]byte(file)); err != nil || len(got.Names) != maxAliased+1 {
		t.Errorf("%d names, %v", len(got.Names), err)
	}
}

func TestWrite_IsRead(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.OneOf(rapid.StringMatching(`[a-z0-9 :#{}'"\n|>~-]{0,12}`), rapid.SampledFrom([]string{"yes", "0644", "null", "2027-01-31", "~", "1e3", " x\n", "\n"}))
		one := func() thing {
			return thing{
				Names: rapid.SliceOfN(text, 1, 3).Draw(t, "names"), Env: map[string]string{text.Draw(t, "key"): text.Draw(t, "value")},
				Value: rapid.Ptr(rapid.Int(), true).Draw(t, "number"),
			}
		}
		want := []thing{one(), {Things: []thing{one(), one()}}}
		var b bytes.Buffer
		if err := Write(&b, want); err != nil {
			t.Fatal(err)
		}
		got, err := Read[thing](b.Bytes())
		if err != nil {
			t.Fatalf("%v in\n%s", err, &b)
		}
		if d := cmp.Diff(want, got, cmp.AllowUnexported(thing{})); d != "" {
			t.Fatalf("%s in\n%s", d, &b)
		}
	})
}

func TestRead_RefusesWhatExpandsTooFar(t *testing.T) {
	for file, want := range map[string]string{
		"names: [&k " + strings.Repeat("x", 500_000) + strings.Repeat(", *k", 100) + "]": "aliases expand to more than 32 MiB",
		"names: [" + strings.Repeat("a,", maxValues) + "]":                               "more than 2500000 keys, values and comments",
		"things: [" + strings.Repeat("{},", maxObjects) + "]":                            "more than 250000 objects",
	} {
		if _, err := ReadOne[thing]([]byte(file)); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
