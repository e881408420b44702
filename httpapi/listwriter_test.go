package httpapi

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/danielgtaylor/huma/v2"
)

// partsWriter remembers its largest write.
type partsWriter struct {
	text    bytes.Buffer
	largest int
}

func (w *partsWriter) Write(p []byte) (int, error) {
	w.largest = max(w.largest, len(p))
	return w.text.Write(p)
}

func TestListIsWrittenInParts(t *testing.T) {
	long := slices.Repeat([]map[string]string{{"text": strings.Repeat("<", 1000)}}, 1000)
	for _, reply := range []any{long, []string(nil), []int{}, []int{1, 2}, []byte("ab"), json.RawMessage(`[1,2]`), nil} {
		var got partsWriter
		var want bytes.Buffer
		err1, err2 := listsInParts.Marshal(&got, reply), huma.DefaultJSONFormat.Marshal(&want, reply)
		if err1 != nil || err2 != nil || got.text.String() != want.String() || got.largest > 2*streamChunk {
			t.Errorf("%T: got %.100s in writes of up to %d bytes: %v, %v", reply, &got.text, got.largest, err1, err2)
		}
	}
}
