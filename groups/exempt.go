package groups

import (
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/private"
)

// SetQuorum says which members the leader depends on.
func (w *World) SetQuorum(_ private.Key, q groupdef.Quorum) { w.quorum = q }

// mayBeExempt reports whether a group's host may be running it without a lease, although it is not held.
func mayBeExempt(s *futago.GroupState) bool { return s.Exempt || s.ExemptionEnds }

// endsQuorum reports whether a host is going down, and no leader will remain without its manager.
func (w *World) endsQuorum(h futago.MemberID) bool {
	return w.promises && w.quorum == groupdef.BothManagers && w.heard[h].Leaving
}

// lingers reports whether such a host must wait for the other to learn of an exemption.
func (w *World) lingers(h futago.MemberID) bool {
	unprotected := func(s futago.GroupState) bool {
		return s.Wanted && s.Host != "" && !w.on(w.other(h), s.Group).Exempt
	}
	return w.endsQuorum(h) && !w.heard[w.other(h)].Leaving && slices.ContainsFunc(w.States, unprotected)
}

// irreplaceable reports whether a lease could only stop a group on a host, and never let it fail over.
// That follows from the managers' votes, so a node always needs a lease.
func (p *planner) irreplaceable(g *futago.Group, h futago.MemberID) bool {
	if !p.pair.OfManagers() {
		return false
	}
	other := p.other(h)
	onlyHost := p.quorum == groupdef.OneManager || !slices.Contains(g.HostList(), other)
	return p.promises && onlyHost || p.endsQuorum(other) && p.well(other, p.now) || p.lastHost(h)
}

// lastHost reports whether no other manager could lead, and no other host could renew a lease.
// Only a forced takeover can then move a group without this log, and that waits for this host.
func (p *planner) lastHost(h futago.MemberID) bool {
	alone := p.quorum == groupdef.LastManager && h == p.Leader
	return alone && !p.unconfirmed(p.other(h)) && !p.now.Before(p.silentFrom(p.other(h)))
}

// stays reports whether a host reports, and is not going down.
func (p *planner) stays(h futago.MemberID) bool { return p.well(h, p.now) && !p.heard[h].Leaving }

// recordExemption begins and ends a group's exemption from its lease.
func (p *planner) recordExemption(g *futago.Group, s futago.GroupState) {
	if s.Host == "" || s.Leaving {
		return
	}
	needed := p.irreplaceable(g, s.Host)
	switch {
	case needed && !s.Exempt && p.stays(s.Host):
		s.Exempt = true
		s.ExemptionEnds = false
	case s.Exempt && !needed && p.stays(p.other(s.Host)):
		s.Exempt = false
		s.ExemptionEnds = true
	case s.ExemptionEnds && p.current(s.Host):
		s.ExemptionEnds = false
	default:
		return
	}
	p.record(s)
}
