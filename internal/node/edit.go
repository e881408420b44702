package node

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
)

// Edit is a change in the making. Its methods fail with CodeInvalid, or with CodeNotFound
// for what is not there, and say what to do. It is for one goroutine.
type Edit struct {
	x *Index
	// What was put, and nil for what was removed. The lists of these scopes are the edit's own.
	nodes  map[futago.FacilityID]*futago.Node
	scopes map[futago.FacilityID]*futago.Scope
	gone   map[futago.FacilityID]bool // all that were removed, put again or not

	pinned func(scope futago.FacilityID) bool // see Pin
	held   []futago.FacilityID

	createsScopes bool // see CreateScopes
}

// Edit begins a change of this repository.
func (x *Index) Edit() *Edit {
	return &Edit{
		x: x, nodes: map[futago.FacilityID]*futago.Node{}, scopes: map[futago.FacilityID]*futago.Scope{}, gone: map[futago.FacilityID]bool{},
	}
}

// node returns a node as it will be, nil for none.
func (e *Edit) node(id futago.FacilityID) *futago.Node {
	if n, ok := e.nodes[id]; ok {
		return n
	}
	return e.x.node(id)
}

// scope returns a scope as it will be, nil for none and for a built-in one.
func (e *Edit) scope(id futago.FacilityID) *futago.Scope {
	if s, ok := e.scopes[id]; ok {
		return s
	}
	return e.x.scope(id)
}

// allScopes returns the scopes as they will be, in the order of their ids.
func (e *Edit) allScopes() (list []*futago.Scope) {
	ids := slices.Concat(slices.Collect(maps.Keys(e.x.scopes)), slices.Collect(maps.Keys(e.scopes)))
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		if s := e.scope(id); s != nil {
			list = append(list, s)
		}
	}
	return list
}

// PutNode creates a node or replaces one. Secrets that are masked stay as they are.
func (e *Edit) PutNode(n futago.Node) error {
	if err := e.putNode(n); err != nil {
		return fmt.Errorf("node %s: %w", n.ID, err)
	}
	return nil
}

func (e *Edit) putNode(n futago.Node) error {
	if err := checkID(n.ID); err != nil {
		return err
	}
	if e.scope(n.ID) != nil {
		return invalid("a scope with this ID exists").WithAction("choose another; nodes and scopes share one namespace")
	}
	n.Platform = PlatformOf(&n, e.node(n.ID))
	n.Addresses = slices.Clone(n.Addresses)
	for i, a := range n.Addresses {
		n.Addresses[i] = a.Unmap()
	}
	if err := checkNode(&n); err != nil {
		return err
	}
	n.Credentials = append([]string(nil), n.Credentials...) // an empty list is stored as none
	if old := e.node(n.ID); n.Inventory == nil && old != nil {
		n.Inventory = old.Inventory
	} else if n.Inventory != nil && *n.Inventory == (futago.Inventory{}) {
		n.Inventory = nil
	}
	n, err := keepSecrets(n, e.node(n.ID))
	if err != nil {
		return err
	}
	e.nodes[n.ID] = &n
	return nil
}

// PlatformOf returns the platform with which n replaces old, which may be nil. Without one, it
// keeps what an agent may have reported.
func PlatformOf(n, old *futago.Node) futago.Platform {
	p := n.Platform
	if p == "" && old != nil && old.Platform != futago.PlatformNetwork {
		p = old.Platform
	}
	if p = cmp.Or(p, futago.PlatformOther); p == futago.PlatformOther && n.Platform == "" && n.WinRM != nil {
		return futago.PlatformWindows
	}
	return p
}

// Classify gives a node the platform that its agent reports, unless it has a specific one.
func (e *Edit) Classify(id futago.FacilityID, p futago.Platform) {
	if old := e.node(id); old != nil && old.Platform == futago.PlatformOther {
		e.nodes[id] = new(*old)
		e.nodes[id].Platform = p
	}
}

// keepSecrets fills in masked secrets from the present node, which may be nil.
func keepSecrets(n futago.Node, present *futago.Node) (futago.Node, error) {
	kept := map[string]futago.Secret{}
	if present != nil {
		_, _ = present.WithSecrets(func(field string, s futago.Secret) (futago.Secret, error) { // this never fails
			kept[field] = s
			return s, nil
		})
	}
	return n.WithSecrets(func(field string, s futago.Secret) (futago.Secret, error) {
		switch {
		case s == futago.Masked && kept[field] == "":
			return s, invalid("%s is masked, but has no stored value", field).WithAction("give the secret itself, or leave it out")
		case s == futago.Masked:
			return kept[field], nil
		case s.Sealed() && s != kept[field]:
			return s, invalid("%s begins with %q", field, futago.SealedPrefix).WithAction("give the secret itself")
		}
		return s, nil
	})
}

// PutScope creates a scope or replaces one.
func (e *Edit) PutScope(s futago.Scope) error {
	if err := e.putScope(s); err != nil {
		return fmt.Errorf("scope %s: %w", s.ID, err)
	}
	return nil
}

func (e *Edit) putScope(s futago.Scope) error {
	if err := checkID(s.ID); err != nil {
		return err
	}
	if e.node(s.ID) != nil {
		return invalid("a node with this ID exists").WithAction("choose another; nodes and scopes share one namespace")
	}
	for field, text := range map[string]string{"name": s.Name, "description": s.Description} {
		if err := checkLine(field, text); err != nil {
			return err
		}
	}
	if err := cmp.Or(checkVia(s.Via), checkCredentials(s.Credentials)); err != nil {
		return err
	}
	s.Credentials = append([]string(nil), s.Credentials...) // an empty list is stored as none
	s.Nodes = slices.Compact(slices.Sorted(slices.Values(s.Nodes)))
	e.scopes[s.ID] = &s
	return nil
}

