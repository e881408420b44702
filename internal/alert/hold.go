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
	b := p.dependency(a, s.critical)
	if blocked := b.hold != ""; blocked != a.Blocked {
		a.Blocked, a.HoldUntil = blocked, p.now.Add(b.wait)
		a.Stale = a.Source == FromMonitor && s.v3()
		s.touch(a)
	}
	if reason := p.silence(a); reason != "" {
		return holdSilence, reason
	}
	switch {
	case a.Blocked:
		return b.hold, b.reason
	case a.Stale:
		return holdParentRecovery, "the node's parents have recovered; waiting for the next check"
	case b.wait == 0:
	case !a.Open() && a.Hold == "" && len(a.Notified)+len(a.Closed) > 0: // only its end is left, which does not wait
	case !passed(p.now, a.HoldUntil, b.wait):
		return holdParentRecovery, "the node's parents have just recovered"
	case !passed(p.now, a.Since.Add(b.wait), b.wait):
		if s.v3() {
			return holdParentCheck, "waiting in case the node or its parents are down"
		}
		return holdParentCheck, awaitingParents
	}
	return "", ""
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

// Silenced reports whether a silence withholds the alert. Below version 3 only the reason is stored.
func (a *Alert) Silenced() bool {
	return a.Hold == holdSilence || a.Hold == "" && strings.HasPrefix(a.Withheld, "silence ")
}

// HideParents removes the parents that a reader may not see, and their dependencies' names, from the alert's texts.
func (a *Alert) HideParents(visible func(futago.FacilityID) bool) {
	hide := func(prefix, text string) string {
		rest, down := strings.CutSuffix(text, " is down")
		if down && strings.HasPrefix(rest, prefix+"dependency ") && !visible(futago.FacilityID(rest[strings.LastIndexByte(rest, ' ')+1:])) {
			return prefix + "the node's parents are down"
		}
		return text
	}
	a.Withheld, a.History = hide("", a.Withheld), slices.Clone(a.History)
	for i := range a.History {
		a.History[i].Text = hide("withheld: ", a.History[i].Text)
	}
}
