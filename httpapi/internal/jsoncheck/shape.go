// Package jsoncheck examines a request's JSON before it is decoded, in constant memory.
package jsoncheck

import (
	"bytes"

	"github.com/futago/futago/internal/futago"
)

// Limits of one body. The largest import of nodes is within them.
const (
	maxValues  = 1_200_000
	maxObjects = 250_000
	maxDepth   = 100
	maxName    = 4096 // bytes in the name of a member
)

// The memory of decoded JSON: a request is decoded once for its validation, and once into its type.
const (
	perByte   = 6
	perValue  = 64
	perObject = 1024
)

// Shape is the size of a JSON text.
type Shape struct {
	bytes, values, objects, depth, longestName int
}

// Measure returns the shape of a text. One that is not an object or array has only its length.
func Measure(text []byte) Shape {
	s := Shape{bytes: len(text)}
	text = bytes.TrimSpace(text)
	if len(text) == 0 || (text[0] != '{' && text[0] != '[') {
		return s
	}
	depth, lastString := 0, 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '"':
			lastString = stringLength(text[i+1:])
			i += lastString + 1
		case ':':
			s.longestName = max(s.longestName, lastString)
		case ',':
			s.values++
		case '{':
			s.objects++
			fallthrough
		case '[':
			s.values++
			depth++
			s.depth = max(s.depth, depth)
		case '}', ']':
			depth--
		}
	}
	return s
}

// stringLength returns the number of bytes before the closing quote.
func stringLength(text []byte) (n int) {
	for n < len(text) && text[n] != '"' {
		if text[n] == '\\' {
			n++
		}
		n++
	}
	return n
}

// Memory estimates what decoding the text takes.
func (s Shape) Memory() int64 {
	return int64(s.bytes)*perByte + int64(s.values)*perValue + int64(s.objects)*perObject
}

// CheckPaths refuses a text in which the path of a mistake could be very long.
func (s Shape) CheckPaths() error {
	if s.depth > maxDepth || s.longestName > maxName {
		return futago.Errorf(futago.CodeInvalid, "the body has more than %d levels, or a name of more than %d bytes", maxDepth, maxName)
	}
	return nil
}

// CheckItems refuses a text that has too many items to be decoded.
func (s Shape) CheckItems() error {
	if s.values > maxValues || s.objects > maxObjects {
		return futago.Errorf(futago.CodeInvalid, "the body has more than %d values or %d objects", maxValues, maxObjects).WithAction("send smaller batches")
	}
	return nil
}
