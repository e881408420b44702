package eventrule

import (
	"fmt"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/compiled"
)

func (r *Compiled) steps() int64 {
	if r.clear != nil {
		return r.event.steps + r.clear.steps
	}
	return r.event.steps
}

// Settle reports the rules that an event was not compared with, if any.
func (s *State) Settle(event uint64, a *compiled.Allowance) {
	if a.Skipped > 0 {
		s.Overloaded("skipped", fmt.Sprintf("event %d would take too long, so %d rules were not tried on it; the costliest is %s", event, a.Skipped, a.Costliest))
	}
}

// Overloaded raises the alert of rules that cost too much.
func (s *State) Overloaded(key, message string) {
	s.emit(alert.Signal{Subject: alert.Subject{Source: alert.FromSystem, Name: "rules-overloaded", Key: key}, Priority: alert.Critical, Expire: time.Hour, Message: message})
}
