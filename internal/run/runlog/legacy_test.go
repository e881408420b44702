package runlog

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"testing"

	"github.com/futago/futago"
)

func TestUnsealedSecretAcrossFrames(t *testing.T) {
	u := UnsealedOf(&futago.RunOrder{Env: map[string]string{"DB_PASSWORD": "hunter2", "LANG": "en_US", "API_TOKEN": "{{" + futago.SealedPrefix + "abcd}}"}})
	if len(u) != 1 {
		t.Fatalf("got %q", u)
	}
	frames := appendData(nil, 0, []byte("a hun"))
	frames = appendData(frames, 1, []byte("en_US"))
	frames = appendData(frames, 0, []byte("ter2 b"))
	frames = appendData(appendOffset(frames, 0, 100), 0, []byte("hunter2"))
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, _ = z.Write(frames)
	_ = z.Close()
	masked, err := u.MaskLog(io.NopCloser(&packed))
	if err != nil {
		t.Fatal(err)
	}
	got := ""
	err = Read(masked, func(p futago.OutputPart) error {
		got += fmt.Sprintf("%s %d %s|", p.Stream, p.Offset, p.Data)
		return nil
	})
	if err != nil || got != "stdout 0 a ***|stderr 0 en_US|stdout 5 **** b|stdout 100 *******|" {
		t.Errorf("got %q, %v", got, err)
	}
}
