// Package community hides SNMP communities from viewers.
package community

import (
	"regexp"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// quoted finds a refused community in a trap's problem.
var quoted = regexp.MustCompile(`community "(?:[^"\\]|\\.)*"?`)

// Event returns an event as a role may see it. Viewers get no raw SNMP message, because
// it contains the community even if it could not be decoded.
func Event(role futago.Role, e futago.Event) futago.Event {
	if role.Allows(futago.RoleOperator) || e.Trap.Kind != futago.KindSNMPTrap {
		return e
	}
	if e.Trap.SNMP != nil {
		fields := *e.Trap.SNMP
		if fields.Version == "3" {
			return e
		}
		if fields.Community != "" {
			fields.Community = futago.Masked
		}
		e.Trap.SNMP = &fields
	}
	e.Trap.Problem = quoted.ReplaceAllLiteralString(e.Trap.Problem, `community "`+futago.Masked+`"`)
	e.Trap.Raw = []byte{}
	return e
}

// Events applies Event to a copy of events.
func Events(role futago.Role, events []futago.Event) []futago.Event {
	events = slices.Clone(events)
	for i := range events {
		events[i] = Event(role, events[i])
	}
	return events
}

// Settings returns the intake settings as a role may see them.
func Settings(role futago.Role, s futago.IntakeSettings) futago.IntakeSettings {
	if !role.Allows(futago.RoleOperator) {
		s.Communities = slices.Repeat([]string{futago.Masked}, len(s.Communities))
	}
	return s
}
