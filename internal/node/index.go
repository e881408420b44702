// Package node answers what operations management asks of the nodes and scopes:
// which nodes a scope has, which of them an agent serves, which one a trap is from. It
// checks changes of them, shows what a change does, and reads and writes them as files.
//
// It is pure: it knows neither the log nor the database, reads no clock and asks no name
// server.
package node

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Index is a repository at one revision. It never changes, so that any number of
// goroutines may use it. What its methods return belongs to it and must not be changed.
type Index struct {
	revision  uint64
	changedAt time.Time

	nodes     *table[futago.FacilityID, *futago.Node]
	scopes    map[futago.FacilityID]*futago.Scope
	automatic *table[futago.FacilityID, idList] // all nodes, and those of each platform
	children  *table[futago.FacilityID, idList] // the scopes directly below a scope
	listed    *table[futago.FacilityID, idList] // the scopes that list a node
	called    names                             // by what the host calls itself
	known     names                             // by its further names
	addresses *table[netip.Addr, idList]
	cache     *cache
}

// cache holds what is proportional to the repository's size, computed on first use.
type cache struct {
	once  sync.Once
	whole futago.Repository

	mu      sync.Mutex // guards members
	members map[futago.FacilityID]idList
}

// New makes the index of nodes and scopes, in any order. It keeps the slices and may sort
// them. What does not fit together is left out: [Edit] is what refuses it.
func New(nodes []futago.Node, scopes []futago.Scope) *Index {
	return Of(futago.Repository{Nodes: nodes, Scopes: scopes})
}

// Of is [New] for a whole repository.
func Of(r futago.Repository) *Index {
	return new(Index).Updated(futago.RepositoryChange{Nodes: r.Nodes, Scopes: r.Scopes}, r.Revision, r.ChangedAt)
}

// hostNames returns what a node is called, first by itself.
func hostNames(n *futago.Node) []string {
	if len(n.HostNames) == 0 {
		return []string{string(n.ID)}
	}
	return n.HostNames
}

// members returns the nodes of a stored scope and of the scopes below it.
func (x *Index) members(id futago.FacilityID) idList {
	x.cache.mu.Lock()
	defer x.cache.mu.Unlock()
	if list, ok := x.cache.members[id]; ok {
		return list
	}
	list := idList{}
	for queue := (idList{id}); len(queue) > 0; queue = queue[1:] {
		list = append(list, x.scopes[queue[0]].Nodes...)
		for _, child := range x.children.get(queue[0]) {
			if child != id { // a scope has one parent, so any cycle leads back here
				queue = append(queue, child)
			}
		}
	}
	slices.Sort(list)
	list = slices.Clip(slices.DeleteFunc(slices.Compact(list), func(n futago.FacilityID) bool { return x.node(n) == nil }))
	x.cache.members[id] = list
	return list
}

// Repository returns all nodes and scopes, each in the order of their ids.
func (x *Index) Repository() futago.Repository {
	if x.cache == nil {
		return futago.Repository{}
	}
	r := &x.cache.whole
	x.cache.once.Do(func() {
		all := x.automatic.get(futago.ScopeAll)
		r.Revision, r.ChangedAt, r.Nodes, r.Scopes = x.revision, x.changedAt, slices.Grow(r.Nodes, len(all)), x.storedScopes()
		for _, id := range all {
			r.Nodes = append(r.Nodes, *x.node(id))
		}
	})
	return *r
}

func (x *Index) storedScopes() (list []futago.Scope) {
	for _, id := range slices.Sorted(maps.Keys(x.scopes)) {
		list = append(list, *x.scopes[id])
	}
	return list
}

// node returns a node, nil for none.
func (x *Index) node(id futago.FacilityID) *futago.Node { return x.nodes.get(id) }

// scope returns a scope, nil for none and for a built-in one.
func (x *Index) scope(id futago.FacilityID) *futago.Scope { return x.scopes[id] }

