package eventrule

import (
	"slices"

	"github.com/futago/futago/internal/alert"
)

// refusesRecovery reports whether a hit would end an alert that its sender may not end. A sender that is not
// accepted ends only what it has raised itself. Nor does it count as the sign of a node that a rule awaits.
func (s *State) refusesRecovery(h *Hit) bool {
	if h.Priority != alert.OK || !h.Origin.IsUnaccepted() {
		return false
	}
	if h.rule.Absent != 0 {
		return h.rule.On != "" && !h.unregistered
	}
	return slices.ContainsFunc(s.endedBy(h), func(subject alert.Subject) bool {
		raiser := s.raisers[subject]
		return raiser != "" && raiser != h.Origin
	})
}

// noteRaiser remembers who has opened an alert, until an accepted sender reports the same fault.
func (s *State) noteRaiser(sig *alert.Signal, opens bool) {
	if !s.isOpen(sig.Subject) {
		return
	}
	if opens || sig.Origin == alert.AcceptedOrigin {
		s.raisers[sig.Subject] = sig.Origin
	}
	sig.RaisedBy = s.raisers[sig.Subject]
}
