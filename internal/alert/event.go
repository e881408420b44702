package alert

import (
	"time"
)

// noteEvent is called before the alert of a rule takes the text of a signal.
func (s *State) noteEvent(a *Alert, now time.Time, sig Signal) {
	if a.Source != FromRule || sig.Event == 0 {
		return
	}
	a.EventAt = now
	if a.Blocked {
		s.policy.forget(a)
	}
	if sig.Message != a.Message {
		for i := range a.Notified {
			a.Notified[i].Outdated = true
		}
	}
}

// sentSince reports whether an alert has an event that its node has sent after a cause began.
func (a *Alert) sentSince(cause *Alert) bool {
	return a.Source == FromRule && a.Event != 0 && (a.EventAt.After(cause.began()) || a.began().After(cause.began()))
}

// outdates reports whether the alert of a rule has another text than one that is sent.
func (s *State) outdates(a *Alert, sent string) bool {
	return a.Source == FromRule && a.Event != 0 && a.Open() && a.Message != sent
}

// followsLull reports whether a signal's event is the first after its [Signal.AgainAfter].
func (a *Alert) followsLull(now time.Time, sig Signal) bool {
	return sig.AgainAfter > 0 && !a.EventAt.IsZero() && now.Sub(a.EventAt) >= sig.AgainAfter
}

func (s *State) endAckAfterLull(a *Alert, now time.Time) {
	if a.Ack != nil {
		a.Ack = nil
		s.log(a, now, "the acknowledgement ended because the problem was gone and has returned")
	}
}
