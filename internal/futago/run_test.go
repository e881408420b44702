package futago_test

import (
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestOutputPlace(t *testing.T) {
	part := func(stream string, offset uint64, data string) futago.OutputPart {
		return futago.OutputPart{Stream: stream, Offset: offset, Data: []byte(data)}
	}
	var o futago.OutputPlace
	for _, c := range []struct {
		part  futago.OutputPart
		fresh string
		gap   uint64
		now   futago.OutputPlace
	}{
		{part(futago.Stdout, 0, "one "), "one ", 0, futago.OutputPlace{Stdout: 4}},
		{part(futago.Stdout, 2, "e two "), "two ", 0, futago.OutputPlace{Stdout: 8}},
		{part(futago.Stdout, 1, "ne"), "", 0, futago.OutputPlace{Stdout: 8}},
		{part(futago.Stderr, 3, "x"), "x", 3, futago.OutputPlace{Stdout: 8, Stderr: 4}},
		{part(futago.Stdout, 10, ""), "", 2, futago.OutputPlace{Stdout: 10, Stderr: 4}},
	} {
		p := c.part
		if gap := o.Pass(&p); string(p.Data) != c.fresh || gap != c.gap || o != c.now || p.Offset+uint64(len(p.Data)) != *o.Of(p.Stream) {
			t.Errorf("%+v leaves %q at %d after a gap of %d, and %+v", c.part, p.Data, p.Offset, gap, o)
		}
	}
}

func TestRunResult_Kept(t *testing.T) {
	r := futago.RunResult{Run: "r", Stdout: futago.Output{Size: 10, Tail: []byte("end")}, Stderr: futago.Output{Tail: []byte("odd")}}
	if k := r.Kept(); k[0].Offset != 7 || k[1].Offset != 0 || k[1].Stream != futago.Stderr || !k[0].Last {
		t.Errorf("%+v", k)
	}
}
