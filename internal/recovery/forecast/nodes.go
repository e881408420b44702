package forecast

import (
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// nodes returns what the loss of each pair's node would do to its groups.
func (o Options) nodes() (list []futago.NodeOutcome) {
	for _, h := range slices.Sorted(maps.Keys(o.Fates)) {
		if !h.Valid() && len(o.Fates[h]) > 0 {
			list = append(list, futago.NodeOutcome{Node: h, Groups: o.Fates[h]})
		}
	}
	return list
}

// unrenewed returns the groups of nodes that stop with the managers, because no peer could renew their leases.
func (o Options) unrenewed(out *futago.Outcome, nodes []futago.NodeOutcome) (list []futago.GroupFate) {
	if out.Service != futago.ServiceStops {
		return nil
	}
	for _, n := range nodes {
		for _, f := range n.Groups {
			if !slices.Contains(o.Linked, f.Group) {
				list = append(list, futago.GroupFate{Group: f.Group, Why: "there is no leader"})
			}
		}
	}
	return list
}
