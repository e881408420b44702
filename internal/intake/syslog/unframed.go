package syslog

import (
	"bytes"
	"time"

	"github.com/futago/futago/internal/text/lazy"
)

// flushAfter is how long a message may wait for an end that its sender may never send.
const flushAfter = 3 * time.Second

// messageStart is a PRI and the start of a header.
var messageStart = lazy.MustCompile(`<\d{1,3}>(?:1 [\d-]|[A-Z][a-z]{2} [ \d]?\d |\d{4}-\d\d-|date=|\d+: )`)

// falseCount reports whether b starts with a line that only looks like a counted frame.
func (f *framer) falseCount(b []byte, size, head int, end ending) bool {
	b = b[head:]
	if f.counting && bytes.HasPrefix(b, []byte("<")) || bytes.IndexByte(b, '\n') < 0 {
		return false
	}
	if size > len(b) {
		return (f.silent || end == ended) && b[len(b)-1] == '\n' || (f.lines || size > f.max) && startsAnotherLine(b)
	}
	return size < len(b) && bytes.IndexByte([]byte("\r\n\x00<123456789"), b[size]) < 0 || f.lines && startsAnotherLine(b[:size])
}

func startsAnotherLine(b []byte) bool {
	_, next, _ := bytes.Cut(b, []byte("\n"))
	at := messageStart().FindIndex(next[:min(len(next), 32)])
	return at != nil && at[0] == 0
}

// unterminated returns the length of the first message of a sender that has never ended a
// line, or 0. Other senders' partial messages wait, because their link may be down.
func (f *framer) unterminated(b []byte, end ending) int {
	if f.lines || f.counting || !f.overdue && end == more && len(b) <= f.max {
		return 0
	}
	if at := messageStart().FindIndex(b[1:]); at != nil {
		return 1 + at[0]
	}
	if f.silent {
		return len(b)
	}
	return 0
}

// waiting reports whether silence could release anything.
func (f *framer) waiting() bool { return !f.silent && (f.r < f.w || f.skipLine) }
