package runcmd

import (
	"bytes"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
)

// Whatever the pieces in which output comes, and however often, it is written once, in whole
// characters and, with a prefix, in whole lines.
func TestPen(t *testing.T) {
	pieces := rapid.SampledFrom([]string{"a", "\t", "\n", "\r\n", "é", "界", "\U0001F600", "\x1b[2J", "\xff", "\xe7\x95", "\u202e", "\x9b", "\x00"})
	rapid.Check(t, func(t *rapid.T) {
		all := []byte(strings.Join(rapid.SliceOfN(pieces, 0, 40).Draw(t, "text"), ""))
		prefix := rapid.SampledFrom([]string{"", "web1: "}).Draw(t, "prefix")
		var out bytes.Buffer
		p := (&paper{out: &out, err: &out}).pen(prefix)
		for at := 0; at < len(all); {
			from := rapid.IntRange(0, at).Draw(t, "from")
			at = rapid.IntRange(at, len(all)).Draw(t, "to")
			p.write(futago.OutputPart{Stream: futago.Stdout, Offset: uint64(from), Data: all[from:at]})
			if prefix != "" && out.Len() > 0 && !bytes.HasSuffix(out.Bytes(), []byte("\n")) {
				t.Fatalf("a torn line: %q", out.String())
			}
		}
		p.end()
		want := legible(strings.TrimSuffix(string(all), "\r"))
		if want != "" && !strings.HasSuffix(want, "\n") {
			want += "\n"
		}
		lines := ""
		for line := range strings.Lines(want) {
			lines += prefix + line
		}
		if d := cmp.Diff(lines, out.String()); d != "" {
			t.Fatal(d)
		}
		if !utf8.Valid(out.Bytes()) || strings.ContainsAny(out.String(), "\x00\x1b\r\u202e") {
			t.Fatalf("it steers the terminal: %q", out.String())
		}
	})
}

func TestPen_Gaps(t *testing.T) {
	var out bytes.Buffer
	p := (&paper{out: &out, err: &out}).pen("n: ")
	for _, part := range []futago.OutputPart{
		{Stream: futago.Stdout, Offset: 5, Data: []byte("on")},
		{Stream: futago.Stderr, Offset: 0, Data: []byte("x\n")},
		{Stream: futago.Stdout, Offset: 2000, Data: []byte("e\n")},
		{Stream: futago.Stdout, Offset: 3000, Data: nil},
	} {
		p.write(part)
	}
	p.end()
	want := `
n: [5B of earlier output were not kept]
n: x
n: on
n: [1.9KiB are omitted: the output was too fast]
n: e
n: [998B are omitted: the output was too fast]
`
	if d := cmp.Diff(want, "\n"+out.String()); d != "" {
		t.Error(d)
	}
}

// TestPen_NoEnd has a line that never ends.
func TestPen_NoEnd(t *testing.T) {
	var out bytes.Buffer
	p := (&paper{out: &out, err: &out}).pen("n: ")
	for at := 0; at < 1<<20; at += 1000 {
		p.write(futago.OutputPart{Stream: futago.Stdout, Offset: uint64(at), Data: bytes.Repeat([]byte("é"), 500)})
		if kept := len(p.rest[futago.Stdout]); kept > maxLine {
			t.Fatalf("%d bytes are kept", kept)
		}
	}
	p.end()
	for line := range strings.Lines(out.String()) {
		if !strings.HasPrefix(line, "n: é") || len(line) > maxLine+1100 || !utf8.ValidString(line) {
			t.Fatalf("a line of %d bytes: %.20q", len(line), line)
		}
	}
}
