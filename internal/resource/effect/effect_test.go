package effect

import (
	"fmt"
	"strings"
	"testing"
)

func TestDiff(t *testing.T) {
	// Each digest is shown as the mask.
	version := func(doc string) Version {
		return Version{[]byte(doc), []byte(strings.NewReplacer("digest1", "********", "digest2", "********").Replace(doc))}
	}
	for _, c := range [][3]string{ // before, after, fields
		{`{"a":1,"s":"digest1"}`, `{"a":1,"s":"digest1"}`, ``},
		{``, `{"a":1,"b":{"c":"<"},"ping":{}}`, `a:>1 b.c:>"<" ping:>{} `},
		{`{"a":1}`, ``, `a:1> `},
		{`{"s":"digest1"}`, `{"s":"digest2"}`, `s:"********">"********" `},
		{`{"s":"clear"}`, `{"s":"digest1"}`, `s:"********">"********" `},
		{`{"l":["a"]}`, `{"l":["b"]}`, `l:["a"]>["b"] `},
		{`{"l":[{"a":1},{"a":2}]}`, `{"l":[{"a":1},{"a":3}]}`, `l[1].a:2>3 `},
		{`{"l":[{"s":"digest1"}]}`, `{"l":[]}`, `l:[{"s":"********"}]>[] `},
		{`{"a":{"b":1}}`, `{"a":"text"}`, `a:{"b":1}>"text" `},
	} {
		var got strings.Builder
		for _, f := range Diff(version(c[0]), version(c[1])) {
			fmt.Fprintf(&got, "%s:%s>%s ", f.Path, string(f.Old), string(f.New))
		}
		if got.String() != c[2] {
			t.Errorf("%s to %s: got %s, want %s", c[0], c[1], &got, c[2])
		}
	}
}

func TestJudge(t *testing.T) {
	node, scope := Object{"nodes", "n"}, Object{"scopes", "S"}
	for _, c := range []struct {
		subject Object
		changes []Change
		want    Effect
	}{
		{node, nil, Unchanged},
		{node, []Change{{Object: scope, Effect: Changed}, {Object: node, Effect: Created}}, Created},
		{node, []Change{{Object: scope, Effect: Removed}}, Changed},
		{Object{}, []Change{{Object: scope, Effect: Removed}, {Object: node, Effect: Removed}}, Removed},
		{Object{}, []Change{{Object: scope, Effect: Created}, {Object: node, Effect: Removed}}, Changed},
	} {
		got := (&Recorder{Subject: c.subject}).Judge(c.changes)
		if got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
