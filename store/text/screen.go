package text

import (
	"encoding/binary"
	"math/bits"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Screen returns a test that rules out most traps without decoding them. It takes bytes that
// contain each of a trap's fields, except those that are words of the dictionary, and reports
// whether the query may match. It is for one goroutine, and not for SNMP traps, whose MIB names
// are searched too.
func (q Query) Screen(dictionary []string) func(encoded []byte) bool {
	var needles [][]byte
	known := strings.ToLower(strings.Join(dictionary, " "))
	for _, c := range q.required() {
		for _, token := range c.Tokens {
			if plain(token) && !inAddress(token) && !strings.Contains(known, token) {
				needles = append(needles, []byte(token))
			}
		}
	}
	return func(encoded []byte) bool {
		if len(needles) == 0 {
			return true
		}
		missing := slices.IndexFunc(needles, func(n []byte) bool { return !containsFolded(encoded, n) })
		if missing < 0 {
			return true
		}
		needles[0], needles[missing] = needles[missing], needles[0] // the rarest word tends to come first
		return mayChange(encoded)
	}
}

// containsFolded reports whether b contains the needle once A to Z are lower case. It compares the
// needle's first and last byte with eight places at a time, because a first byte alone is often common.
func containsFolded(b, needle []byte) bool {
	const ones, high, caseBit = 0x0101010101010101, 0x8080808080808080, 0x20
	end := len(needle) - 1
	first, last := uint64(needle[0]|caseBit)*ones, uint64(needle[end]|caseBit)*ones
	for ; len(b) >= end+8; b = b[8:] {
		starts := binary.LittleEndian.Uint64(b) | caseBit*ones
		ends := binary.LittleEndian.Uint64(b[end:]) | caseBit*ones
		differences := (starts ^ first) | (ends ^ last)
		// Each byte without a difference gets its high bit set, as may a few others.
		for places := (differences - ones) &^ differences & high; places != 0; places &= places - 1 {
			if hasFoldedPrefix(b[bits.TrailingZeros64(places)/8:], needle) {
				return true
			}
		}
	}
	for ; len(b) > end; b = b[1:] {
		if hasFoldedPrefix(b, needle) {
			return true
		}
	}
	return false
}

// hasFoldedPrefix reports whether b, which is not shorter than the needle, starts with it.
func hasFoldedPrefix(b, needle []byte) bool {
	for i, wanted := range needle {
		c := b[i]
		if 'A' <= c && c <= 'Z' {
			c += 'a' - 'A'
		}
		if c != wanted {
			return false
		}
	}
	return true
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
