package runoutput

import (
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/text/bytetext"
	"github.com/futago/futago/internal/text/compiled"
)

// Limits of a search, in bytes.
const (
	window   = 1 << 20   // searched at once
	overlap  = 64 << 10  // shared by consecutive windows: the longest match that is never split
	maxValue = 4 << 10   // of one variable
	maxTotal = 256 << 10 // of all values as JSON, so that a manager accepts the result
)

// Search finds the first match of each pattern in a stream of any length, in bounded memory.
type Search struct {
	open  map[string]*compiled.Pattern // group 1 is the whole pattern
	found map[string]string
	buf   []byte
	moved bool // buf no longer begins at the start of the stream
}

// NewSearch takes patterns by variable name.
func NewSearch(patterns map[string]string) *Search {
	if len(patterns) == 0 {
		return &Search{}
	}
	s := &Search{open: map[string]*compiled.Pattern{}, found: map[string]string{}}
	for name, p := range patterns {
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
		s.found[name] = bytetext.Encode(string(s.buf[from:min(to, from+maxValue)]))
		if from-m[2] <= overlap { // otherwise it skips ahead, like (?s).*, and a later window may match too
			delete(s.open, name)
		}
	}
}

// End returns the values in [bytetext] encoding, or nil if it has no answer.
func (s *Search) End() map[string]string {
	s.scan(len(s.buf))
	s.open, s.buf = nil, nil
	if b, err := json.Marshal(s.found); err != nil || len(b) > maxTotal {
		return nil
	}
	return s.found
}
