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
	// Only half-width katakana makes Shift_JIS look like EUC-JP, and then nothing tells which is meant.
	guessed := charset.Guessed(file)
	isAmbiguous := guessed == charset.ShiftJIS && !strings.Contains(charset.Document(file, charset.EUCJP), "\uFFFD")
	if isAmbiguous {
		return "", futago.Errorf(futago.CodeInvalid, "the text could be Shift_JIS or EUC-JP").WithAction("save the file as UTF-8")
	}
	return checked(file, charset.Document(file, guessed))
}

// IsGuessed reports whether [Decode] detects the encoding of a file, which its secrets must not depend on.
func IsGuessed(file []byte) bool { return charset.Guessed(file) != "" }

// CheckSecret refuses a value from such a file if its masked form hides a character that is not ASCII.
func CheckSecret(value, masked string) error {
	beyondASCII := func(s string) int { return len(s) - utf8.RuneCountInString(s) }
	if beyondASCII(value) > beyondASCII(masked) {
		return futago.Errorf(futago.CodeInvalid, "the encoding of a secret is not guessed").WithAction("save the file as UTF-8")
	}
	return nil
}

// Secret is [Decode] for a file with a password or a key, whose encoding must not be guessed.
func Secret(file []byte) (string, error) { return checked(file, TrimBOM(file)) }

// SecretLine returns the first line of a [Secret].
func SecretLine(file []byte) (string, error) {
	text, err := Secret(file)
	line, _, _ := strings.Cut(text, "\n")
	return line, err
}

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
