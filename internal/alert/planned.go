package alert

import (
	"slices"
	"time"
)

// Some faults are the aftermath of an operator's work. Their alerts have the hold holdPlanned, and one that ends
// with it is never sent.

// NegotiationTime is how long a port that was shut down may take to get its link.
const NegotiationTime = time.Minute

// longestRestart is how long polls may show a planned restart. A device that keeps restarting shows one for longer.
const longestRestart = time.Hour

var (
	whileNegotiating = withholding{hold: holdPlanned, reason: "the port has just been enabled; waiting for its link"}
	afterPlannedWork = withholding{hold: holdPlanned, reason: "the device restarted during a silence or maintenance"}
)

// planned returns what withholds an alert because it follows planned work, if anything.
func (s *State) planned(p *policy, a *Alert) withholding {
	wasAnnounced := func(peer *Alert) bool {
		return peer.Open() && (peer.Hold == holdSilence || peer.Hold == holdMaintenance || peer.Hold == holdPlanned)
	}
	switch {
	case a.Condition == Restart:
		isOverdue := a.Source == FromMonitor && passed(p.now, a.ChangedAt.Add(longestRestart), longestRestart)
		if !a.NoData && !isOverdue && slices.ContainsFunc(s.conditions.of(a.Node, Restart), wasAnnounced) {
			return afterPlannedWork
		}
	case a.Source == FromRule && a.Hold == holdPlanned && !passed(p.now, a.Since.Add(NegotiationTime), NegotiationTime):
		return whileNegotiating
	}
	return withholding{}
}

// awaitLink withholds a new alert if its port has just been enabled.
func (s *State) awaitLink(a *Alert, now time.Time, sig Signal) {
	if sig.JustEnabled {
		s.withhold(a, now, whileNegotiating)
	}
}

// noteRestart is called for an event of a restart. One that comes after the planned work is another, and news.
func (s *State) noteRestart(now time.Time, node string) {
	for _, a := range s.conditions.of(node, Restart) {
		if a.Open() && a.Hold == holdPlanned {
			s.withhold(a, now, withholding{})
		}
	}
}
