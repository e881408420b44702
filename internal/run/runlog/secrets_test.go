package runlog

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/futago/futago/internal/futago"
)

// maskedLog returns the parts of a log after masking, each with its stream and offset.
func maskedLog(t *testing.T, s Secrets, frames []byte) (text string) {
	t.Helper()
	var packed, masked bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, _ = z.Write(frames)
	_ = z.Close()
	if err := s.Log(&masked, &packed); err != nil {
		t.Fatal(err)
	}
	err := Read(&masked, func(p futago.OutputPart) error {
		text += fmt.Sprintf("%s %d %s|", p.Stream, p.Offset, p.Data)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestUnsealedSecretAcrossFrames(t *testing.T) {
	u := UnsealedOf(&futago.RunOrder{Env: map[string]string{"DB_PASSWORD": "hunter2", "LANG": "en_US", "API_TOKEN": "{{" + futago.SealedPrefix + "abcd}}"}})
	if len(u) != 1 {
		t.Fatalf("got %q", u)
	}
	frames := appendData(nil, 0, []byte("a hun"))
	frames = appendData(frames, 1, []byte("en_US"))
	frames = appendData(frames, 0, []byte("ter2 b"))
	frames = appendData(appendOffset(frames, 0, 100), 0, []byte("hunter2"))
	if got := maskedLog(t, NewSecrets(u), frames); got != "stdout 0 a |stderr 0 en_US|stdout 2 ******* b|stdout 100 *******|" {
		t.Errorf("got %q", got)
	}
}

func TestSecretAtACut(t *testing.T) {
	s := NewSecrets([]string{"correct-horse"})
	frames := appendData(nil, 0, []byte("a correct-h"))
	frames = appendData(appendOffset(frames, 0, 100), 0, []byte("ct-horse b co"))
	if got := maskedLog(t, s, frames); got != "stdout 0 a |stdout 2 *********|stdout 100 ******** b |stdout 111 co|" {
		t.Errorf("got %q", got)
	}
	tail := futago.Output{Size: 100, Tail: []byte("ct-horse b")}
	got := s.Result(&futago.RunResult{Stderr: tail, Detail: "no correct-horse"})
	if string(got.Stderr.Tail) != "******** b" || got.Detail != "no "+futago.Masked {
		t.Errorf("got %+v", got)
	}
}

// An agent may split its output anywhere, and send some of it again.
func TestFilterOfRandomParts(t *testing.T) {
	const text, want = `corr "pa$s word" pa%24s+word pa`, `corr "*********" *********** pa`
	s := NewSecrets([]string{"pa$s word"})
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		var filter Filter
		var parts []futago.OutputPart
		for end := 0; end < len(text); {
			from := max(0, end-random.IntN(3))
			end = min(len(text), end+random.IntN(6))
			parts = append(parts, filter.Pass(s, futago.OutputPart{Stream: futago.Stdout, Offset: uint64(from), Data: []byte(text[from:end])})...)
		}
		got := ""
		for _, p := range append(parts, filter.End()...) {
			if p.Offset != uint64(len(got)) {
				t.Fatalf("seed %d: a part at %d follows %q", seed, p.Offset, got)
			}
			got += string(p.Data)
		}
		if got != want {
			t.Fatalf("seed %d: got %q", seed, got)
		}
	}
}
