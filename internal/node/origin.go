package node

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// unregistered is what traps of no known node are from.
var unregistered = []futago.FacilityID{futago.ScopeUnregistered}

// Trap returns the nodes that a trap is from, in the order of their ids: several when a
// name or an address is that of several. It is [futago.ScopeUnregistered] when there are
// none, and nothing for Futago's own reports.
func (x *Index) Trap(t *futago.Trap) []futago.FacilityID { return x.Origin(t.Origin()) }

// Origin is [Index.Trap] for all traps of one origin.
func (x *Index) Origin(o futago.Origin) []futago.FacilityID {
	if o == (futago.Origin{}) {
		return nil
	}
	if at := x.from(o); len(at) > 0 {
		return at
	}
	return unregistered
}

// from returns the nodes that an origin is.
//
// A custom trap says which node it is about; an id that nobody has is no node's, and a
// scope is no source, so that it counts as not said. Of a syslog message's host, the
// name by which a node calls itself comes before further names, and any name before the
// sender's address, which is a relay's perhaps. So does an SNMP trap's agent address.
func (x *Index) from(o futago.Origin) idList {
	if o.Facility != "" {
		if x.node(o.Facility) != nil {
			return idList{o.Facility}
		}
		if _, scope := x.Scope(o.Facility); !scope {
			return nil
		}
	}
	if a, ok := agentAddress(o.Host); ok {
		if at := x.from(futago.Origin{Address: a}); len(at) > 0 {
			return at
		}
	} else if o.Host != "" {
		if at, _ := x.Named(o); len(at) > 0 {
			return at
		}
	}
	return x.addresses.get(o.Address)
}

// Named returns the nodes that have an origin's host name. If several do, the full name and then the
// address decide. undecided says that several remain, and that none of them has the address.
func (x *Index) Named(o futago.Origin) (nodes []futago.FacilityID, undecided bool) {
	called, calledOtherwise := x.called.lists(o.Host)
	known, knownOtherwise := x.known.lists(o.Host)
	hasFullName := strings.Contains(o.Host, ".") && len(called)+len(known) > 0
	if !hasFullName {
		called, known = union(called, calledOtherwise), union(known, knownOtherwise)
	}
	if len(called)+len(known) > 1 {
		for _, named := range []idList{called, known} {
			if at := common(named, x.addresses.get(o.Address)); len(at) > 0 {
				return at, false
			}
		}
	}
	if len(called) > 0 {
		return called, len(called) > 1
	}
	return known, len(known) > 1
}

// maxHinted is for how many nodes it is quicker to look up what is from each than to look
// at all that is there.
const maxHinted = 32

// Origins returns what is from the given nodes, and from the nodes of the given scopes. It
// fails with CodeInvalid for an id that is neither.
func (x *Index) Origins(ids ...futago.FacilityID) (*futago.Origins, error) {
	wanted := map[futago.FacilityID]bool{}
	strangers, hints, nodes := false, []futago.Origin{}, 0
	for _, id := range ids {
		if _, scope := x.Scope(id); !scope && x.Nodes(id) == nil {
			return nil, invalid("there is no node or scope %q", id).WithAction("see futago nodes and futago scopes")
		}
		strangers = strangers || id == futago.ScopeUnregistered
		for _, n := range x.Nodes(id) {
			wanted[n] = true
			if nodes++; nodes <= maxHinted {
				hints = append(hints, x.hints(n)...)
			}
		}
	}
	if strangers || nodes > maxHinted {
		hints = nil
	}
	return &futago.Origins{Hints: hints, Has: func(o futago.Origin) bool {
		if o == (futago.Origin{}) {
			return false
		}
		at := x.from(o)
		return strangers && len(at) == 0 || slices.ContainsFunc(at, func(n futago.FacilityID) bool { return wanted[n] })
	}}, nil
}

// agentAddress avoids the cost of a parse error for host names.
func agentAddress(host string) (netip.Addr, bool) {
	if host == "" || host[0] > '9' && !strings.Contains(host, ":") {
		return netip.Addr{}, false
	}
	a, err := netip.ParseAddr(host)
	return a, err == nil
}

// hints returns what origins of a node may have.
func (x *Index) hints(id futago.FacilityID) []futago.Origin {
	n := x.node(id)
	list := []futago.Origin{{Facility: id}}
	for _, a := range n.Addresses {
		list = append(list, futago.Origin{Address: a}, futago.Origin{Host: a.String()})
	}
	for _, name := range hostNames(n) {
		first, _, _ := strings.Cut(fold(name), ".")
		list = append(list, futago.Origin{Host: first})
	}
	return list
}
