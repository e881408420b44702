package mergepatch

import (
	"encoding/json"
	"testing"
)

func TestApply(t *testing.T) {
	for _, c := range [][3]string{ // target, patch, result
		{`{"a":"b","c":1}`, `{"a":"x","d":2}`, `{"a":"x","c":1,"d":2}`},
		{`{"a":"b"}`, `{"a":null,"absent":null}`, `{}`},
		{`{"a":{"b":1,"c":2}}`, `{"a":{"b":null,"d":3}}`, `{"a":{"c":2,"d":3}}`},
		{`{"a":[{"b":1},2]}`, `{"a":[{"b":null}]}`, `{"a":[{"b":null}]}`},
		{`{"a":[1]}`, `{"a":{"b":{"c":null}}}`, `{"a":{"b":{}}}`},
		{`{"a":{"b":1}}`, `{"a":"text"}`, `{"a":"text"}`},
		{`{"big":18446744073709551615,"n":null}`, `{}`, `{"big":18446744073709551615,"n":null}`},

		{`{"nodes":["a","b"]}`, `{"add_nodes":["c","d"],"drop_nodes":["a","d","e"]}`, `{"nodes":["b","c"]}`},
		{`{"nodes":["a"]}`, `{"nodes":["b"],"add_nodes":["c"]}`, `{"nodes":["b","c"]}`},
		{`{}`, `{"nodes":"wrong","add_nodes":["c"]}`, `{"nodes":"wrong"}`},
		{`{}`, `{"nodes":[{}],"drop_nodes":["c"]}`, `{"nodes":[{}]}`},
	} {
		target, errTarget := Decode([]byte(c[0]))
		patch, errPatch := Decode([]byte(c[1]))
		merged := Apply(target, patch)
		ChangeMembers(merged)
		got, _ := json.Marshal(merged)
		if errTarget != nil || errPatch != nil || string(got) != c[2] {
			t.Errorf("%s with %s gives %s, want %s (%v, %v)", c[0], c[1], got, c[2], errTarget, errPatch)
		}
	}
}

func TestDecodeWantsAnObject(t *testing.T) {
	for _, doc := range []string{"", "null", "[]", `"a"`, "{"} {
		_, err := Decode([]byte(doc))
		if err == nil {
			t.Errorf("%q is accepted", doc)
		}
	}
}
