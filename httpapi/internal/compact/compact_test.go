package compact

import (
	"bytes"
	"encoding/json"
	"testing"
)

func FuzzCompactWriter(f *testing.F) {
	f.Add([]byte("{ \"a b\" :\t[1, \"\\\" \\\\\" ]\r\n}"))
	f.Fuzz(func(t *testing.T, doc []byte) {
		var got, want bytes.Buffer
		w := Writer{To: &got}
		for i := range doc {
			_, _ = w.Write(doc[i : i+1])
		}
		if json.Compact(&want, doc) == nil && got.String() != want.String() {
			t.Errorf("got %s, want %s", &got, &want)
		}
	})
}
