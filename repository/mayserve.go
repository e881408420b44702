package repository

import (
	"net/netip"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/private"
)

// MayServe returns the nodes that an agent is enrolled for, whether or not it is connected: those that
// its token named, or else those that have a name of its host. If the host's addresses are known,
// a node that is found by name must also have one of them.
func (x *Index) MayServe(_ private.Key, a *futago.Agent, addresses []netip.Addr) []futago.FacilityID {
	if len(a.Facilities) > 0 {
		existing, _ := x.named(a.Facilities)
		return existing
	}
	byName, byAddress := x.alike(a.KnownAs, addresses)
	if len(addresses) == 0 {
		return byName
	}
	return common(byName, byAddress)
}
