package text

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/futago/futago/internal/private"
)

// Screen returns a test that rules out most traps without decoding them. It takes bytes that
// contain each of a trap's fields, except those that are words of the dictionary, and reports
// whether the query may match. It is for one goroutine, and not for SNMP traps, whose MIB names
// are searched too.
func (q Query) Screen(_ private.Key, dictionary []string) func(encoded []byte) bool {
	var needles [][]byte
	known := strings.ToLower(strings.Join(dictionary, " "))
	for _, c := range q {
		for _, token := range c.Tokens {
			if plain(token) && !inAddress(token) && !strings.Contains(known, token) {
				needles = append(needles, []byte(token))
			}
		}
	}
	var folded []byte
	return func(encoded []byte) bool {
		if len(needles) == 0 {
			return true
		}
		folded = append(folded[:0], encoded...)
		lowerASCII(folded)
		missing := slices.IndexFunc(needles, func(n []byte) bool { return !bytes.Contains(folded, n) })
		if missing < 0 {
			return true
		}
		needles[0], needles[missing] = needles[missing], needles[0] // the rarest word tends to come first
		return mayChange(encoded)
	}
}

// inAddress reports whether a text could be part of an address in one of its spellings.
func inAddress(s string) bool { return strings.Trim(s, "0123456789abcdef.") == "" }

// hasLeadByte reports whether one of eight bytes has its two highest bits set.
func hasLeadByte(eight uint64) bool { return eight&(eight<<1)&0x8080808080808080 != 0 }

// mayChange reports whether normalisation could change any part of b.
func mayChange(b []byte) bool {
	const firstLead = 0xc2 // of a character with several bytes
	for i := 0; i < len(b); i++ {
		for i+8 < len(b) && !hasLeadByte(binary.LittleEndian.Uint64(b[i:])) {
			i += 8
		}
		if b[i] < firstLead {
			continue
		}
		if r, n := utf8.DecodeRune(b[i:]); n > 1 && !commonCJK(r) {
			if p := norm.NFKC.Properties(b[i:]); p.Decomposition() != nil || !p.BoundaryBefore() {
				return true
			}
		}
	}
	return false
}
