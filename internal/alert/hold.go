package alert

import (
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
)

// Hold is what withholds an alert for now. An alert that no route selects has none.
type Hold string

const (
	holdSilence        Hold = "silence"
	holdCalendar       Hold = "calendar"
	holdNodeDown       Hold = "node-down"
	holdParentDown     Hold = "parent-down"
	holdParentCheck    Hold = "parent-check"
	holdParentRecovery Hold = "parent-recovery"
)

// maxPostponed is how long an event's alert that has ended waits for its own node to be up.
const maxPostponed = 10 * time.Minute

// postponed reports whether an alert has ended while it was withheld, and is yet to be told: an
// agent delivers the events of an outage just before its node is known to be up again.
func (p *policy) postponed(a *Alert, hold Hold) bool {
	return !a.Open() && a.Source == FromRule && hold == holdNodeDown && p.now.Sub(a.ChangedAt).Abs() < maxPostponed
}

// withheld returns why an alert must not be notified now, or "", and the silence or parent behind that.
func (s *State) withheld(p *policy, a *Alert) (_ Hold, reason, by string) {
	if !a.Open() && a.Withheld != "" && a.Hold != holdParentCheck && !p.postponed(a, a.Hold) {
		return a.Hold, a.Withheld, a.WithheldBy // it ended while it was withheld
	}
	b := p.dependency(a, s.critical)
	if blocked := b.hold != ""; blocked != a.Blocked {
		a.Blocked, a.HoldUntil = blocked, p.now.Add(b.wait)
		a.Stale = a.Source == FromMonitor && s.v3()
		s.touch(a)
	}
	if name := p.silence(a); name != "" {
		return holdSilence, "silence " + name, name
	}
	switch {
	case a.Blocked:
		return b.hold, b.reason, b.parent
	case a.Stale:
		return holdParentRecovery, "the node's parents have recovered; waiting for the next check", ""
	case b.wait == 0:
	case !a.Open() && a.Hold == "" && len(a.Notified)+len(a.Closed) > 0: // only its end is left, which does not wait
	case !passed(p.now, a.HoldUntil, b.wait):
		return holdParentRecovery, "the node's parents have just recovered", ""
	case !passed(p.now, a.Since.Add(b.wait), b.wait):
		if s.v3() {
			return holdParentCheck, "waiting in case the node or its parents are down", ""
		}
		return holdParentCheck, awaitingParents, ""
	}
	return "", "", ""
}

// AwaitsCheck reports whether the alert is withheld until its monitor sends [Signal.Confirm].
func (a *Alert) AwaitsCheck() bool { return a.Stale && !a.Blocked }

// AwaitsParents reports whether the alert is withheld until the node's parents have been checked.
func (a *Alert) AwaitsParents() bool { return a.Hold == holdParentCheck }

func (s *State) confirm(a *Alert) {
	if a.AwaitsCheck() && !a.Quiet() {
		a.Stale = false
		s.touch(a)
	}
}

// Silenced reports whether a silence withholds the alert.
func (a *Alert) Silenced() bool { return a.Hold == holdSilence }

// OwnSilence starts the name of the silence of a single alert.
const OwnSilence = "alert-"

// HasOwnSilence reports whether the alert is withheld by a silence that covers nothing else.
func (a *Alert) HasOwnSilence() bool {
	return a.Silenced() && strings.HasPrefix(a.WithheldBy, OwnSilence)
}

// HideParents removes the parents that a reader may not see, and their dependencies' names, from the alert.
func (a *Alert) HideParents(visible func(futago.FacilityID) bool) {
	const reason = "the node's parents are down"
	if a.Hold == holdParentDown && !visible(futago.FacilityID(a.WithheldBy)) {
		a.Withheld, a.WithheldBy = reason, ""
	}
	a.History = slices.Clone(a.History)
	for i, e := range a.History {
		if e.Parent != "" && !visible(futago.FacilityID(e.Parent)) {
			a.History[i].Text, a.History[i].Parent = "withheld: "+reason, ""
		}
	}
}

// withhold records a change of what withholds an alert.
func (s *State) withhold(a *Alert, now time.Time, hold Hold, reason, by string) {
	a.Withheld, a.Hold, a.WithheldBy = reason, hold, ""
	if hold == holdSilence || hold == holdParentDown {
		a.WithheldBy = by
	}
	s.touch(a)
	if reason == "" {
		return
	}
	line := s.log(a, now, "withheld: "+reason)
	if hold == holdParentDown {
		line.Parent = by
	}
}
