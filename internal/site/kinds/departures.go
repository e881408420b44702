package kinds

import (
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
)

// Departures returns the nodes that a change takes out of scopes, by scope: through a scope's
// removal, a new parent, a shorter member list or another platform.
func Departures(x *node.Index, c futago.RepositoryChange) (list []resource.Departure) {
	shrinking := shrinkingScopes(x, c)
	if len(shrinking) == 0 {
		return nil
	}
	next := x.Updated(c, 0, time.Time{})
	for _, id := range slices.Sorted(maps.Keys(shrinking)) {
		if _, stays := next.Scope(id); !stays {
			continue
		}
		d, members := resource.Departure{Scope: id}, next.Nodes(id)
		for _, n := range x.Nodes(id) {
			_, member := slices.BinarySearch(members, n)
			if _, exists := next.Node(n); exists && !member {
				d.Nodes = append(d.Nodes, n)
			}
		}
		for _, removed := range shrinking[id] {
			if _, stays := next.Scope(removed); !stays && d.Through == "" && overlap(x.Nodes(removed), d.Nodes) {
				d.Through = removed
			}
		}
		// The scope of a shipped template only lists the nodes that use it, so it may well be empty.
		ofTemplate := slices.Contains(templates.ShippedNames(), string(id))
		d.Emptied = !ofTemplate && len(d.Nodes)+len(members) == 0 && len(x.Nodes(id)) > 0
		if d.Emptied || len(d.Nodes) > 0 {
			list = append(list, d)
		}
	}
	return list
}

// shrinkingScopes returns the scopes that may lose nodes, each with the scopes at or below it that cause this.
func shrinkingScopes(x *node.Index, c futago.RepositoryChange) map[futago.FacilityID][]futago.FacilityID {
	found := map[futago.FacilityID][]futago.FacilityID{}
	mark := func(cause futago.FacilityID) {
		for s, ok := x.Scope(cause); ok; s, ok = x.Scope(s.Parent) {
			if n := len(found[s.ID]); n > 0 && found[s.ID][n-1] == cause {
				return // a stored cycle
			}
			found[s.ID] = append(found[s.ID], cause)
		}
	}
	for _, id := range c.Remove {
		mark(id)
	}
	for _, s := range c.Scopes {
		old, _ := x.Scope(s.ID)
		members := slices.Sorted(slices.Values(s.Nodes))
		if old.Parent != s.Parent || slices.ContainsFunc(old.Nodes, func(n futago.FacilityID) bool {
			_, stays := slices.BinarySearch(members, n)
			return !stays
		}) {
			mark(s.ID)
		}
	}
	for i := range c.Nodes {
		if old, ok := x.Node(c.Nodes[i].ID); ok && old.Platform != c.Nodes[i].Platform {
			mark(futago.FacilityID(old.Platform))
		}
	}
	return found
}

// overlap reports whether a list has an entry of a sorted one.
func overlap(list, sorted []futago.FacilityID) bool {
	return slices.ContainsFunc(list, func(id futago.FacilityID) bool {
		_, found := slices.BinarySearch(sorted, id)
		return found
	})
}
