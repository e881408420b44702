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

func TestSecretIsNeverGuessed(t *testing.T) {
	for file, want := range map[string]string{
		"pä上\r\n":               "pä上\n",
		"\xff\xfep\x00\x0a\x4e": "p上",
		"\x83p\x83X":            "",
		"p\xe4ss":               "",
	} {
		if got, err := textfile.Secret([]byte(file)); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q and %v, want %q", file, got, err, want)
		}
	}
}
