// Package shorten cuts text to a number of bytes, and never within a character.
package shorten

import "strings"

// To returns the beginning of a text as valid UTF-8, in at most limit bytes.
func To(text string, limit int) string {
	return strings.ToValidUTF8(text[:min(len(text), limit)], "")
}

// Marked is [To], and adds an ellipsis after the limit. It returns a text that fits as it is.
func Marked(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return To(text, limit) + "…"
}
