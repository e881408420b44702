package trapblock

import (
	"bytes"
	"errors"
	"slices"
	"testing"
)

func TestFrame_RoundTrip(t *testing.T) {
	var f Frame
	for _, parts := range [][][]byte{
		{[]byte("one"), nil, bytes.Repeat([]byte{0xff}, MaxBytes)},
		slices.Repeat([][]byte{[]byte("the same")}, MaxCopies),
		{},
	} {
		if err := f.Read(AppendFrame([]byte("kept"), parts)[4:]); err != nil || !slices.EqualFunc(f.Parts, parts, bytes.Equal) {
			t.Errorf("%d parts are read as %d: %v", len(parts), len(f.Parts), err)
		}
	}
}

func TestFrame_RejectsWhatIsInvalid(t *testing.T) {
	compressed := func(b ...byte) []byte { return compressor().EncodeAll(b, nil) }
	valid := AppendFrame(nil, [][]byte{[]byte("one"), []byte("two")})
	for name, frame := range map[string][]byte{
		"empty":            nil,
		"not zstd":         []byte("plain text"),
		"cut":              valid[:len(valid)-1],
		"too many parts":   AppendFrame(nil, make([][]byte, MaxCopies+1)),
		"a missing length": compressed(2, 0),
		"a short part":     compressed(1, 3, 'a', 'b'),
		"extra bytes":      compressed(1, 1, 'a', 'b'),
	} {
		if err := new(Frame).Read(frame); !errors.Is(err, ErrFrame) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// FuzzFrame reads its input both as a frame and as the contents of one.
func FuzzFrame(f *testing.F) {
	f.Add([]byte{2, 1, 2, 'a', 'b', 'c'})
	f.Add(AppendFrame(nil, [][]byte{[]byte("one"), nil}))
	f.Fuzz(func(t *testing.T, b []byte) {
		for _, frame := range [][]byte{b, compressor().EncodeAll(b, nil)} {
			var first, again Frame
			if err := first.Read(frame); err != nil {
				if !errors.Is(err, ErrFrame) {
					t.Fatal(err)
				}
			} else if err := again.Read(AppendFrame(nil, first.Parts)); err != nil || !slices.EqualFunc(first.Parts, again.Parts, bytes.Equal) {
				t.Fatalf("%q is read again as %q: %v", first.Parts, again.Parts, err)
			}
		}
	})
}
