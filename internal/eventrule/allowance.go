package eventrule

import (
	"fmt"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/compiled"
)

// Settle reports each rule that an event was not compared with.
func (s *State) Settle(event uint64, a *compiled.Allowance) {
	for _, name := range a.TakeSkipped() {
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
