package syslog

import (
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

// maxHeaderWords is how many words of a message may belong to a header that the parser does not know.
const maxHeaderWords = 6

var (
	counterWord = lazy.MustCompile(`^\d{1,9}$`)
	// timeWord is a Cisco uptime, Unix time in milliseconds, or a date and time in one word.
	timeWord = lazy.MustCompile(`^(\d+y\d+w|\d+w\d+d|\d+d\d+h|\d\d:\d\d:\d\d|1\d{12}|\d{4}[:/-]\d\d[:/-]\d\d[-_]\d\d:\d\d:\d\d)$`)
	zoneWord = lazy.MustCompile(`^[a-z]{3,5}$`)
	// slotPrefix is what F5 puts before a host name.
	slotPrefix = lazy.MustCompile(`^(slot\d+|local)/`)
)

// refineHeader corrects the host and program of a parsed message. Like addVendorFields, it
// leaves the key alone, which must be the same in every release.
func refineHeader(t *futago.Trap) {
	f := t.Syslog
	if t.Host == "" && f.Time == "" {
		findHeader(t)
	} else if f.Time == "" && f.Sequence != "" && timeWord.MatchString(t.Host) {
		f.Time, t.Host = t.Host, ""
	}
	if strings.HasPrefix(t.Host, "[") && isAddress(t.Host) {
		t.Host = t.Host[1 : len(t.Host)-1]
	} else if strings.Contains(t.Host, "/") {
		t.Host = slotPrefix().ReplaceAllString(t.Host, "")
	}
	if first, rest, spaced := strings.Cut(f.App, " "); spaced && (strings.EqualFold(first, t.Host) || isAddress(first)) {
		f.App = rest // a relay repeated the host
	}
	if f.Sequence != "" && f.ProcID == "" && strings.HasPrefix(t.Message, "%") && zoneWord.MatchString(f.App) {
		if w := percentTag(t.Message, 0); w.strong {
			f.App = t.Message[:w.name.to]
		}
	}
}

// findHeader reads counters, a time and a host in any order. Without a time they may be ordinary words.
func findHeader(t *futago.Trap) {
	if t.Message == "" || t.Message[0]-'0' > 9 {
		return
	}
	p, at := parser{s: t.Message}, 0
	var host, when string
	for range maxHeaderWords {
		word, _, more := strings.Cut(p.s[at:], " ")
		switch bare := strings.TrimSuffix(word, ":"); {
		case !more:
			return
		case when == "" && timeWord.MatchString(bare):
			when = bare
		case counterWord.MatchString(bare):
		case host == "" && isHost(bare) && (hasLetter(bare) || isAddress(bare)) && (when == "" && at > 0 && bare != word || len(when) > len("00:00:00") && bare == word):
			host = bare
		default:
			return
		}
		at = skipSpaces(p.s, at+len(word))
		if host != "" && when != "" {
			p.content(at)
			f := t.Syslog
			f.Format, f.Time, f.App, f.ProcID = formatRFC3164, when, p.s[p.app.from:p.app.to], p.s[p.procID.from:p.procID.to]
			t.Host = host
			return
		}
	}
}
