package monitoring

import (
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
)

// WarnsOf reports whether an item is a refused account, or a rejected one that the monitor makes a warning.
func (m *Monitor) WarnsOf(item Item) bool {
	if item.SignIn != Denied {
		return false
	}
	return item.Outcome == Degraded || m.Rejected == alert.Warning && fact.Find(item.Fact, alertfact.SignInRejected, alertfact.PasswordNeeded) != nil
}

// withRejection makes a rejected account a warning if the monitor says so. So it does after an outage that was
// alerted, because the server answers again, and a result without data would leave that alert as it is.
func (s *State) withRejection(p *Policy, r Result) Result {
	if len(r) != 1 || r[0].SignIn != Denied {
		s.unreached = len(r) == 1 && r[0].SignIn == Unreached
		return r
	}
	followsOutage := s.unreached && s.item("").alerts()
	if !followsOutage && !p.WarnsOf(r[0]) {
		return r
	}
	r = slices.Clone(r)
	r[0].Outcome = Degraded
	return r
}

func (m *Monitor) validateRejected() error {
	switch m.Rejected {
	case "":
		return nil
	case alert.Warning, alert.Unknown:
		return require(m.declared().signIn != nil, "rejected: needs a check of type sql or redis")
	default:
		return invalidf("rejected: %q is not warning or unknown", m.Rejected)
	}
}
