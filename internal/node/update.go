package node

import (
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Revision returns the revision of the nodes and scopes.
func (x *Index) Revision() uint64 { return x.revision }

// Updated returns the index after a change. It shares with x all that the change does not touch.
func (x *Index) Updated(c futago.RepositoryChange, revision uint64, at time.Time) *Index {
	nodes, scopes := make(map[futago.FacilityID]*futago.Node, len(c.Nodes)), map[futago.FacilityID]*futago.Scope{}
	for _, id := range c.Remove {
		nodes[id] = nil
		if x.scope(id) != nil {
			scopes[id] = nil
		}
	}
	for _, n := range c.Nodes { // copied, so that one node does not keep a whole import in memory
		nodes[n.ID] = &n
	}
	for _, s := range c.Scopes {
		scopes[s.ID] = &s
	}
	next := *x
	next.revision, next.changedAt, next.cache = revision, at, &cache{members: map[futago.FacilityID]idList{}}
	next.replaceNodes(nodes)
	next.replaceScopes(scopes)
	next.keepMembers(x, nodes, scopes)
	return &next
}

// replaceNodes puts nodes and removes those that are nil.
func (x *Index) replaceNodes(nodes map[futago.FacilityID]*futago.Node) {
	called, known := newNameChanges(), newNameChanges()
	addresses, automatic := listChanges[netip.Addr]{}, listChanges[futago.FacilityID]{}
	note := func(n *futago.Node, add bool) {
		names := hostNames(n)
		called.note(names[0], n.ID, add)
		for _, name := range names[1:] {
			known.note(name, n.ID, add)
		}
		for _, a := range n.Addresses {
			addresses.note(a, n.ID, add)
		}
		automatic.note(futago.ScopeAll, n.ID, add)
		automatic.note(futago.FacilityID(n.Platform), n.ID, add)
	}
	x.nodes = x.nodes.fork()
	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		shard := x.nodes.writable(id)
		if old := shard[id]; old != nil {
			note(old, false)
			delete(shard, id)
		}
		if n := nodes[id]; n != nil {
			note(n, true)
			shard[id] = n
		}
	}
	x.called, x.known = called.apply(x.called), known.apply(x.known)
	x.addresses, x.automatic = addresses.apply(x.addresses), automatic.apply(x.automatic)
}

// replaceScopes puts scopes and removes those that are nil.
func (x *Index) replaceScopes(scopes map[futago.FacilityID]*futago.Scope) {
	if len(scopes) == 0 {
		return
	}
	all := make(map[futago.FacilityID]*futago.Scope, len(x.scopes))
	maps.Copy(all, x.scopes)
	listed, children := listChanges[futago.FacilityID]{}, listChanges[futago.FacilityID]{}
	for id, s := range scopes {
		var before, after idList
		if old := all[id]; old != nil {
			before = slices.Sorted(slices.Values(old.Nodes))
			children.note(old.Parent, id, false)
			delete(all, id)
		}
		if s != nil {
			after, all[id] = slices.Sorted(slices.Values(s.Nodes)), s
			children.note(s.Parent, id, true)
		}
		for _, n := range before {
			if !contains(after, n) {
				listed.note(n, id, false)
			}
		}
		for _, n := range after {
			if !contains(before, n) {
				listed.note(n, id, true)
			}
		}
	}
	x.scopes, x.listed, x.children = all, listed.apply(x.listed), children.apply(x.children)
}
