package yamljson

import (
	"bytes"
	"unicode/utf8"

	"github.com/futago/futago/internal/futago"
)

// maxValues bounds a file before it is parsed, because the YAML library cannot be stopped.
const maxValues = 2_500_000

// The memory that reading a file takes. BenchmarkRead measures the costliest ones.
const (
	perByte  = 5
	perValue = 224
	// perAliased is that of an object which an alias stands for.
	perAliased = 320
)

// Size is an upper bound of what a file has. Punctuation counts also within quotes.
type Size struct {
	bytes, values int
	mayHaveAlias  bool
}

// Measure returns the size of a file in YAML or JSON, without parsing it.
func Measure(file []byte) Size {
	s := Size{bytes: len(file), mayHaveAlias: bytes.IndexByte(file, '&') >= 0 && bytes.IndexByte(file, '*') >= 0}
	// lacksColon says that the last item was counted as a key with an empty value.
	lacksColon := false
	for i, c := range file {
		switch c {
		case ',', '{':
			s.values += 2
			lacksColon = true
		case ':':
			s.values++
			if !lacksColon {
				s.values++
			}
			lacksColon = false
		case '?':
			s.values += 2
		case '[':
			s.values++
			lacksColon = false
		case '}', ']':
			lacksColon = false
		case '!', '&':
			s.values++
		case '-':
			mayPrecedeBlank := i+1 == len(file) || file[i+1] <= ' ' || file[i+1] >= utf8.RuneSelf
			if mayPrecedeBlank {
				s.values++
			}
		case '#':
			if i == 0 || file[i-1] != '#' {
				s.values += 3 // the library keeps each comment
			}
		}
	}
	return s
}

// Memory estimates what reading the file takes.
func (s Size) Memory() int64 {
	memory := int64(s.bytes)*perByte + int64(s.values)*perValue
	if s.mayHaveAlias {
		memory += min(int64(s.values)*int64(s.values), maxAliased) * perAliased
	}
	return memory
}

// Check refuses a file that has too many values to be parsed.
func (s Size) Check() error {
	if s.values > maxValues {
		return futago.Errorf(futago.CodeInvalid, "the file has more than %d keys, values and comments", maxValues).WithAction("split it")
	}
	return nil
}
