package charset

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/futago/futago/internal/futago"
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
	if name == "" || utf8.Valid(b) && !mayPassForUTF8 {
		name = cmp.Or(Guessed(b), UTF8)
	}
	e, _ := htmlindex.Get(name) // the name is a label
	return e
}

// Guessed returns the character set that [Document] reads undeclared text as, or "" if it needs no guess.
func Guessed(b []byte) string {
	isMarked := slices.ContainsFunc(byteOrderMarks, func(mark string) bool { return bytes.HasPrefix(b, []byte(mark)) })
	if isMarked || utf8.Valid(b) {
		return ""
	}
	return guess(b)
}

var byteOrderMarks = []string{"\xef\xbb\xbf", "\xff\xfe", "\xfe\xff"}

// Uncut returns a part of a stream without the fragments of UTF-8 characters at its ends.
// A part that is not UTF-8 between them stays as it is.
func Uncut(part []byte) []byte {
	from, to := 0, len(part)
	for from < min(to, utf8.UTFMax-1) && !utf8.RuneStart(part[from]) {
		from++
	}
	for i := max(from, to-utf8.UTFMax+1); i < to; i++ {
		if !utf8.FullRune(part[i:]) {
			to = i
		}
	}
	if utf8.Valid(part[from:to]) {
		return part[from:to]
	}
	return part
}

// Kept returns what is kept of a stream. If that is only its end, it begins with a whole character.
func Kept(o futago.Output, declared string) []byte {
	if o.Size <= uint64(len(o.Tail)) {
		return o.Tail
	}
	kept := Uncut(o.Tail)
	if utf8.Valid(kept) {
		return kept
	}
	// The other sets have two bytes for a character, and half of one damages the text up to the next ASCII.
	damage := func(b []byte) int { return strings.Count(Document(b, declared), "\uFFFD") }
	if damage(kept[1:]) < damage(kept) {
		return kept[1:]
	}
	return kept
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
