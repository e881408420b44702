package alert

import (
	"maps"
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
	afterBatteryTest = withholding{hold: holdPlanned, reason: "a test has drained the battery"}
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
	case a.Source == FromRule && s.isExpected(p.now, a):
		return afterBatteryTest
	case a.Source == FromRule && a.Condition.isLink() && a.Hold == holdPlanned && !passed(p.now, a.Since.Add(NegotiationTime), NegotiationTime):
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

// expect notes until when a condition's events are harmless. A poll renews that, so only the leader's memory has it.
func (s *State) expect(now time.Time, sig Signal) {
	maps.DeleteFunc(s.expected, func(_ conditionKey, until time.Time) bool { return !until.After(now) })
	if s.expected == nil {
		s.expected = map[conditionKey]time.Time{}
	}
	s.expected[conditionKey{sig.Node, sig.Condition}] = now.Add(sig.Expire)
}

func (s *State) isExpected(now time.Time, a *Alert) bool {
	return s.expected[conditionKey{a.Node, a.Condition}].After(now) && !slices.ContainsFunc(s.conditions.of(a.Node, OnBattery), func(other *Alert) bool {
		return other.Open() && !s.policy.awaitsPoll(other)
	})
}
