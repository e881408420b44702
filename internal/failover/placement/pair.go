package placement

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// ChangePair says whose groups and hosts the world has. The default is the managers' pair.
// The groups of any other must name their hosts; see [groupdef.Pair.Resolve].
func (w *World) ChangePair(p groupdef.Pair) {
	for _, h := range w.pair.Without(p) {
		delete(w.heard, h)
		delete(w.missed, h)
	}
	w.pair = p
}

// other returns the peer of a host.
func (w *World) other(h futago.MemberID) futago.MemberID { return w.pair.Other(h) }

// longestGap is the longest time between two reports of a host that has stayed in contact.
// Both nodes of a pair can be out of a working leader's reach, and they return at different times.
func (w *World) longestGap() time.Duration {
	if w.pair.OfManagers() {
		return w.Lease
	}
	return w.Lease / 2
}

// silentTogether reports whether a host fell silent too while its peer's lease ran out at lost.
// The leader may then be at fault, and the hosts may be renewing each other's leases.
func (w *World) silentTogether(h futago.MemberID, lost time.Time) bool {
	return w.heard[h].At.Before(lost.Add(-w.Lease / 2))
}

// neverReported explains the silence of a node that has not opted in, or returns nil.
func (w *World) neverReported(h futago.MemberID) *futago.Fact {
	if w.pair.OfManagers() || w.host(h).Agent != "" {
		return nil
	}
	return groupfact.NeverReported.New()
}

// appendPeer adds the identity of a node's peer to what the revision of its orders covers.
func (w *World) appendPeer(content []byte, h futago.MemberID) []byte {
	if w.pair.OfManagers() {
		return content
	}
	peer := w.host(w.other(h))
	for _, part := range [...]string{string(w.pair.Hosts()[0]), string(peer.Host), peer.Agent, string(w.host(h).LostPeer)} {
		content = append(append(content, part...), 0)
	}
	return content
}

// RefuseSuccessor says why a host with a new identity cannot take the place of a node, or returns nil.
// It would inherit the node's grants, so it must be the one that runs those groups.
func (w *World) RefuseSuccessor(r *futago.GroupReport, now time.Time) *futago.Fact {
	switch {
	case w.Continues(r):
		return nil
	case w.host(r.Host).Agent != "" && now.Before(w.silentFrom(r.Host)):
		return groupfact.NodeCloned.New(r.Host)
	}
	for _, s := range w.States {
		runs := func(on futago.GroupOnHost) bool { return on.Group == s.Group && on.Grant >= s.Grant && live(on) }
		if s.Host == r.Host && !slices.ContainsFunc(r.Groups, runs) {
			return groupfact.NodeHoldsGroup.New(r.Host, s.Group)
		}
	}
	return nil
}

// Continues reports whether a report is from the process that its host has reported with last.
func (w *World) Continues(r *futago.GroupReport) bool {
	return r.Instance != "" && r.Instance == w.heard[r.Host].Instance
}

// awaitsConfirmation says that a group waits for an unconfirmed host.
func (w *World) awaitsConfirmation(g *futago.Group, h futago.MemberID) *futago.Fact {
	if w.pair.OfManagers() {
		return groupfact.AwaitsSeizedHost.New(h, g.Name)
	}
	return groupfact.AwaitsNode.New(h, g.Name)
}
