package agents

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Twins are two nodes that match one host by the same address, as those of two sites behind NAT do.
// An agent with an ordinary token keeps the one that it has served first, and the other waits for its own agent.

// recordInterval is the least time between two records of a host whose addresses alone have changed.
const recordInterval = time.Minute

// withoutTwins returns the nodes that an agent serves among those that match its host, and the twins
// of those. ambiguous has the twins of which it has served none. The caller holds mu.
func (l *List) withoutTwins(a futago.Agent, p futago.AgentPoll, matched []futago.FacilityID) (own, twins, ambiguous []futago.FacilityID) {
	if a.Host == nil || len(p.Facilities) > 0 {
		return matched, nil, nil
	}
	held := slices.DeleteFunc(slices.Clone(matched), func(id futago.FacilityID) bool { return !l.hasServed(a, id) })
	for _, id := range matched {
		switch {
		case slices.Contains(held, id):
			own = append(own, id)
		case slices.Contains(a.Host.Twins, id), l.hasTwin(id, held, p.Addresses):
			twins = append(twins, id)
		case l.hasTwin(id, matched, p.Addresses):
			ambiguous = append(ambiguous, id)
		default:
			own = append(own, id)
		}
	}
	return own, twins, ambiguous
}

func (l *List) hasServed(a futago.Agent, id futago.FacilityID) bool {
	s := l.all[a.ID]
	return slices.Contains(a.Host.Nodes, id) || s != nil && slices.Contains(s.serves, id)
}

// hasTwin reports whether a node matches a host by the same fixed address as one of some other nodes.
func (l *List) hasTwin(id futago.FacilityID, others []futago.FacilityID, ofHost []netip.Addr) bool {
	if len(others) == 0 || len(others) == 1 && others[0] == id {
		return false
	}
	mine := l.fixedAddresses(id, ofHost)
	return slices.ContainsFunc(others, func(other futago.FacilityID) bool {
		isMine := func(a netip.Addr) bool { return slices.Contains(mine, a) }
		return other != id && slices.ContainsFunc(l.fixedAddresses(other, ofHost), isMine)
	})
}

// fixedAddresses returns the addresses by which a node matches a host, except those that float.
// A node that has the names of several hosts moves between them, so all of its addresses float.
func (l *List) fixedAddresses(id futago.FacilityID, ofHost []netip.Addr) []netip.Addr {
	n, _ := l.o.Index.Node(id)
	if len(shortNames(n.HostNames)) > 1 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(n.Addresses), func(a netip.Addr) bool {
		return !slices.Contains(ofHost, a) || l.o.Index.Floats(a)
	})
}

// OwnAddresses returns those of a host's addresses that its node may have, because they stay with the host.
func (l *List) OwnAddresses(ofHost []netip.Addr) []netip.Addr {
	return slices.DeleteFunc(slices.Clone(ofHost), l.o.Index.Floats)
}

// twinsProblem explains why an agent serves none of some twins, or returns "".
func twinsProblem(own, twins, ambiguous []futago.FacilityID) string {
	const advice = "enrol it with a token for its own (futago token agent --facility %s)"
	switch {
	case len(ambiguous) > 0:
		return fmt.Sprintf("the nodes %s have the same name and address, so it serves none of them; "+advice, some(ambiguous), ambiguous[0])
	case len(own) == 0 && len(twins) > 0:
		return fmt.Sprintf("node %s waits for another host with the same name and address; if it is this host's, "+advice, twins[0], twins[0])
	}
	return ""
}

// HostToRecord returns what must be stored about an agent before its poll is answered, or nil.
func (l *List) HostToRecord(a futago.Agent, p futago.AgentPoll) *futago.AgentHost {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.leads || p.Trial {
		return nil
	}
	var old futago.AgentHost
	if a.Host != nil {
		old = *a.Host
	}
	next := futago.AgentHost{Addresses: p.Addresses, At: l.now().UTC()}
	if len(a.Facilities) == 0 {
		matched, _ := l.unreserved(a, p)
		own, twins, _ := l.withoutTwins(a, p, matched)
		next.Nodes, next.Twins = l.existing(old.Nodes, own), l.existing(old.Twins, twins)
	}
	hasNewNodes := !slices.Equal(next.Nodes, old.Nodes) || !slices.Equal(next.Twins, old.Twins)
	hasNewAddresses := !slices.Equal(next.Addresses, old.Addresses) && next.At.Sub(old.At).Abs() >= recordInterval
	if !old.At.IsZero() && !hasNewNodes && !hasNewAddresses {
		return nil
	}
	return &next
}

// existing returns the nodes of two lists in order, without those that have been removed.
func (l *List) existing(recorded, current []futago.FacilityID) []futago.FacilityID {
	all := slices.Concat(recorded, current)
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(id futago.FacilityID) bool {
		_, exists := l.o.Index.Node(id)
		return !exists
	})
}

// LooksLike reports whether a host has a name of an enrolled agent, and all the addresses that it has last reported.
func LooksLike(other *futago.Agent, names []string, addresses []netip.Addr) bool {
	if other.Host == nil || len(other.Host.Addresses) == 0 {
		return false
	}
	hasName := slices.ContainsFunc(other.KnownAs, func(known string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, known) })
	})
	lacks := func(a netip.Addr) bool { return !slices.Contains(addresses, a) }
	return hasName && !slices.ContainsFunc(other.Host.Addresses, lacks)
}

// TakesPlaceOf reports whether a new agent is meant for the nodes of an enrolled one with a host that looks alike.
func TakesPlaceOf(a, other *futago.Agent) bool {
	if len(a.Facilities) == 0 {
		return len(other.Facilities) == 0
	}
	return slices.ContainsFunc(a.Facilities, func(id futago.FacilityID) bool {
		return slices.Contains(other.Facilities, id) || slices.Contains(other.Host.Nodes, id)
	})
}
