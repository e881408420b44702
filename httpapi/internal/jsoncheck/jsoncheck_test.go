package jsoncheck

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/danielgtaylor/huma/v2"
)

func TestShapeLimits(t *testing.T) {
	for name, c := range map[string]struct {
		text    string
		refused bool
	}{
		"the largest import": {"[" + strings.Repeat(`{"id":"n","hosts":["h"],"addresses":["a"],"variables":{"a":"b"}},`, 110_000) + "{}]", false},
		"brackets in a text": {`["` + strings.Repeat(`[{,\"`, maxValues) + `"]`, false},
		"values":             {"[" + strings.Repeat("0,", maxValues) + "0]", true},
		"objects":            {"[" + strings.Repeat("{},", maxObjects) + "{}]", true},
		"levels":             {strings.Repeat("[", maxDepth+1), true},
		"name":               {`{"` + strings.Repeat("x", maxName+1) + `":0}`, true},
	} {
		s := Measure([]byte(c.text))
		if refused := s.CheckPaths() != nil || s.CheckItems() != nil; refused != c.refused {
			t.Errorf("%s: refused is %t", name, refused)
		}
	}
}

type tree struct {
	Name   string            `json:"name,omitempty"`
	Labels map[string]string `json:"labels,omitempty"`
	Trees  []tree            `json:"trees,omitempty"`
}

// FuzzFind makes a piece large by repeating it. Find must count what the framework reports.
func FuzzFind(f *testing.F) {
	for _, piece := range []string{`0`, `null`, `{"NAME":"x","trees":null}`, `{"name":1,"other":2}`, `{"labels":{"a":[]}}`, `"\`} {
		f.Add(piece)
	}
	schemas := huma.NewMapRegistry("#/", huma.DefaultSchemaNamer)
	schema := schemas.Schema(reflect.TypeFor[tree](), true, "")
	f.Fuzz(func(t *testing.T, piece string) {
		Measure([]byte("[" + piece))
		var decoded any
		if len(piece) > Small || json.Unmarshal([]byte(piece), &decoded) != nil {
			return
		}
		var once huma.ValidateResult
		huma.Validate(schemas, schema, huma.NewPathBuffer(nil, 0), huma.ModeWriteToServer, decoded, &once)
		if len(once.Errors) >= MaxKept {
			t.Skip("the framework has not counted them all")
		}
		for _, copies := range []int{2 * MaxKept, Small/len(piece) + 1} {
			text := []byte(`{"Name":null,"unknown":1,"trees":[` + strings.Repeat(piece+",", copies-1) + piece + "]}")
			if !json.Valid(text) {
				t.Skip("it is nested too deeply")
			}
			want := 1 + copies*len(once.Errors)
			got := Find(schemas, schema, "body", text)
			if got.Count != want || len(got.First) != min(want, MaxListed) {
				t.Errorf("got %d mistakes and the first %d, want %d", got.Count, len(got.First), want)
			}
		}
	})
}
