package alert

import (
	"strings"
	"unicode/utf8"
)

// clip returns valid UTF-8 that takes at most about limit bytes in JSON.
func clip(s string, limit int) string {
	s = strings.ToValidUTF8(s, "\uFFFD")
	for i, r := range s {
		limit -= jsonSize(r)
		if limit < 0 {
			return s[:i] + "…"
		}
	}
	return s
}

// clipStart is clip for text whose end matters most.
func clipStart(s string, limit int) string {
	s = strings.ToValidUTF8(s, "\uFFFD")
	for end := len(s); end > 0; {
		r, size := utf8.DecodeLastRuneInString(s[:end])
		limit -= jsonSize(r)
		if limit < 0 {
			return "…" + s[end:]
		}
		end -= size
	}
	return s
}

func jsonSize(r rune) int {
	switch {
	case strings.ContainsRune("\"\\\n\t", r):
		return 2
	case r < ' ' || strings.ContainsRune("<>&\u2028\u2029", r):
		return 6
	}
	return utf8.RuneLen(r)
}
