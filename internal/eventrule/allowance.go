package eventrule

import (
	"fmt"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/compiled"
)

// maxNamed is how many skipped rules of one event get an alert each. More share one.
const maxNamed = 10

// Settle reports the rules that an event was not compared with.
func (s *State) Settle(event uint64, a *compiled.Allowance) {
	names := a.TakeSkipped()
	if len(names) > maxNamed {
		s.Overloaded("rules", fmt.Sprintf("%d rules were not tried on event %d, because their patterns take too long: %s and others; simplify them, or search less text with fewer rules",
			len(names), event, strings.Join(names[:maxNamed], ", ")))
		return
	}
	for _, name := range names {
		s.Overloaded("rule "+name, fmt.Sprintf("rule %s was not tried on event %d, because its pattern takes too long; simplify it, or search less text with fewer rules", name, event))
	}
}

// Overloaded raises the alert of rules that cost too much.
func (s *State) Overloaded(key, message string) {
	s.emit(Overload(key, message))
}

// Overload is the alert of rules or event triggers that cost too much.
func Overload(key, message string) alert.Signal {
	subject := alert.Subject{Source: alert.FromSystem, Name: "rules-overloaded", Key: key}
	return alert.Signal{Subject: subject.Clipped(), Priority: alert.Critical, Expire: time.Hour, Message: message}
}
