package charset

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Document returns a file, a web page or a command's output as UTF-8, without a byte order mark.
// That mark decides first, then valid UTF-8, and then the declared character set, which may be any
// label of the WHATWG Encoding Standard. What cannot be decoded becomes U+FFFD.
//
// Without a declaration, it is read as [Decode] reads a message. A file often has only one or two
// names that are not ASCII, and general detectors misread most such files.
func Document(b []byte, declared string) string {
	text, _, _ := transform.Bytes(unicode.BOMOverride(encodingOf(b, declared).NewDecoder()), b) // decoders replace, and do not fail
	return strings.ToValidUTF8(string(text), "\uFFFD")                                          // a mark of UTF-8 lets damage pass
}

func encodingOf(b []byte, declared string) encoding.Encoding {
	name := Canonical(declared)
	mayPassForUTF8 := name == ISO2022JP || strings.HasPrefix(name, "utf-16")
	if utf8.Valid(b) && !mayPassForUTF8 {
		name = UTF8
	}
	if name == "" {
		name = guess(b)
	}
	e, _ := htmlindex.Get(name) // the name is a label
	return e
}

// Guessed returns the character set that [Document] reads undeclared text as, or "" if it needs no guess.
func Guessed(b []byte) string {
	marked, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), b)
	if len(marked) != len(b) || utf8.Valid(marked) {
		return ""
	}
	return guess(b)
}

// CanEncode reports whether a character set has all characters of a text.
func CanEncode(name, text string) bool {
	e, err := htmlindex.Get(name)
	if err == nil {
		_, err = e.NewEncoder().String(text)
	}
	return err == nil
}

// Canonical returns the standard name of a character set, or "" if the label is unknown.
func Canonical(label string) string {
	e, err := htmlindex.Get(label)
	if err != nil {
		return ""
	}
	name, _ := htmlindex.Name(e) // it came from that index
	return name
}
