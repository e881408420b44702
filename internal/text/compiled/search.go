package compiled

import (
	"context"
	"io"
	"regexp"
	"strings"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Work is the length of a text times the steps of a pattern. A step takes up to about 20 ns.
const (
	// freeWork is too little to queue or to time. A longer search can pause after each such part.
	freeWork = 100_000
	// directWork is done in one piece, because package regexp is faster on a string than on a reader.
	directWork = 5_000_000
)

// Pattern is a user's regular expression. Outside text is searched through a [Search] or an
// [Allowance], because the methods of Regexp have no limit.
type Pattern struct {
	*regexp.Regexp
	steps    int64           // in the worst case
	literals func() []string // folded; every match contains them
	outline  func() *outline
	took     atomic.Int64 // nanoseconds that a recent search has run, which give its rank in the queue
}

func (p *Pattern) work(text string) int64 { return p.steps * int64(len(text)+1) }

// excludes reports whether the text lacks what every match starts with.
func (p *Pattern) excludes(text string) bool {
	prefix, _ := p.LiteralPrefix()
	return !strings.Contains(text, prefix)
}

// find returns the positions of a match and its groups, unless proceed has stopped the search.
func (p *Pattern) find(text string, proceed func() bool) (found []int, complete bool) {
	if p.work(text) <= directWork {
		return p.FindStringSubmatchIndex(text), true
	}
	r := &pausingReader{text: strings.NewReader(text), proceed: proceed, part: max(1, freeWork/p.steps)}
	found = p.FindReaderSubmatchIndex(r)
	if r.stopped {
		return nil, false // $ may have matched where the reader stopped
	}
	return found, true
}

// pausingReader asks after each part whether to proceed.
type pausingReader struct {
	text       *strings.Reader
	proceed    func() bool
	part, read int64
	stopped    bool
}

// ReadRune implements [io.RuneReader].
func (r *pausingReader) ReadRune() (c rune, size int, err error) {
	r.read++
	if r.read >= r.part && !r.stopped {
		r.read, r.stopped = 0, !r.proceed()
	}
	if r.stopped {
		return 0, 0, io.EOF
	}
	return r.text.ReadRune()
}

// Await returns the positions of the first match and its groups, however long that takes. It
// yields to quicker searches.
func (p *Pattern) Await(text string) []int {
	return (&Search{ctx: context.Background(), patient: true}).Find(p, text)
}

// Groups returns the texts at the positions of a match, or nil without one.
func Groups(text string, found []int) []string {
	if found == nil {
		return nil
	}
	groups := make([]string, len(found)/2)
	for i := range groups {
		if from := found[2*i]; from >= 0 {
			groups[i] = text[from:found[2*i+1]]
		}
	}
	return groups
}

// Search runs the patterns of one check until its context ends. After that nothing matches,
// so the caller must consult Err before it uses any result.
type Search struct {
	ctx     context.Context // nil if brief
	work    int64
	err     error
	patient bool // the queue never drops it
}

// NewSearch returns a search for one goroutine.
func NewSearch(ctx context.Context) *Search { return &Search{ctx: ctx} }

// Brief returns a search that never waits, and ends after about a millisecond.
func Brief() *Search { return &Search{} }

// Err names the pattern that ran out of time. Its code is CodeInvalid, because that says
// nothing about the source of the text.
func (s *Search) Err() error { return s.err }

// Match reports whether the text contains a match.
func (s *Search) Match(p *Pattern, text string) bool { return s.Find(p, text) != nil }

// Find returns the positions of the first match and its groups, or nil.
func (s *Search) Find(p *Pattern, text string) (found []int) {
	if s.err != nil || p.excludes(text) {
		return nil
	}
	s.work += p.work(text)
	if s.work <= freeWork {
		return p.FindStringSubmatchIndex(text)
	}
	t := &turn{pattern: p, bytes: len(text)}
	if s.patient {
		t.bytes = 0
	}
	complete := s.ctx != nil && searches.enter(s.ctx, t)
	if complete {
		defer searches.leave(t)
		found, complete = p.find(text, func() bool { return searches.proceed(s.ctx, t) })
	}
	if t.dropped {
		s.err = futago.Errorf(futago.CodeInvalid, "too much text waits to be searched, and the pattern %.60q is among the slowest; simplify it", Source(p))
		return nil
	}
	if !complete {
		s.err = futago.Errorf(futago.CodeInvalid, "timed out searching %d bytes for the pattern %.60q; simplify it, or raise timeout", len(text), Source(p))
		return nil
	}
	p.took.Store(int64(t.ran + time.Since(t.since)))
	return found
}
