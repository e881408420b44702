package bytetext_test

import (
	"testing"
	"unicode/utf8"

	"github.com/futago/futago/internal/text/bytetext"
)

func FuzzRoundTrip(f *testing.F) {
	for _, s := range []string{"", "売上\ufffd", "\x94\x84\x8f\xe3.csv", "\U0010FE94\U0010FE00", "\xff\xfea\x00"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, raw string) {
		if text := bytetext.Encode(raw); !utf8.ValidString(text) || bytetext.Decode(text) != raw {
			t.Errorf("%q is encoded as %q", raw, text)
		}
		if got := bytetext.DecodeScript(bytetext.Script(raw)); got != raw {
			t.Errorf("script %q becomes %q", raw, got)
		}
	})
}
