package placement

import (
	"slices"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// mayBeExempt reports whether a group's host may be running it without a lease, although it is not held.
func mayBeExempt(s *futago.GroupState) bool { return s.Exempt || s.ExemptionEnds }

// endsQuorum reports whether a host is going down, and no leader will remain without its manager.
func (w *World) endsQuorum(h futago.MemberID) bool {
	return w.Quorum == groupdef.BothManagers && w.heard[h].Leaving
}

// lingers reports whether such a host must wait for the other to learn of an exemption.
func (w *World) lingers(h futago.MemberID) bool {
	unprotected := func(s futago.GroupState) bool {
		return s.Wanted && s.Host != "" && !w.on(w.other(h), s.Group).Exempt
	}
	return w.endsQuorum(h) && !w.heard[w.other(h)].Leaving && slices.ContainsFunc(w.States, unprotected)
}

// irreplaceable reports whether a lease could only stop a group on a host, and never let it fail over.
func (p *planner) irreplaceable(g *futago.Group, h futago.MemberID) bool {
	other := p.other(h)
	onlyHost := p.Quorum == groupdef.OneManager || !slices.Contains(g.HostList(), other)
	if !p.pair.OfManagers() {
		return onlyHost || p.inMaintenance(other) && p.isAway(other)
	}
	return onlyHost || p.endsQuorum(other) && p.well(other, p.now) || p.lastHost(h)
}

func (p *planner) inMaintenance(h futago.MemberID) bool { return !p.Conditions[h].Maintenance.IsZero() }

// isAway reports whether a host is silent, and has no orders that this log lacks.
func (p *planner) isAway(h futago.MemberID) bool {
	return !p.unconfirmed(h) && !p.now.Before(p.silentFrom(h))
}

// isExpected reports whether a host can take groups over, or must be able to as soon as it returns. A new
// leader has not heard either host, so silence alone ends no exemption.
func (p *planner) isExpected(h futago.MemberID) bool {
	return p.stays(h) || !p.pair.OfManagers() && !p.inMaintenance(h)
}

// lastHost reports whether no other manager could lead, and no other host could renew a lease.
// Only a forced takeover can then move a group without this log, and that waits for this host.
func (p *planner) lastHost(h futago.MemberID) bool {
	alone := p.Quorum == groupdef.LastManager && h == p.Leader
	return alone && p.isAway(p.other(h))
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
	case s.Exempt && !needed && p.isExpected(p.other(s.Host)):
		s.Exempt = false
		s.ExemptionEnds = true
	case s.ExemptionEnds && p.current(s.Host) && !p.on(s.Host, g.Name).Exempt:
		s.ExemptionEnds = false
	default:
		return
	}
	p.record(s)
}
