package alert

import (
	"slices"
	"time"
)

// Tie is a condition that has the same cause as an alert's own: the other end of its cable, or its bundle.
// Tied alerts are told as peers are, but each ends by its own evidence.
type Tie struct {
	Node      string        `json:"node"`
	Condition PartCondition `json:"condition"`
}

const (
	// maxTies is how many one alert keeps.
	maxTies = 16
	// tieWindow is how far apart two tied alerts may begin. It allows for the confirmation of a poll.
	tieWindow = 5 * time.Minute
	// tieRecovery is how long an alert has for its own recovery after a tied one has ended: a poll after the device's cache has expired.
	tieRecovery = 2 * CacheTime
)

// setTies gives an alert the ties of a signal, if that knows any.
func (s *State) setTies(a *Alert, sig Signal) {
	ties := sig.Ties[:min(len(sig.Ties), maxTies)]
	if len(ties) > 0 && !slices.Equal(ties, a.Ties) {
		a.Ties = slices.Clone(ties)
		s.policy.forget(a)
	}
}

// peersOf returns the live alerts of an alert's condition, which include itself, and those that are tied to it.
func (x conditions) peersOf(a *Alert) []*Alert {
	peers := slices.Clip(x.of(a.Node, a.Condition))
	for _, tie := range a.Ties {
		for _, other := range x.of(tie.Node, tie.Condition) {
			if other.Since.Sub(a.Since).Abs() < tieWindow || other.Flapping {
				peers = append(peers, other)
			}
		}
	}
	return peers
}
