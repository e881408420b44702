// Package textfile reads text as people and their programs save it. The YAML, JSON, TOML
// and CSV readers all start here.
package textfile

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/charset"
)

// Decode returns a file as UTF-8 without a byte order mark and with \n as its line end. It
// reads UTF-8, UTF-16, Shift_JIS, EUC-JP and Windows-1252, and refuses what it cannot decode.
func Decode(b []byte) (string, error) {
	if bytes.HasPrefix(b, []byte("PK\x03\x04")) || bytes.HasPrefix(b, []byte("\xd0\xcf\x11\xe0")) {
		return "", futago.Errorf(futago.CodeInvalid, "the file is a workbook or an archive, not text").WithAction("save it as CSV UTF-8")
	}
	text, damage := string(b), "\x00\uFFFD"
	utf16 := func(order unicode.Endianness) {
		text, _ = unicode.UTF16(order, unicode.UseBOM).NewDecoder().String(text) // damage becomes U+FFFD
	}
	switch {
	case strings.HasPrefix(text, "\xff\xfe") || len(b) > 1 && b[1] == 0:
		utf16(unicode.LittleEndian)
	case strings.HasPrefix(text, "\xfe\xff") || len(b) > 1 && b[0] == 0:
		utf16(unicode.BigEndian)
	case utf8.Valid(b):
		damage = "\x00"
	case !strings.HasPrefix(text, "\ufeff"):
		text, _ = charset.Decode(b, "")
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
