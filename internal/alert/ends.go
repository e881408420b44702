package alert

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// closeUnsignalled ends an alert although its source has not asked for that: it has expired, or
// an operator, a limit or the removal of its node has ended it.
func (s *State) closeUnsignalled(a *Alert, now time.Time, ending string, why *futago.Fact) {
	s.close(a, now, ending, Signal{}.Saying(why))
	if a.Source == FromRule {
		s.endedRules = append(s.endedRules, a.Subject)
	}
}

// TakeEndedRules returns the subjects of the rules' alerts that have ended without a signal since the last call.
func (s *State) TakeEndedRules() (ended []Subject) {
	ended, s.endedRules = s.endedRules, nil
	return ended
}
