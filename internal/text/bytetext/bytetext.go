// Package bytetext carries arbitrary bytes in JSON strings, which must be UTF-8.
//
// A byte that is not part of a UTF-8 character becomes the private-use character
// U+10FE00 plus its value. Ordinary text is its own encoding, so stored strings keep
// their meaning and encoded strings can be concatenated. The agent decodes.
package bytetext

import (
	"strings"
	"unicode/utf8"
)

const base = 0x10FE00

func isEscape(r rune) bool { return r&^0xFF == base }

// Escaped reports whether text contains an escaped byte.
func Escaped(text string) bool { return strings.ContainsFunc(text, isEscape) }

// Encode returns valid UTF-8 from which Decode restores raw.
func Encode(raw string) string {
	if utf8.ValidString(raw) && !Escaped(raw) {
		return raw
	}
	var b strings.Builder
	for raw != "" {
		r, n := utf8.DecodeRuneInString(raw)
		if r == utf8.RuneError && n == 1 || isEscape(r) {
			r, n = base+rune(raw[0]), 1
		}
		b.WriteRune(r)
		raw = raw[n:]
	}
	return b.String()
}

// Script is Encode for a script file. It also escapes the zero bytes of UTF-16.
func Script(raw string) string {
	if IsUTF16(raw) {
		return strings.ReplaceAll(Encode(raw), "\x00", string(rune(base)))
	}
	return Encode(raw)
}

// IsUTF16 reports whether raw starts with a UTF-16 byte order mark.
func IsUTF16(raw string) bool {
	return strings.HasPrefix(raw, "\xff\xfe") || strings.HasPrefix(raw, "\xfe\xff")
}

// Decode restores the bytes of a name or value. It never produces ASCII from an escape,
// so text that was checked or quoted in encoded form stays safe.
func Decode(text string) string {
	if !Escaped(text) {
		return text
	}
	raw := make([]byte, 0, len(text))
	for _, r := range text {
		if isEscape(r) && r-base >= utf8.RuneSelf {
			raw = append(raw, byte(r&0xFF))
		} else {
			raw = utf8.AppendRune(raw, r)
		}
	}
	return string(raw)
}

// DecodeScript is the inverse of Script.
func DecodeScript(text string) string {
	return Decode(strings.ReplaceAll(text, string(rune(base)), "\x00"))
}
