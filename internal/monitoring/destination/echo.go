package destination

import (
	"hash/maphash"
	"net/netip"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// maxSentLines is how many lines each of the two generations of [sentLines] has.
const maxSentLines = 32 << 10

var lineSeed = maphash.MakeSeed()

// sentLine is where a forwarded event had come from, and when it had arrived.
type sentLine struct {
	source netip.Addr
	at     int64
}

// sentLines recognises the lines that a syslog receiver forwards back to the managers, which would circulate for ever.
// A relay may rewrite everything but the text, and the minute and second of the timestamp.
type sentLines struct {
	young, old map[uint64]sentLine
}

func fingerprint(stamp time.Time, text string) uint64 {
	text = strings.TrimSpace(text)
	if strings.ContainsAny(text, "\n\r\x00") {
		text = lineEscaper.Replace(text)
	}
	return maphash.String(lineSeed, text) + uint64(stamp.Unix()%(15*60)) //nolint:gosec // any number serves; zones differ by quarter hours
}

// add remembers the line of an event. s may be nil.
func (s *sentLines) add(e *futago.Event, stamp time.Time, text string) {
	if s == nil {
		return
	}
	if s.young == nil || len(s.young) >= maxSentLines {
		s.young, s.old = map[uint64]sentLine{}, s.young
	}
	s.young[fingerprint(stamp, text)] = sentLine{e.Trap.Source.Addr(), e.At.UnixNano()}
}

// isEcho reports whether an event is an earlier line that has come back through a receiver.
func (s *sentLines) isEcho(e *futago.Event, receiver netip.Addr) bool {
	if e.Trap.Syslog == nil {
		return false
	}
	key := fingerprint(e.Trap.Syslog.Timestamp, e.Trap.Message)
	sent, found := s.young[key]
	if !found {
		sent, found = s.old[key]
	}
	source := e.Trap.Source.Addr()
	age := time.Duration(e.At.UnixNano() - sent.at)
	return found && age > 0 && age < 10*time.Minute && (source != sent.source || source.Unmap() == receiver.Unmap())
}
