package placement

import (
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

// checkPeer compares the peer that a node reports after a lost history with the one in the log. Another
// peer may run groups on this node's promises, so the node keeps it until it reports as a part of the pair.
func (p *planner) checkPeer(h futago.GroupHostState) {
	heard, other := p.heard[h.Host], p.host(p.other(h.Host))
	switch {
	case h.PeerUnchecked && !heard.At.IsZero():
		h.PeerUnchecked, h.LostPeer = false, ""
		if heard.Peer.Agent != "" && heard.Peer.Agent != other.Agent {
			h.LostPeer = heard.Peer.Host
		}
		p.recordHost(h, nil)
	case h.LostPeer == other.Host && !p.heard[other.Host].At.IsZero():
		p.recordHost(withoutLostPeer(h), nil)
	}
}

// withoutLostPeer returns a node that is to learn its peer from the log. That one starts nothing until it has.
func withoutLostPeer(h futago.GroupHostState) futago.GroupHostState {
	h.LostPeer, h.Unconfirmed = "", true
	return h
}

// ConfirmOff returns the next state of a host once an operator has said that the host off is powered off.
// It reports whether that ends a wait.
func ConfirmOff(h futago.GroupHostState, off futago.MemberID) (_ futago.GroupHostState, awaited bool) {
	h.Step++
	switch {
	case h.LostPeer == off:
		return withoutLostPeer(h), true
	case h.Host == off && h.Unconfirmed:
		h.Unconfirmed = false
		return h, true
	}
	return h, false
}

// LostPeer says that a node of the pair keeps a peer from a lost history, or returns nil. No group starts meanwhile.
func (w *World) LostPeer() *futago.Fact {
	for _, h := range w.Hosts {
		if h.LostPeer == "" {
			continue
		}
		group := "GROUP"
		if len(w.Groups) > 0 {
			group = w.Groups[0].Name
		}
		return groupfact.PeerLost.New(h.Host, h.LostPeer, h.Pair, group)
	}
	return nil
}

func (w *World) awaitsLostPeer() bool { return w.LostPeer() != nil }

// mayBeSuperseded reports whether a lost peer may have taken a group over from the host that has it in the log.
func (w *World) mayBeSuperseded(g *futago.Group, s *futago.GroupState) bool {
	return s.Adopts && s.Host != "" && w.awaitsLostPeer() && !w.continues(g, s, s.Host)
}

// isSuperseded reports whether such a grant is to end, so that the lost peer's can be adopted. A
// silent node keeps it if it is the one that the lost peer gives promises to.
func (p *planner) isSuperseded(g *futago.Group, s *futago.GroupState) bool {
	if s.Leaving || pinned(s) || !p.mayBeSuperseded(g, s) {
		return false
	}
	replaced := p.host(s.Host).LostPeer == "" && !p.now.Before(p.lostFrom(g, s.Host))
	return replaced || p.well(s.Host, p.now)
}
