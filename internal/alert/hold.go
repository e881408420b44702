package alert

import (
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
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
	holdCauseOpen      Hold = "cause-open"
	holdDisplaced      Hold = "displaced"
	holdMaintenance    Hold = "maintenance"
	holdPlanned        Hold = "planned"
)

// ofCause reports whether the hold applies only to the channels that know the alert's cause.
func (h Hold) ofCause() bool {
	return h == holdNodeDown || h == holdParentDown || h == holdCauseOpen || h == holdParentRecovery
}

// withholding says from which channels an alert is withheld now, and why. The zero value withholds nothing.
type withholding struct {
	hold   Hold
	reason string
	by     string // the silence or parent
	// only, if set, leaves the other channels free.
	only []string
}

func (w withholding) allows(channel string) bool {
	return w.reason == "" || w.only != nil && !slices.Contains(w.only, channel)
}

// total reports whether it withholds the alert from all channels.
func (w withholding) total() bool { return w.reason != "" && w.only == nil }

// maxPostponed is how long an event's alert that has ended waits for its own node to be up.
const maxPostponed = 10 * time.Minute

// postponed reports whether an alert has ended while it was withheld, and is yet to be told: an
// agent delivers the events of an outage just before its node is known to be up again.
func (p *policy) postponed(a *Alert, hold Hold) bool {
	return !a.Open() && a.Source == FromRule && hold == holdNodeDown && p.now.Sub(a.ChangedAt).Abs() < maxPostponed
}

// withheld returns what keeps an alert from the channels of its routes now.
func (s *State) withheld(p *policy, a *Alert, routes []*Route) withholding {
	endedWithheld := !a.Open() && a.Withheld != "" && a.Hold != holdParentCheck && !p.postponed(a, a.Hold)
	if endedWithheld {
		return withholding{hold: a.Hold, reason: a.Withheld, by: a.WithheldBy}
	}
	b := p.blockingOf(a)
	s.noteCauses(a, p.now, b)
	var channels []string
	if a.Blocked || a.WithheldFrom != nil || a.Explainers != nil {
		channels = p.audience(a, routes)
	}
	w := s.causeWithholding(p, a, b, channels)
	silence := s.silenceOf(p, a)
	waiting, explainer := s.awaitExplainers(p, a, routes, silence != "" || a.Maintained())
	if silence != "" {
		return withholding{hold: holdSilence, reason: "silence " + silence, by: silence}
	}
	node := s.maintainedNode(p, a)
	planned := s.planned(p, a)
	switch {
	case node != "":
		return withholding{hold: holdMaintenance, reason: "maintenance of node " + node, by: node}
	case planned.total():
		return planned
	case w.reason != "" && !slices.ContainsFunc(channels, w.allows):
		w.only = nil
	case p.awaitsCause(a, b):
		return withholding{hold: holdParentCheck, reason: "waiting in case the node or its parents are down"}
	case p.awaitsPoll(a):
		return withholding{hold: holdParentCheck, reason: "waiting for a poll of the device"}
	case p.awaitsRelapse(a):
		return withholding{hold: holdParentCheck, reason: "waiting in case the link's earlier alert continues"}
	case waiting != nil:
		return w.alsoAwaiting(waiting, explainer, channels)
	}
	return w
}

// noteCauses starts the wait for an alert's own recovery whenever one of its causes ends. Others may remain
// that explain nothing, as when two monitors each take their node for down.
func (s *State) noteCauses(a *Alert, now time.Time, b blocking) {
	blocked := len(b.causes) > 0
	if blocked == a.Blocked && len(b.causes) == a.Causes {
		return
	}
	causeEnded := len(b.causes) < a.Causes || a.Blocked && !blocked
	if causeEnded {
		a.HoldUntil = now.Add(b.wait)
		a.Stale = a.Source == FromMonitor
	}
	a.Blocked, a.Causes = blocked, len(b.causes)
	s.touch(a)
}

// audience returns the sorted channels that routes lead an alert to, or that it has notified.
func (p *policy) audience(a *Alert, routes []*Route) []string {
	channels := slices.Concat(p.channelsOf(a, routes), a.Closed)
	for _, n := range a.Notified {
		channels = append(channels, n.Channel)
	}
	slices.Sort(channels)
	return slices.Compact(channels)
}

