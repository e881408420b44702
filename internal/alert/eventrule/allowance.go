package eventrule

import (
	"cmp"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/text/compiled"
)

// maxNamed is how many skipped rules of one event get an alert each. More share one.
const maxNamed = 10

// overloadExpiry is how long the alert stays open after the last skip.
const overloadExpiry = time.Hour

// skips counts how often a rule was skipped, because its alert keeps only the last message.
type skips struct {
	count int
	first uint64 // event
	last  time.Time
}

func (k skips) String() string {
	if k.count < 2 {
		return ""
	}
	return fmt.Sprintf(" (%d skips since event %d)", k.count, k.first)
}

func (s *State) countSkip(key string, event uint64, now time.Time) {
	k := s.skips[key]
	s.skips[key] = skips{k.count + 1, min(cmp.Or(k.first, event), event), now}
}

// Settle reports the rules that an event was not compared with.
func (s *State) Settle(event uint64, a *compiled.Allowance) {
	if names := a.TakeSkipped(); len(names) > 0 {
		s.reportSkips(event, names, time.Now())
	}
}

func (s *State) reportSkips(event uint64, names []string, now time.Time) {
	maps.DeleteFunc(s.skips, func(_ string, k skips) bool { return now.Sub(k.last) > overloadExpiry })
	for _, name := range names {
		s.countSkip("rule "+name, event, now)
	}
	if len(names) > maxNamed {
		s.countSkip("rules", event, now)
		s.Overloaded("rules", fmt.Sprintf("%d rules were not tried on event %d, because their patterns take too long%s: %s and others; simplify them, or search less text with fewer rules",
			len(names), event, s.skips["rules"], strings.Join(names[:maxNamed], ", ")))
		return
	}
	for _, name := range names {
		s.Overloaded("rule "+name, fmt.Sprintf("rule %s was not tried on event %d, because its pattern takes too long%s; simplify it, or search less text with fewer rules", name, event, s.skips["rule "+name]))
	}
}

// Overloaded raises the alert of rules that cost too much.
func (s *State) Overloaded(key, message string) {
	s.emit(Overload(key, message))
}

// Overload is the alert of rules or event triggers that cost too much.
func Overload(key, message string) alert.Signal {
	subject := alert.Subject{Source: alert.FromSystem, Name: "rules-overloaded", Key: key}
	return alert.Signal{Subject: subject.Clipped(), Priority: alert.Critical, Expire: overloadExpiry, Message: message}
}
