package search

import (
	"encoding/binary"
	"hash/maphash"
	"math/bits"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/text"
)

// The words of a segment are summarised in 64 Bloom filters, one for each group of 512
// events. The filters are interleaved: a row has one bit of each, so the rows of a word
// yield all groups at once. A word's rows lie in one page, which is all that a query reads.
const (
	groupShift = segShift - 6
	pageRows   = 448 // a stored page fits one block of terms
	wordRows   = 6
	// A filter is built in maxPages, which are folded in half while under maxFill of their bits are set.
	maxPages = 512
	maxFill  = 0.42
)

// Words are also added by their beginnings of these lengths, and CJK pairs by their first character.
const shortPrefix, longPrefix = 4, 8

type page [pageRows]uint64

// groupPage is one group's bits of a page.
type groupPage [pageRows / 64]uint64

// wordFilter is the summary of the segment that is being built. The groups are not interleaved
// yet, so that the one that grows fits the processor's cache.
type wordFilter struct {
	filters [segSize >> groupShift]*[maxPages]groupPage
	group   uint64 // that grows
	// seen has the hashes of texts that the group is known to have.
	seen       [1 << 12]uint64
	part, rest futago.Trap // of the current event
	token      []byte
	emit       func([]byte) // add, which would be allocated for each use
}

const (
	fnvOffset, fnvPrime = 14695981039346656037, 1099511628211
	prefixMark          = 0x9e3779b97f4a7c15
)

var seenSeed = maphash.MakeSeed()

// first reports whether the group may lack a text so far. A part of a message also yields its addresses.
func (f *wordFilter) first(s string, part uint64) bool {
	h := maphash.String(seenSeed, s)
	slot, mark := &f.seen[(h>>32+part)%uint64(len(f.seen))], h+2*f.group+part
	first := *slot != mark
	*slot = mark
	return first
}

// addTrap adds the words of the event with an offset. No token spans a space, and most of what
// lies between spaces is in the group already.
func (f *wordFilter) addTrap(off uint16, t *futago.Trap) {
	f.group = uint64(off >> groupShift)
	if f.filters[f.group] == nil {
		f.filters[f.group], f.emit = new([maxPages]groupPage), f.add
	}
	for f.part.Message = range strings.SplitSeq(t.Message, " ") {
		if f.first(f.part.Message, 1) {
			text.Fields(&f.part, f.addTokens)
		}
	}
	f.rest = *t
	f.rest.Message = ""
	text.Fields(&f.rest, func(s string) {
		for part := range strings.SplitSeq(s, " ") {
			if part != "" && f.first(part, 0) {
				f.addTokens(part)
			}
		}
	})
}

func (f *wordFilter) addTokens(s string) {
	if s != "" {
		f.token = text.Tokens(s, f.token, f.emit)
	}
}

func (f *wordFilter) add(token []byte) {
	f.set(hashOf(token))
	for _, n := range prefixLengths(token) {
		if n > 0 {
			f.set(hashOf(token[:n]) ^ prefixMark)
		}
	}
}

// prefixLengths returns the lengths by which a token is found, the longest first; 0 for none.
func prefixLengths(token []byte) [2]int {
	if r, n := utf8.DecodeRune(token); text.CJK(r) {
		return [2]int{n}
	}
	switch {
	case len(token) >= longPrefix:
		return [2]int{longPrefix, shortPrefix}
	case len(token) >= shortPrefix:
		return [2]int{shortPrefix}
	}
	return [2]int{}
}

func hashOf(b []byte) uint64 {
	h := uint64(fnvOffset)
	for _, c := range b {
		h = (h ^ uint64(c)) * fnvPrime
	}
	return h
}

// word is where a filter has a token.
type word struct {
	page uint64 // modulo the number of pages
	rows uint64 // see row
}

func wordOf(h uint64) word {
	mix := func(h uint64) uint64 { // the finaliser of SplitMix64
		h = (h ^ h>>30) * 0xbf58476d1ce4e5b9
		h = (h ^ h>>27) * 0x94d049bb133111eb
		return h ^ h>>31
	}
	h = mix(h)
	return word{h, mix(h)}
}

