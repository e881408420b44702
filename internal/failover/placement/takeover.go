package placement

import (
	"slices"

	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

// takeoverIsNew reports whether the log does not know of this manager's takeover yet.
func (w *World) takeoverIsNew() bool {
	return w.Takeover.ID != "" && w.Takeover.ID != w.host(w.Leader.Peer()).Takeover
}

// unconfirmed reports whether a host may run groups under orders that this log lacks.
func (w *World) unconfirmed(h futago.MemberID) bool {
	if h == w.Leader.Peer() && w.takeoverIsNew() {
		return !w.Takeover.Off
	}
	return w.host(h).Unconfirmed
}

// seized reports whether a host is that of this manager, which has taken over by force.
func (w *World) seized(h futago.MemberID) bool {
	logged := w.host(w.other(h)).Takeover != ""
	return h == w.Leader && (logged || w.takeoverIsNew())
}

// continues reports whether a host still runs a group under its grant, which has then never been anywhere else.
func (w *World) continues(g *futago.Group, s *futago.GroupState, h futago.MemberID) bool {
	on := w.on(h, g.Name)
	return s.Host == h && on.Grant == s.Grant && live(on) && on.Phase != futago.GroupStopping
}

// mayCollide reports whether a host must not start a group, because the other is unconfirmed.
func (w *World) mayCollide(g *futago.Group, s *futago.GroupState, h futago.MemberID) bool {
	return w.unconfirmed(w.other(h)) && observes(g, s, w.other(h)) && !w.continues(g, s, h)
}

// awaitsSeizer reports whether a host must not start a group, because the host that has taken over
// has yet to report that it runs none of it. That one too may have a grant that the log has lost.
func (w *World) awaitsSeizer(g *futago.Group, s *futago.GroupState, h futago.MemberID) bool {
	other := w.other(h)
	mayRun := w.heard[other].At.IsZero() || live(w.on(other, g.Name))
	return s.Adopts && w.seized(other) && observes(g, s, other) && mayRun && !w.continues(g, s, h)
}

// unconfirmedFor returns the host whose confirmation a group's start or lost stop waits for, or "".
func (p *planner) unconfirmedFor(g *futago.Group, s *futago.GroupState) futago.MemberID {
	repeatsStop := s.Adopts && s.Awaits && s.Leaving
	for _, h := range g.HostList() {
		if (s.Wanted || repeatsStop) && p.mayCollide(g, s, h) {
			return p.other(h)
		}
	}
	return ""
}

// recordTakeover logs this manager's takeover, so that the wait outlasts its leadership.
func (p *planner) recordTakeover() {
	if !p.takeoverIsNew() {
		return
	}
	h := p.host(p.Leader.Peer())
	h.Takeover = p.Takeover.ID
	h.Unconfirmed = !p.Takeover.Off && len(p.Groups) > 0
	switch {
	case h.Unconfirmed:
		p.recordHost(h, groupfact.HostUnconfirmed.New())
	case p.Takeover.Off:
		p.endExemptions(h.Host)
		p.recordHost(h, groupfact.HostConfirmedOff.New(""))
	default:
		p.recordHost(h, nil)
	}
}

// endExemptions withdraws the exemptions of a host that is off, without its acknowledgement.
func (p *planner) endExemptions(h futago.MemberID) {
	for _, s := range p.States {
		if s.Host == h && mayBeExempt(&s) {
			s.Exempt, s.ExemptionEnds = false, false
			p.record(s)
		}
	}
}

// confirm ends the wait for a host that is off, or follows this log's orders.
func (p *planner) confirm(h futago.GroupHostState) {
	ungranted := func(on futago.GroupOnHost) bool {
		s := p.state(on.Group)
		if s == nil {
			return live(on)
		}
		// Each history counts its own steps, so the host may have acknowledged the lost one's orders.
		lostExemption := s.Host == h.Host && on.Exempt && !mayBeExempt(s)
		return live(on) && (s.Host != h.Host || s.Grant != on.Grant) || lostExemption
	}
	follows := p.well(h.Host, p.now) && p.current(h.Host) && !slices.ContainsFunc(p.heard[h.Host].Groups, ungranted)
	if h.Unconfirmed && (follows || p.off(h.Host)) {
		h.Unconfirmed = false
		var news *futago.Fact
		if p.pair.OfManagers() {
			news = groupfact.HostAccounted.New()
		}
		p.recordHost(h, news)
	}
}
