package keyring

import (
	"bytes"
	"testing"
)

func FuzzDecode(f *testing.F) {
	f.Add(encode([]key{{Bytes: make([]byte, keyBytes)}}))
	f.Fuzz(func(t *testing.T, data []byte) {
		keys, err := decode(data)
		if err != nil {
			return
		}
		if again, err := decode(encode(keys)); err != nil || !bytes.Equal(encode(again), encode(keys)) {
			t.Errorf("the keys changed: %v", err)
		}
	})
}
