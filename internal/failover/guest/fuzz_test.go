package guest

import (
	"encoding/json"
	"testing"
)

func FuzzReport(f *testing.F) {
	f.Add(`{"guests":[{"name":"a\",b"}]}`)
	f.Add("f0VMRg==")
	f.Fuzz(func(t *testing.T, text string) {
		var r Report
		if err := r.UnmarshalJSON([]byte(text)); err == nil && !json.Valid([]byte(text)) {
			t.Error("invalid JSON was accepted")
		}
		if b, err := decodeObject("object", text); err == nil && (len(b) < 4 || len(b) > MaxObject) {
			t.Errorf("an object of %d bytes was accepted", len(b))
		}
	})
}