// Node returns a node and whether there is one.
func (x *Index) Node(id futago.FacilityID) (futago.Node, bool) {
	if n := x.node(id); n != nil {
		return *n, true
	}
	return futago.Node{}, false
}

// Scope returns a scope, built-in ones too, and whether there is one.
func (x *Index) Scope(id futago.FacilityID) (futago.Scope, bool) {
	if s := x.scope(id); s != nil {
		return *s, true
	}
	i := slices.IndexFunc(builtIn, func(s futago.Scope) bool { return s.ID == id })
	if i < 0 {
		return futago.Scope{}, false
	}
	return builtIn[i], true
}

// Scopes returns all scopes in the order of their ids, built-in ones too.
func (x *Index) Scopes() []futago.Scope {
	all := slices.Concat(builtIn, x.storedScopes())
	slices.SortStableFunc(all, func(a, b futago.Scope) int { return cmp.Compare(a.ID, b.ID) })
	return all
}

// Nodes returns the nodes that a facility stands for, in the order of their ids: those of
// a scope and of all scopes below it, or the node itself. There are none of an unknown one.
func (x *Index) Nodes(id futago.FacilityID) []futago.FacilityID {
	switch _, scope := x.Scope(id); {
	case x.node(id) != nil:
		return idList{id}
	case x.scope(id) != nil:
		return x.members(id)
	case !scope:
		return nil
	case id == futago.ScopeRegistered:
		id = futago.ScopeAll
	}
	if list := x.automatic.get(id); list != nil {
		return list
	}
	return idList{}
}

// Members is [Index.Nodes] with all that is known of each.
func (x *Index) Members(id futago.FacilityID) []*futago.Node {
	ids := x.Nodes(id)
	nodes := make([]*futago.Node, len(ids))
	for i, id := range ids {
		nodes[i] = x.node(id)
	}
	return nodes
}

// ScopesOf returns the scopes that a node is in, in the order of their ids: those that
// list it, all above them, and built-in ones.
func (x *Index) ScopesOf(node futago.FacilityID) []futago.FacilityID {
	n := x.node(node)
	if n == nil {
		return nil
	}
	list := append(make(idList, 0, 8), futago.ScopeAll, futago.ScopeRegistered)
	if slices.Contains(platforms, n.Platform) {
		list = append(list, futago.FacilityID(n.Platform))
	}
	for _, id := range x.listed.get(node) {
		for s := x.scope(id); s != nil && !slices.Contains(list, s.ID); s = x.scope(s.Parent) {
			list = append(list, s.ID)
		}
	}
	slices.Sort(list)
	return list
}

// ListedIn returns the scopes that have a node among their own members, in the order of
// their ids.
func (x *Index) ListedIn(node futago.FacilityID) []futago.FacilityID {
	if x.node(node) == nil {
		return nil
	}
	return x.listed.get(node)
}

// builtIn are the scopes whose members are worked out.
var builtIn = []futago.Scope{
	{ID: futago.ScopeAll, Name: "Every node"},
	{ID: futago.ScopeRegistered, Name: "Every node, as the source of an event"},
	{ID: futago.ScopeUnregistered, Name: "Sources that are no node"},
	{ID: futago.FacilityID(futago.PlatformLinux), Name: "Linux"},
	{ID: futago.FacilityID(futago.PlatformWindows), Name: "Windows"},
	{ID: futago.FacilityID(futago.PlatformNetwork), Name: "Switches, routers, appliances"},
	{ID: futago.FacilityID(futago.PlatformOther), Name: "Other systems"},
}

// BuiltIn reports whether a scope's members are worked out and not stored. Case does not
// count, so that nobody takes one for the other.
func BuiltIn(id futago.FacilityID) bool {
	return slices.ContainsFunc(builtIn, func(s futago.Scope) bool { return strings.EqualFold(string(s.ID), string(id)) })
}
