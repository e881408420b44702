package yamljson

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestWritePortable(t *testing.T) {
	var got strings.Builder
	err := WritePortable(&got, []json.RawMessage{[]byte(`{"on":["No","12:30","=","node",-1.5,7,true,null]}`)})
	const want = `"on":
- "No"
- "12:30"
- "="
- node
- -1.5
- 7
- true
- null
`
	if err != nil || got.String() != want {
		t.Errorf("got %s, %v; want %s", &got, err, want)
	}
}
