package alert

import (
	"strings"
	"time"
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

const awaitingParents = "waiting for the next check of the node's parents"

// restoreHold reads an alert that was stored below version 3, which has only the text. Plan
// works out the hold of an open alert again.
func (a *Alert) restoreHold() {
	switch {
	case a.Hold != "" || a.Open():
	case a.Withheld == awaitingParents:
		a.Hold = holdParentCheck
	case a.Blocked && strings.HasSuffix(a.Withheld, ": "+a.Node+" is down"):
		a.Hold = holdNodeDown
	}
}

// maxPostponed is how long an event's alert that has ended waits for its own node to be up.
const maxPostponed = 10 * time.Minute

// postponed reports whether an alert has ended while it was withheld, and is yet to be told: an
// agent delivers the events of an outage just before its node is known to be up again.
func (p *policy) postponed(a *Alert, hold Hold) bool {
	return !a.Open() && a.Source == FromRule && hold == holdNodeDown && p.now.Sub(a.ChangedAt).Abs() < maxPostponed
}

// withheld returns why an alert must not be notified now, or "".
func (s *State) withheld(p *policy, a *Alert) (_ Hold, reason string) {
	if !a.Open() && a.Withheld != "" && a.Hold != holdParentCheck && !p.postponed(a, a.Hold) {
		return a.Hold, a.Withheld // it ended while it was withheld
	}
	if reason := p.silence(a); reason != "" {
		return holdSilence, reason
	}
	b := p.dependency(a, s.critical)
	if blocked := b.hold != ""; blocked != a.Blocked {
		a.Blocked, a.HoldUntil = blocked, p.now.Add(b.wait)
		s.touch(a)
	}
	switch {
	case a.Blocked || b.wait == 0:
		return b.hold, b.reason
	case !passed(p.now, a.HoldUntil, b.wait):
		return holdParentRecovery, "the node's parents have just recovered"
	case !passed(p.now, a.Since.Add(b.wait), b.wait):
		return holdParentCheck, awaitingParents
	}
	return "", ""
}

// Silenced reports whether a silence withholds the alert. Below version 3 only the reason is stored.
func (a *Alert) Silenced() bool {
	return a.Hold == holdSilence || a.Hold == "" && strings.HasPrefix(a.Withheld, "silence ")
}
