package alert

import (
	"slices"
	"time"
)

// An episode is one message and one end. A link that returns and fails again continues its alert.

const (
	// linkSettleTime is how long a link must stay up before its recovery is sent.
	linkSettleTime = 30 * time.Second
	// linkFlapCount replaces flapCount for a link: it flaps from its second return.
	linkFlapCount = 3
	// relapseWait is how long a new alert waits for a peer that has just recovered to fail again.
	relapseWait = 10 * time.Second
)

func (c PartCondition) isLink() bool {
	_, isLink := c.Port()
	return isLink
}

// mayResume reports whether the alert is of a link that has recovered, and no channel has heard so.
func (a *Alert) mayResume() bool {
	return a.Condition.isLink() && a.Priority == OK && a.Ending == Resolved && len(a.Closed) == 0
}

// settles reports whether an alert's recovery waits, because its link may fail again.
func (p *policy) settles(a *Alert) bool {
	return a.mayResume() && len(a.Notified) > 0 && !passed(p.now, a.ChangedAt.Add(linkSettleTime), linkSettleTime)
}

// resume opens the alert again that a signal's link had until a moment ago, and returns it. It returns nil if there is none.
func (s *State) resume(now time.Time, sig Signal) *Alert {
	if !sig.reportsProblem() || !sig.Condition.isLink() {
		return nil
	}
	peers := s.conditions.of(sig.Node, sig.Condition)
	i := slices.IndexFunc(peers, func(a *Alert) bool { return a.mayResume() && a.SignalledAs() == sig.Subject })
	if i < 0 {
		return nil
	}
	a := peers[i]
	a.Priority, a.ChangedAt = a.LastProblem().Priority, now
	a.Problem, a.Ending = nil, ""
	s.index(a)
	s.logSignal(a, now, "failing again", sig)
	s.continueEscalation(a, now)
	s.countFlap(a, now)
	return a
}

// awaitsRelapse reports whether a new alert waits for an earlier peer that is healthy now, and whose end is yet to be sent.
func (p *policy) awaitsRelapse(a *Alert) bool {
	if !a.Condition.isLink() || len(a.Notified) > 0 || passed(p.now, a.Since.Add(relapseWait), relapseWait) {
		return false
	}
	return slices.ContainsFunc(p.dependencies.conditions.peersOf(a), func(peer *Alert) bool {
		return peer.ID < a.ID && peer.Since.Before(a.Since) && (peer.Quiet() || peer.mayResume() && peer.ChangedAt.Before(a.Since))
	})
}

// needsNoEnd reports whether a channel has heard all of an alert that has ended: a restart has no recovery.
func (p *policy) needsNoEnd(a *Alert, channel string) bool {
	wasRestart := a.Condition == Restart && (a.Source == FromRule || a.Degraded)
	return wasRestart && p.Traits[channel].Stateless
}

// Over returns the alerts that a message reports as already over.
func (m *Message) Over() (ids []uint64) {
	for _, n := range m.Alerts {
		if n.Over() {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// dropEnds follows a message that has waited until some of its alerts were over. It has told their ends too.
func (s *State) dropEnds(now time.Time, channel string, over []uint64) {
	if len(over) == 0 {
		return
	}
	isNews := func(n Notice) bool { return !n.Priority.Closes() || !slices.Contains(over, n.ID) }
	for _, d := range slices.Clone(s.queueOf(channel).list) {
		if !slices.ContainsFunc(d.Alerts, isNews) {
			s.finish(now, d)
		}
	}
	for _, id := range over {
		if a := s.live[id]; a != nil && !a.Open() && a.notified(channel) >= 0 && !s.owes(channel, a.Subject) {
			i := a.notified(channel)
			a.Notified, a.Closed = slices.Delete(a.Notified, i, i+1), append(a.Closed, channel)
			s.touch(a)
		}
	}
}