// awaitsCause reports whether an alert's problem, or its loss of data, is younger than the wait of its dependencies.
// The wait continues while only some of the parents' down monitors have failed.
func (p *policy) awaitsCause(a *Alert, b blocking) bool {
	if a.Hold == holdParentCheck && b.wait > 0 && !passed(p.now, b.undecided, maxUndecided) {
		return true
	}
	if a.Source == FromMonitor && a.Condition == OnBattery && !a.NoData { // the UPS has answered, and each minute counts
		return false
	}
	onlyEndLeft := !a.Open() && a.Hold == "" && len(a.Notified)+len(a.Closed) > 0
	return b.wait > 0 && !onlyEndLeft && !passed(p.now, a.waitsSince().Add(b.wait), b.wait)
}

// waitsSince returns when the wait of an alert's dependencies began.
func (a *Alert) waitsSince() time.Time {
	if a.NoData && len(a.Notified) > 0 && a.DataChangedAt.After(a.Since) {
		return a.DataChangedAt
	}
	return a.Since
}

// causeWithholding returns the channels that know an alert's cause, and keeps them in the alert.
// After the cause has ended, they wait for the alert's own recovery. If that comes, they never hear of it.
func (s *State) causeWithholding(p *policy, a *Alert, b blocking, channels []string) (w withholding) {
	if slices.Contains(a.WithheldFrom, allChannels) {
		a.WithheldFrom = channels
	}
	w = p.afterCause(a, b)
	for _, channel := range channels {
		if c, _ := p.explanation(a, channel); c != nil {
			w = withholding{c.hold, c.reason, c.parent, withChannel(w.only, channel)}
		}
	}
	if !slices.Equal(w.only, a.WithheldFrom) {
		s.noteWithheldFrom(a, p.now, w, len(w.only) < len(channels))
	}
	return w
}

// afterCause returns what keeps an alert from the channels that have known a cause which has ended.
func (p *policy) afterCause(a *Alert, b blocking) withholding {
	ended := !a.Open() && (a.Source != FromRule || a.ReportedBy != 0)
	hold, reason := holdParentRecovery, ""
	switch {
	case len(a.WithheldFrom) == 0, a.Blocked && a.HoldUntil.IsZero():
		return withholding{}
	case a.wasExplainedIncident() && !a.Blocked:
		hold, reason = holdCauseOpen, "the alert of its service has reported this fault"
	case ended && a.ReportedBy != 0:
		hold, reason = holdCauseOpen, "another alert has reported this fault"
	case a.Stale && a.Open() && (a.Explainers != nil || a.Condition != ""):
		reason = "its cause has ended; waiting for the next check"
	case a.Stale && a.Open():
		reason = "the node's parents have recovered; waiting for the next check"
	case a.Open() && len(a.Ties) > 0 && !passed(p.now, a.HoldUntil.Add(tieRecovery), b.wait+tieRecovery):
		reason = "its cause has ended; waiting for the next check"
	case ended || b.wait > 0 && !passed(p.now, a.HoldUntil, b.wait):
		reason = "the node's parents have just recovered"
	default:
		return withholding{}
	}
	return withholding{hold: hold, reason: reason, only: a.WithheldFrom}
}

// withChannel returns a sorted list of channels that has one more. It does not change the list.
func withChannel(list []string, channel string) []string {
	at, found := slices.BinarySearch(list, channel)
	if found {
		return list
	}
	return slices.Insert(slices.Clone(list), at, channel)
}

// noteWithheldFrom also names the channels in the history if they are only some of the alert's.
func (s *State) noteWithheldFrom(a *Alert, now time.Time, w withholding, some bool) {
	for _, channel := range w.only {
		if some && !slices.Contains(a.WithheldFrom, channel) {
			s.log(a, now, "withheld from channel "+channel+": "+w.reason).Parent = w.by
		}
	}
	a.WithheldFrom = w.only
	s.touch(a)
}

// AwaitsCheck reports whether the alert is withheld until its monitor sends [Signal.Confirm].
func (a *Alert) AwaitsCheck() bool { return a.Stale }

// AwaitsParents reports whether the alert is withheld until the node's parents have been checked.
func (a *Alert) AwaitsParents() bool { return a.Hold == holdParentCheck }

func (s *State) confirm(a *Alert, sig Signal) {
	s.followExplainers(a, sig)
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
func (s *State) withhold(a *Alert, now time.Time, w withholding) {
	a.Withheld, a.Hold, a.WithheldBy = w.reason, w.hold, w.by
	s.touch(a)
	if w.reason == "" {
		return
	}
	line := s.log(a, now, "withheld: "+w.reason)
	if w.hold == holdParentDown {
		line.Parent = w.by
	}
}
