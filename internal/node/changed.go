package node

import (
	"maps"
	"reflect"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// Changes is what differs between two indexes. Each list is sorted, and includes what was added or removed.
type Changes struct {
	Nodes, Scopes []futago.FacilityID
	// Affected has Nodes, the nodes that have joined or left a scope, and those in a scope whose other fields differ.
	Affected []futago.FacilityID
}

// ChangesSince compares the index with another one. It skips what they share, so it is quick
// if one was derived from the other.
func (x *Index) ChangesSince(old *Index) (c Changes) {
	if x == old {
		return c
	}
	for i := range shards {
		c.Nodes = appendDiffering(c.Nodes, old.nodes.shard(i), x.nodes.shard(i))
	}
	c.Scopes = appendDiffering(nil, old.scopes, x.scopes)
	c.Affected = slices.Clone(c.Nodes)
	for _, id := range c.Scopes {
		before, after := old.scope(id), x.scope(id)
		if before != nil && after != nil && differOnlyInMembers(*before, *after) {
			c.Affected = appendDiffering(c.Affected, setOf(before.Nodes), setOf(after.Nodes))
		} else {
			c.Affected = append(c.Affected, slices.Concat(old.Nodes(id), x.Nodes(id))...)
		}
	}
	slices.Sort(c.Nodes)
	slices.Sort(c.Scopes)
	slices.Sort(c.Affected)
	c.Affected = slices.Compact(c.Affected)
	return c
}

// appendDiffering appends the keys under which two maps have different values. Neither map has a zero value.
func appendDiffering[V comparable](list idList, before, after map[futago.FacilityID]V) idList {
	if reflect.ValueOf(before).UnsafePointer() == reflect.ValueOf(after).UnsafePointer() {
		return list
	}
	for id, v := range after {
		if before[id] != v {
			list = append(list, id)
		}
	}
	for id := range before {
		if _, stays := after[id]; !stays {
			list = append(list, id)
		}
	}
	return list
}

func setOf(list idList) map[futago.FacilityID]bool {
	set := make(map[futago.FacilityID]bool, len(list))
	for _, id := range list {
		set[id] = true
	}
	return set
}

func differOnlyInMembers(a, b futago.Scope) bool {
	a.Nodes, b.Nodes = nil, nil
	return reflect.DeepEqual(a, b)
}

func (t *table[K, V]) shard(i int) map[K]V {
	if t == nil {
		return nil
	}
	return t.shards[i]
}

// Places returns a node and the scopes that it is in. An object applies to the node if it is on one of them.
func (x *Index) Places(node futago.FacilityID) []futago.FacilityID {
	return append(x.ScopesOf(node), node)
}

// Count returns the length of [Index.Nodes].
func (x *Index) Count(id futago.FacilityID) int {
	if x.node(id) != nil {
		return 1
	}
	return len(x.Nodes(id))
}

// keepMembers takes the known members of the scopes that a change has not affected from the index before it.
func (x *Index) keepMembers(old *Index, nodes map[futago.FacilityID]*futago.Node, scopes map[futago.FacilityID]*futago.Scope) {
	if old.cache == nil {
		return
	}
	old.cache.mu.Lock()
	members := maps.Clone(old.cache.members)
	old.cache.mu.Unlock()
	for _, index := range []*Index{old, x} {
		affected := slices.Collect(maps.Keys(scopes))
		for id := range nodes {
			if (old.node(id) == nil) != (x.node(id) == nil) {
				affected = append(affected, index.listed.get(id)...)
			}
		}
		seen := map[futago.FacilityID]bool{}
		for _, id := range affected {
			for ; !seen[id]; id = index.parent(id) {
				seen[id] = true
				delete(members, id)
			}
		}
	}
	x.cache.members = members
}

func (x *Index) parent(id futago.FacilityID) futago.FacilityID {
	if s := x.scope(id); s != nil {
		return s.Parent
	}
	return ""
}
