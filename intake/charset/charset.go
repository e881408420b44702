// Package charset converts message bytes of an unknown character set to UTF-8. It detects
// UTF-8, Shift_JIS (code page 932), EUC-JP, ISO-2022-JP and ISO-8859-1 (as Windows-1252).
package charset

import "github.com/futago/futago/internal/text/charset"

// The names of character sets, as settings and traps have them.
const (
	ASCII     = charset.ASCII
	UTF8      = charset.UTF8
	ShiftJIS  = charset.ShiftJIS
	EUCJP     = charset.EUCJP
	Latin1    = charset.Latin1
	ISO2022JP = charset.ISO2022JP
)

// Decode returns b as valid UTF-8 and the character set that it was read as.
// The setting of the source, if it is one of the names above, decides only
// where b is neither ASCII nor valid UTF-8. What cannot be decoded becomes U+FFFD.
func Decode(b []byte, setting string) (text, name string) { return charset.Decode(b, setting) }

// Detect returns the character set that [Decode] reads b as.
func Detect(b []byte, setting string) string { return charset.Detect(b, setting) }

// DecodeAs reads b as the named character set; an unknown name is read as
// UTF-8. A part of a message is decoded with the name found for the whole.
func DecodeAs(b []byte, name string) string { return charset.DecodeAs(b, name) }
