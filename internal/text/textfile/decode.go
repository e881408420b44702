// Package textfile reads text as people and their programs save it. The YAML, JSON, TOML
// and CSV readers all start here.
package textfile

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/charset"
)

// Decode returns a file as UTF-8 without a byte order mark and with \n as its line end. It reads UTF-8,
// UTF-16 with a byte order mark, Shift_JIS, EUC-JP and Windows-1252, and refuses what it cannot decode.
func Decode(file []byte) (string, error) {
	if bytes.HasPrefix(file, []byte("PK\x03\x04")) || bytes.HasPrefix(file, []byte("\xd0\xcf\x11\xe0")) {
		return "", futago.Errorf(futago.CodeInvalid, "the file is a workbook or an archive, not text").WithAction("save it as CSV UTF-8")
	}
	return checked(file, charset.Document(file, ""))
}

// Secret is [Decode] for a file with a password or a key, whose encoding must not be guessed.
func Secret(file []byte) (string, error) { return checked(file, TrimBOM(file)) }

// checked refuses a text that decoding has damaged, and unifies its line ends.
func checked(file []byte, text string) (string, error) {
	damage := "\x00"
	if !utf8.Valid(file) {
		damage += "\uFFFD" // it also matches invalid UTF-8
	}
	if i := strings.IndexAny(text, damage); i >= 0 {
		return "", futago.Errorf(futago.CodeInvalid, "line %d: the text is in an unknown or mixed encoding", 1+strings.Count(text[:i], "\n")).
			WithAction("save the file as UTF-8")
	}
	text = strings.TrimSuffix(strings.TrimLeft(text, "\ufeff"), "\x1a") // DOS ends files with Ctrl-Z
	if !strings.Contains(text, "\n") {
		return strings.ReplaceAll(text, "\r", "\n"), nil
	}
	return strings.NewReplacer("\r\r\n", "\n", "\r\n", "\n").Replace(text), nil
}
