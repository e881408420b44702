package textfile

import (
	"bytes"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// SkipBOM reads r without its byte order mark, and converts UTF-16 with one to UTF-8.
// Other input stays as it is. Use it for passwords and keys, whose encoding must not be guessed.
func SkipBOM(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// TrimBOM is [SkipBOM] for a whole file.
func TrimBOM(file []byte) string {
	text, _ := io.ReadAll(SkipBOM(bytes.NewReader(file))) // damaged UTF-16 becomes U+FFFD
	return string(text)
}
