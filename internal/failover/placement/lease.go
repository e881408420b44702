package placement

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// longestRun is how long a group may still run after its last renewal.
func (w *World) longestRun(s *futago.GroupState) time.Duration {
	return max(w.longestLease(s.Host), s.Lease.D()) + s.Within.D()
}

// lostFrom is when a group gives up its silent host.
func (w *World) lostFrom(g *futago.Group, h futago.MemberID) time.Time {
	if w.off(h) {
		return w.last(h)
	}
	from := w.last(h).Add(max(w.Lease, g.Lease.D()))
	// If neither host was heard, the leader was at fault. The first to return must not win the group.
	back := w.heard[w.other(h)].Since
	wasInReach := !w.heard[h].At.IsZero() || !w.pair.OfManagers() // a manager's host may have caused the election
	if wasInReach && back.Add(w.Lease).After(from) {
		return back.Add(w.Lease)
	}
	overdue := w.missed[h].Add(w.Lease / 3)
	if overdue.After(from) {
		return overdue
	}
	return from
}

// lapsed returns [futago.GroupState.Lapsed] for the end of the current grant.
func (w *World) lapsed(s *futago.GroupState, confirmed bool) futago.Duration {
	other := w.on(w.other(s.Host), s.Group)
	otherStopped := w.off(w.other(s.Host)) || other.Grant == s.Grant && !live(other)
	switch {
	case !confirmed:
		return max(s.Lapsed, futago.Duration(w.longestRun(s)))
	case confirmed && otherStopped:
		return 0
	}
	return s.Lapsed
}
