package placement

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// Adopts reports whether a host knows of a grant, a stop or a peer that the log has lost, and is
// about to record. It must get no orders until then, because they would undo that.
func (w *World) Adopts(h futago.MemberID) bool {
	if w.host(h).PeerUnchecked {
		return true
	}
	for i := range w.Groups {
		g := &w.Groups[i]
		s := w.state(g.Name)
		if s != nil && (w.adoptable(g, s, h) || w.lostStop(g, s, h)) {
			return true
		}
	}
	return false
}

// adoptable reports whether only this host runs a group, under a grant or hold that the log lacks.
func (w *World) adoptable(g *futago.Group, s *futago.GroupState, h futago.MemberID) bool {
	if !s.Adopts || !slices.Contains(g.HostList(), h) {
		return false
	}
	on, other := w.on(h, g.Name), w.other(h)
	lostHold := s.Host == h && !s.Leaving && on.Held && !pinned(s)
	restored := s.Host == "" && s.Awaits
	logged := s.Host == h && on.Grant == s.Grant
	lostChange := logged && !s.Leaving && lostDefinition(g, on)
	otherWaits := w.unconfirmed(h) || w.seized(h)
	ofOtherHistory := !logged && otherWaits // each history has counted its own grants
	sameNumber := on.Grant == s.Grant && (restored || lostHold || lostChange)
	lostGrant := on.Grant > s.Grant || sameNumber || ofOtherHistory || restored && groupdef.IsPlaceholder(g)
	otherOrdered := s.Host == other && !s.Leaving && !otherWaits && !w.heard[other].At.IsZero()
	return w.keepsRunning(g, h) && lostGrant && !otherOrdered && !live(w.on(other, g.Name))
}

// lostDefinition reports whether a host runs a later definition than the log has.
func lostDefinition(g *futago.Group, on futago.GroupOnHost) bool {
	return on.Revision > g.Revision || groupdef.IsPlaceholder(g)
}

// Unconfirmed reports whether a host may run groups under orders that this log lacks.
func (w *World) Unconfirmed(h futago.MemberID) bool { return w.unconfirmed(h) }

// noteSilentHost says that a group which a lost history has left without a grant may not be stopped.
func (p *planner) noteSilentHost(g *futago.Group, s *futago.GroupState) {
	if s.Adopts && s.Awaits && p.awaitsLostPeer() {
		p.problem(g, p.LostPeer())
		return
	}
	for _, h := range g.HostList() {
		if s.Adopts && s.Awaits && p.unconfirmed(h) && !p.well(h, p.now) {
			p.problem(g, groupfact.MayStillRun.New(h, g.Name))
		}
	}
}

// RefuseStop says why a group that a lost history has left without a grant cannot count as stopped, or
// returns nil. No order reaches a silent host that may still run it.
func RefuseStop(g *futago.Group, s *futago.GroupState, hosts []futago.GroupHostState) error {
	if !s.Adopts || !s.Awaits || s.Host != "" {
		return nil
	}
	for _, h := range hosts {
		if h.LostPeer != "" && h.Pair == g.Pair {
			return groupfact.PeerLost.Error(futago.CodeConflict, h.Host, h.LostPeer, h.Pair, g.Name)
		}
		if h.Unconfirmed && slices.Contains(g.HostList(), h.Host) {
			return groupfact.MayStillRun.Error(futago.CodeConflict, h.Host, g.Name)
		}
	}
	return nil
}

// keepsRunning reports whether a host runs a group, and is not about to stop it.
func (w *World) keepsRunning(g *futago.Group, h futago.MemberID) bool {
	on := w.on(h, g.Name)
	return live(on) && on.Phase != futago.GroupStopping && !w.heard[h].Leaving
}

// stoppedSince returns the time of a state in which an operator has stopped the group, or zero.
func stoppedSince(s *futago.GroupState) time.Time {
	if s.Wanted || s.Awaits {
		return time.Time{}
	}
	return s.Since
}

// lostStop reports whether a host has seen a stop that is later than the log's state, and no host runs the group.
func (w *World) lostStop(g *futago.Group, s *futago.GroupState, h futago.MemberID) bool {
	if !s.Adopts || !s.Wanted || !slices.Contains(g.HostList(), h) {
		return false
	}
	runs := func(x futago.MemberID) bool { return w.keepsRunning(g, x) }
	return w.heard[h].Stops[g.Name].After(s.Since) && !slices.ContainsFunc(g.HostList(), runs)
}

// afterLostStop returns the state of a group that was stopped in a lost history. It awaits an operator
// and can still be adopted, because a start may have followed that the reporting host has missed.
func afterLostStop(s futago.GroupState) futago.GroupState {
	s.Wanted, s.Awaits = false, true
	s.Held, s.Releasing = false, false // a held group cannot be stopped
	s.DefinitionLost = false
	s.To, s.Leaving = "", s.Host != ""
	return s
}

// recordAdoption logs the grant or the stop that a host reports. It ends the adoption once all
// the group's hosts follow this log.
func (p *planner) recordAdoption(g *futago.Group, s futago.GroupState) {
	if !s.Adopts {
		return
	}
	follow := !p.awaitsLostPeer()
	for _, h := range g.HostList() {
		if p.adoptable(g, &s, h) {
			next, why := adopted(g, s, h, p.on(h, g.Name)), groupfact.KeepsRunning.New(h)
			if next.DefinitionLost {
				why = groupfact.DefinitionLost.New(h, g.Name)
			}
			p.step(next, why)
			return
		}
		if p.lostStop(g, &s, h) {
			p.step(afterLostStop(s), groupfact.AwaitsStart.New(groupfact.StopLost.New(h)))
			return
		}
		follow = follow && p.well(h, p.now) && p.current(h)
	}
	if follow {
		s.Adopts = false
		p.record(s)
	}
}

// adopted returns the state that matches what a host is doing. A hold keeps an older definition from taking effect.
func adopted(g *futago.Group, s futago.GroupState, h futago.MemberID, on futago.GroupOnHost) futago.GroupState {
	return futago.GroupState{
		Group: s.Group, Step: s.Step, Wanted: true, Host: h, Grant: on.Grant, Event: futago.GroupStart,
		Within: max(s.Within, futago.Duration(g.Within())), Lease: max(s.Lease, g.Lease), Lapsed: s.Lapsed,
		Held: on.Held || lostDefinition(g, on), DefinitionLost: lostDefinition(g, on),
		Exempt: on.Exempt, Mirror: s.Mirror, Paused: s.Paused, Checked: s.Checked,
	}
}
