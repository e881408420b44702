package textfile_test

import (
	"testing"

	"github.com/futago/futago/internal/text/textfile"
)

func TestTrimBOM(t *testing.T) {
	for file, want := range map[string]string{
		"":                            "",
		"p":                           "p",
		"pw\r\n":                      "pw\r\n",
		"\ufeffpw\n":                  "pw\n",
		"\ufeff":                      "",
		"\xff\xfep\x00\x0a\x4e\n\x00": "p上\n",
		"\xfe\xff\x00p\x00w":          "pw",
		"\x83p\x83X\x00":              "\x83p\x83X\x00",
	} {
		if got := textfile.TrimBOM([]byte(file)); got != want {
			t.Errorf("%q: got %q, want %q", file, got, want)
		}
	}
}
