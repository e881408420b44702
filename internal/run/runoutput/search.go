package runoutput

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/found"
	"github.com/futago/futago/internal/text/bytetext"
	"github.com/futago/futago/internal/text/compiled"
)

// Limits of a search, in bytes.
const (
	window   = 1 << 20   // searched at once
	overlap  = 64 << 10  // shared by consecutive windows: the longest match that is never split
	maxTotal = 256 << 10 // of all values as JSON, so that a manager accepts the result
)

// Search finds the first match of each pattern in a stream of any length, in bounded memory.
type Search struct {
	open  map[string]*compiled.Pattern // group 1 is the whole pattern
	found map[string]string
	buf   []byte
	moved bool // buf no longer begins at the start of the stream

	whole   bool            // see [AskWhole]
	tooLong map[string]bool // by name, if whole
}

// NewSearch begins a search.
func NewSearch(sought Sought) *Search {
	if len(sought.Patterns) == 0 {
		return &Search{}
	}
	s := &Search{open: map[string]*compiled.Pattern{}, found: map[string]string{}, whole: sought.Whole, tooLong: map[string]bool{}}
	for name, p := range sought.Patterns {
		re, err := compiled.Regexp("(" + p + ")")
		if err != nil {
			return &Search{} // the manager searches the kept output instead
		}
		s.open[name] = re
	}
	return s
}

// Add takes the next part of the stream.
func (s *Search) Add(p []byte) {
	if len(s.open) == 0 {
		return
	}
	s.buf = append(s.buf, p...)
	if len(s.buf) > window {
		cut := len(s.buf) - overlap
		s.scan(cut)
		s.buf, s.moved = slices.Delete(s.buf, 0, cut), true
	}
}

// scan accepts matches that start at or before cut.
// It has no time limit, because a value must not depend on load, but it yields to quicker searches.
func (s *Search) scan(cut int) {
	if len(s.open) == 0 {
		return
	}
	text := string(s.buf)
	for name, re := range s.open {
		m := re.Await(text)
		if m != nil && m[0] == 0 && s.moved {
			// The first byte was searched with the previous window. It is only context for ^ and \b.
			shifted, err := compiled.Regexp("(?s:.)" + compiled.Source(re))
			if err != nil {
				continue
			}
			m = shifted.Await(text)
		}
		if m == nil || m[2] > cut {
			continue
		}
		group := m[min(4, len(m)-2):]
		from, to := max(0, group[0]), max(0, group[1])
		mayGoOn := cut < len(s.buf) && to == len(s.buf)
		s.note(name, s.buf[from:to], mayGoOn)
		if from-m[2] <= overlap { // otherwise it skips ahead, like (?s).*, and a later window may match too
			delete(s.open, name)
		}
	}
}

// note keeps a value. mayGoOn says that the next window may have more of it.
func (s *Search) note(name string, value []byte, mayGoOn bool) {
	if !s.whole {
		value = value[:min(len(value), found.ShortValue)]
	}
	delete(s.found, name)
	delete(s.tooLong, name)
	if s.whole && (len(value) > found.MaxValue || mayGoOn) {
		s.tooLong[name] = true
	} else {
		s.found[name] = bytetext.Encode(string(value))
	}
}

// End ends the search. It may be called again.
func (s *Search) End() {
	s.scan(len(s.buf))
	s.open, s.buf = nil, nil
	for s.whole && !s.fits() {
		longest := slices.MaxFunc(slices.Sorted(maps.Keys(s.found)), func(a, b string) int { return cmp.Compare(len(s.found[a]), len(s.found[b])) })
		delete(s.found, longest)
		s.tooLong[longest] = true
	}
}

func (s *Search) fits() bool {
	b, err := json.Marshal(s.found)
	return err == nil && len(b) <= maxTotal
}

// Report enters the values of an ended search in a result, in [bytetext] encoding. Captured stays nil if it has no answer.
func (s *Search) Report(res *futago.RunResult) {
	if s.fits() {
		res.Captured, res.WholeValues, res.TooLong = s.found, s.whole, slices.Sorted(maps.Keys(s.tooLong))
	}
}

// raw returns the values of some variables as they were printed, and whether none is missing because of its length.
func (s *Search) raw(names []string) (values []string, known bool) {
	for _, name := range names {
		if s.tooLong[name] || s.found == nil {
			return nil, false
		}
		if value, ok := s.found[name]; ok {
			values = append(values, bytetext.Decode(value))
		}
	}
	return values, true
}