// nextRow takes the next row out of the word.
func (w *word) nextRow() (row uint64) {
	row, w.rows = bits.Mul64(w.rows, pageRows)
	return row
}

func (f *wordFilter) set(h uint64) {
	w := wordOf(h)
	p := &f.filters[f.group][w.page%maxPages]
	for range wordRows {
		row := w.nextRow()
		p[row/64] |= 1 << (row % 64)
	}
}

func (p *groupPage) has(w word) bool {
	for range wordRows {
		if row := w.nextRow(); p[row/64]>>(row%64)&1 == 0 {
			return false
		}
	}
	return true
}

// groups returns a bit for each group that may have the word.
func (p *page) groups(w word) uint64 {
	found := ^uint64(0)
	for range wordRows {
		found &= p[w.nextRow()]
	}
	return found
}

func (f *wordFilter) groups(w word) (found uint64) {
	for group, filter := range f.filters {
		if filter != nil && filter[w.page%maxPages].has(w) {
			found |= 1 << group
		}
	}
	return found
}

// interleaved returns the filters folded to a number of pages, which is a power of two.
func (f *wordFilter) interleaved(count int) []page {
	pages := make([]page, count)
	for group, filter := range f.filters {
		if filter == nil {
			continue
		}
		for i := range filter {
			p := &pages[i&(count-1)]
			for k, rows := range filter[i] {
				p[64*k+group] |= rows
			}
		}
	}
	for i := range pages {
		for square := range slices.Chunk(pages[i][:], 64) {
			transpose((*[64]uint64)(square))
		}
	}
	return pages
}

// transpose mirrors a square of bits, by swapping ever smaller squares.
func transpose(a *[64]uint64) {
	for size, mask := 32, uint64(1<<32-1); size > 0; size, mask = size/2, mask^mask<<(size/2) {
		for i := 0; i < 64; i = (i + size + 1) &^ size {
			differ := (a[i]>>size ^ a[i+size]) & mask
			a[i], a[i+size] = a[i]^differ<<size, a[i+size]^differ
		}
	}
}

// folded returns the smallest form in which no group's filter is too full on average.
func (f *wordFilter) folded() []page {
	ones, used := map[int]int{}, 0 // the set bits by number of pages, and the groups with any
	for _, filter := range f.filters {
		if filter == nil {
			continue
		}
		pages, set := *filter, 0
		for count := maxPages / 2; count > 0; count /= 2 {
			set = foldHalf(pages[:count], pages[count:2*count])
			ones[count] += set
		}
		used += min(set, 1)
	}
	count := maxPages
	for count > 1 && float64(ones[count/2]) <= maxFill*float64(count/2*pageRows*used) {
		count /= 2
	}
	return f.interleaved(count)
}

// foldHalf adds the bits of high to low, and returns how many that has then.
func foldHalf(low, high []groupPage) (ones int) {
	for i := range low {
		for k := range low[i] {
			low[i][k] |= high[i][k]
			ones += bits.OnesCount64(low[i][k])
		}
	}
	return ones
}

func (p *page) append(b []byte) []byte {
	for _, row := range p {
		b = binary.LittleEndian.AppendUint64(b, row)
	}
	return b
}

func parsePage(b []byte) (p page, ok bool) {
	if len(b) != 8*pageRows {
		return p, false
	}
	for i := range p {
		p[i] = binary.LittleEndian.Uint64(b[8*i:])
	}
	return p, true
}

// wordsOf returns the words that an event must have to contain a clause.
func wordsOf(c text.Clause) (list []word) {
	for i, token := range c.Tokens {
		switch b := []byte(token); {
		case i == 0 && c.Infix:
		case !c.Prefix || i < len(c.Tokens)-1:
			list = append(list, wordOf(hashOf(b)))
		case prefixLengths(b)[0] > 0:
			list = append(list, wordOf(hashOf(b[:prefixLengths(b)[0]])^prefixMark))
		}
	}
	return list
}

// addGroups adds the events of the groups whose bits are set.
func (s *set) addGroups(groups uint64) {
	for ; groups != 0; groups &= groups - 1 {
		first := bits.TrailingZeros64(groups) << groupShift
		s.addRange(first, first+1<<groupShift-1)
	}
}
