package node

import (
	"net/netip"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// maxNodesPerName is how many nodes may share a host name that [Index.MayServe] looks up.
// Without it, a list of agents on cloned hosts would be quadratic.
const maxNodesPerName = 100

// MayServe returns the nodes that an agent is enrolled for, whether or not it is connected: those that
// its token named, or else those that have a name of its host. If the host's addresses are known,
// a node that is found by name must also have one of them. It finds none for a name that is too common.
func (x *Index) MayServe(a *futago.Agent, addresses []netip.Addr) []futago.FacilityID {
	if len(a.Facilities) > 0 {
		existing, _ := x.named(a.Facilities)
		return existing
	}
	if slices.ContainsFunc(a.KnownAs, x.isTooCommon) {
		return nil
	}
	byName, _ := x.alike(a.KnownAs, nil)
	if len(addresses) == 0 {
		return byName
	}
	var matching idList
	for _, address := range addresses { // one at a time, because thousands of nodes may share one
		_, byAddress := x.alike(nil, []netip.Addr{address})
		matching = union(matching, common(byName, byAddress))
	}
	return matching
}

func (x *Index) isTooCommon(hostName string) bool {
	count := 0
	for _, index := range []names{x.called, x.known} {
		exact, otherForm := index.lists(fold(hostName))
		count += len(exact) + len(otherForm)
	}
	return count > maxNodesPerName
}