// Join makes a node a member of exactly these scopes. Those above them need not be named.
func (e *Edit) Join(node futago.FacilityID, scopes []futago.FacilityID) error {
	if err := e.joinable(scopes); err != nil {
		return err
	}
	e.join(node, e.withPinned(node, scopes))
	return nil
}

// joinable refuses scopes that can have no members of their own.
func (e *Edit) joinable(scopes []futago.FacilityID) error {
	for _, id := range scopes {
		switch {
		case BuiltIn(id):
			return invalid("the members of %s are computed and cannot be set", id)
		case e.scope(id) == nil:
			return futago.Errorf(futago.CodeNotFound, "scope %q does not exist", id).WithAction("create it first: futago scope set %s", id)
		}
	}
	return nil
}

func (e *Edit) join(node futago.FacilityID, scopes []futago.FacilityID) {
	for _, s := range e.allScopes() {
		at, is := slices.BinarySearch(s.Nodes, node)
		wanted := slices.Contains(scopes, s.ID)
		if is == wanted {
			continue
		}
		if e.scopes[s.ID] == nil {
			own := *s
			own.Nodes = slices.Clone(s.Nodes)
			s, e.scopes[s.ID] = &own, &own
		}
		if wanted {
			s.Nodes = slices.Insert(s.Nodes, at, node)
		} else {
			s.Nodes = slices.Delete(s.Nodes, at, at+1)
		}
	}
}

// Remove removes a node, from its scopes too, or a scope, whose nodes stay. What is not
// there is for the log to refuse, which alone knows a request that comes again.
func (e *Edit) Remove(id futago.FacilityID) error {
	if BuiltIn(id) {
		return invalid("%s is built in and cannot be removed", id)
	}
	if e.node(id) != nil {
		if len(e.scopes) > 0 || len(e.x.listed.get(id)) > 0 {
			e.join(id, nil)
		}
		e.nodes[id] = nil
	}
	if e.scope(id) != nil {
		e.scopes[id] = nil
	}
	e.gone[id] = true
	return nil
}

// Change returns what was made, without what is like that already, each part in the order
// of ids. It fails when a scope would have a member or a place that does not exist.
func (e *Edit) Change() (c futago.RepositoryChange, err error) {
	for _, s := range e.allScopes() {
		if err := e.checkPlace(s); err != nil {
			return c, fmt.Errorf("scope %s: %w", s.ID, err)
		}
	}
	c.Remove = slices.Sorted(maps.Keys(e.gone))
	var nodes []*futago.Node // they are copied only once their number is known to be allowed
	for _, id := range slices.Sorted(maps.Keys(e.nodes)) {
		if n, old := e.nodes[id], e.x.node(id); n != nil && (old == nil || e.gone[id] || !same(n, old)) {
			nodes = append(nodes, n)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(e.scopes)) {
		if s, old := e.scopes[id], e.x.scope(id); s != nil && (old == nil || e.gone[id] || !same(s, old)) {
			c.Scopes = append(c.Scopes, *s)
		}
	}
	if err := e.checkSize(len(nodes) + len(c.Scopes) + len(c.Remove)); err != nil {
		return futago.RepositoryChange{}, err
	}
	c.Nodes = slices.Grow(c.Nodes, len(nodes))
	for _, n := range nodes {
		c.Nodes = append(c.Nodes, *n)
	}
	return c, nil
}

// checkSize enforces the limits. A repository that is already too large may still change and shrink.
func (e *Edit) checkSize(affected int) error {
	if affected > limits.ChangedFacilities {
		return invalid("the change affects %d nodes and scopes, and the limit is %d", affected, limits.ChangedFacilities).WithAction("split it")
	}
	growth := 0
	for id, n := range e.nodes {
		if n != nil {
			growth++
		}
		if e.x.node(id) != nil {
			growth--
		}
	}
	if n := len(e.x.Nodes(futago.ScopeAll)) + growth; growth > 0 && n > limits.Nodes {
		return invalid("there would be %d nodes, and the limit is %d", n, limits.Nodes).WithAction("remove unused nodes")
	}
	return nil
}

// checkPlace judges a scope's members, and its way to the top.
func (e *Edit) checkPlace(s *futago.Scope) error {
	members := s.Nodes
	if e.scopes[s.ID] == nil {
		members = nil // a removed node leaves its scopes, which are then among the edit's own
	}
	for _, id := range members {
		if e.node(id) == nil {
			return invalid("its member %q is not a node", id).WithAction("add the node first, or remove it from the scope")
		}
	}
	seen := map[futago.FacilityID]bool{s.ID: true}
	for at := s; at.Parent != ""; {
		above := e.scope(at.Parent)
		switch {
		case seen[at.Parent]:
			return invalid("it would be its own ancestor, through %s", at.ID).WithAction("choose another parent")
		case above == nil && at != s:
			return nil // which is that scope's own fault
		case above == nil && e.gone[at.Parent]:
			return invalid("it is below %s, which is to be removed", at.Parent).WithAction("move or remove it first")
		case above == nil:
			return invalid("its parent %q is not a scope", at.Parent).WithAction("create that scope first; built-in ones have none below them")
		}
		seen[at.Parent] = true
		at = above
	}
	return nil
}

// same compares what two values are in JSON: that is what is kept of them.
func same(a, b any) bool {
	x, errX := json.Marshal(a)
	y, errY := json.Marshal(b)
	return errX == nil && errY == nil && bytes.Equal(x, y)
}
