package fact

import (
	"encoding/json"
	"strings"
	"unicode/utf8"

	"github.com/futago/futago/internal/futago"
)

// Limits, in bytes.
const (
	// MaxArg limits each argument.
	MaxArg = 1024
	// MaxStored limits the JSON of a fact that is kept for each of many objects; see [Bounded].
	MaxStored = 2048

	// minArg is the length below which an argument is a name, which must stay whole.
	minArg = 128
)

// Bounded returns a fact that takes at most [MaxStored] bytes. It cuts the longest arguments,
// and returns nil if that is not enough. The reader then has only the sentence beside it.
func Bounded(f *futago.Fact) *futago.Fact {
	for limit := MaxArg; Size(f) > MaxStored; limit /= 2 {
		if limit < minArg {
			return nil
		}
		f = EditArgs(f, func(value string) string { return clip(value, limit) })
	}
	return f
}

// Size returns the length of a fact's JSON, and 0 for nil.
func Size(f *futago.Fact) int {
	if f == nil {
		return 0
	}
	encoded, _ := json.Marshal(f) // of strings, without cycles
	return len(encoded)
}

// clip returns valid UTF-8 of at most limit bytes.
func clip(text string, limit int) string {
	const ellipsis = "…"
	text = strings.ToValidUTF8(text, "\uFFFD")
	if len(text) <= limit {
		return text
	}
	end := limit - len(ellipsis)
	for !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end] + ellipsis
}
