package nodeuse

import (
	"encoding/json"
	"testing"

	"github.com/futago/futago/internal/replica/record"
)

// monitors has how many documents the uses of each become.
var monitors = map[string]int{
	`{"name":"m"}`: 0,
	`{"name":"m","uses":[{"node":"a","paused":true}]}`:                                  1,
	`{"name":"m","uses":[{"node":"a"},{"node":"a-b"}],"from":{"template":"t"}}`:         2,
	`{"name":"m","description":",\"uses\":[1]","log":{"from":1},"uses":[{"node":"a"}]}`: 1,

	`{"name":"m","uses":[]}`:                          0,
	`{"name":"m","uses":null}`:                        0,
	`{"name":"m","uses":[{"node":"b"},{"node":"a"}]}`: 0,
	`{"name":"m","uses":[{"node":"a"},{"node":"a"}]}`: 0,
	`{"name":"m","uses":[{"node":"a"}],"on":"a"}`:     0,
	`{"uses":[{"node":"a"}]}`:                         0,
}

func TestSplit(t *testing.T) {
	for doc, want := range monitors {
		if uses := Split(record.Doc{Name: "m", Value: []byte(doc)}).Uses; len(uses) != want {
			t.Errorf("%s has %d documents of uses, want %d", doc, len(uses), want)
		}
	}
}

func FuzzJoinRestoresWhatWasSplit(f *testing.F) {
	for doc := range monitors {
		f.Add(doc)
	}
	f.Fuzz(func(t *testing.T, doc string) {
		if got := Split(record.Doc{Name: "m", Value: []byte(doc)}).Join(); string(got) != doc {
			t.Errorf("%s became %s", doc, got)
		}
	})
}

func TestWith(t *testing.T) {
	m := Monitor{Shared: json.RawMessage(`{"name":"m","from":{}}`)}
	for _, step := range []struct{ node, use, want string }{
		{"b", `{"node":"b"}`, `,"uses":[{"node":"b"}]`},
		{"a", `{"node":"a"}`, `,"uses":[{"node":"a"},{"node":"b"}]`},
		{"b", `{"node":"b","paused":true}`, `,"uses":[{"node":"a"},{"node":"b","paused":true}]`},
		{"c", ``, `,"uses":[{"node":"a"},{"node":"b","paused":true}]`},
		{"b", ``, `,"uses":[{"node":"a"}]`},
		{"a", ``, ``},
	} {
		m = m.With(record.Doc{Name: Name("m", step.node), Value: []byte(step.use)})
		if want := `{"name":"m"` + step.want + `,"from":{}}`; string(m.Join()) != want {
			t.Fatalf("got %s, want %s", m.Join(), want)
		}
	}
}
