package groupdef

import (
	"cmp"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// PairClass is the stored class of pairs.
const PairClass = "pair"

// Pair is two nodes that run failover groups. The zero value is the pair of the managers' hosts.
type Pair struct {
	Name        string              `json:"name"`
	Description string              `json:"description,omitempty"`
	Nodes       []futago.FacilityID `json:"nodes" doc:"Exactly two Linux nodes. Groups prefer the first, unless they name their hosts."`
}

// PairOf returns the pair of a group.
func PairOf(g *futago.GroupStatus) Pair {
	p := Pair{Name: g.Pair}
	for _, h := range g.Nodes {
		p.Nodes = append(p.Nodes, futago.FacilityID(h))
	}
	return p
}

// IsNode reports whether a host is a node, and not a member of the cluster.
func IsNode(h futago.MemberID) bool { return h != "" && !h.Valid() }

// OfManagers reports whether the hosts are those of the managers.
func (p Pair) OfManagers() bool { return p.Name == "" }

// Hosts returns both hosts.
func (p Pair) Hosts() (hosts [2]futago.MemberID) {
	if p.OfManagers() {
		return [2]futago.MemberID{futago.MemberA, futago.MemberB}
	}
	for i := range min(len(p.Nodes), len(hosts)) {
		hosts[i] = futago.MemberID(p.Nodes[i])
	}
	return hosts
}

// Other returns the peer of one of the hosts, and "" for any other.
func (p Pair) Other(h futago.MemberID) futago.MemberID {
	hosts := p.Hosts()
	switch h {
	case hosts[0]:
		return hosts[1]
	case hosts[1]:
		return hosts[0]
	default:
		return ""
	}
}

// Has reports whether a host is one of the two.
func (p Pair) Has(h futago.MemberID) bool { return p.Other(h) != "" }

// Resolve returns a group of this pair with its default hosts, as the planner and the hosts need it.
func (p Pair) Resolve(g futago.Group) futago.Group {
	if !p.OfManagers() && len(g.Hosts) == 0 {
		hosts := p.Hosts()
		g.Hosts = hosts[:]
	}
	return g
}

// Validate checks a pair of nodes.
func (p Pair) Validate() error {
	switch {
	case p.Name == futago.ManagersGroup:
		return futago.Errorf(futago.CodeInvalid, "name: %q is reserved", p.Name).WithAction("a group without a pair runs on the managers")
	case len(p.Nodes) != 2 || p.Nodes[0] == p.Nodes[1]:
		return futago.Errorf(futago.CodeInvalid, "nodes: a pair needs exactly two different nodes")
	case len(p.Description) > futago.MaxGroupText:
		return futago.Errorf(futago.CodeInvalid, "description: the limit is %d bytes", futago.MaxGroupText)
	}
	for _, h := range p.Hosts() {
		if !IsNode(h) {
			return futago.Errorf(futago.CodeInvalid, "nodes: %q cannot be a node of a pair", h).WithAction("use node IDs other than a, b and w")
		}
	}
	return nil
}

// Without returns the hosts of this pair that another definition of it lacks.
func (p Pair) Without(other Pair) (hosts []futago.MemberID) {
	for _, n := range p.Nodes {
		if !slices.Contains(other.Nodes, n) {
			hosts = append(hosts, futago.MemberID(n))
		}
	}
	return hosts
}

// RefusePairChange says why one of a pair's groups prevents its change, or returns nil. A removed pair has no nodes.
// leaving has the states of the nodes that the change takes out.
func RefusePairChange(old, next Pair, g *futago.Group, s futago.GroupState, leaving []futago.GroupHostState) *futago.Error {
	gone := old.Without(next)
	switch {
	case len(gone) == 0:
		return nil
	case len(next.Nodes) == 0:
		return futago.Errorf(futago.CodeConflict, "group %q uses pair %q", g.Name, old.Name).WithAction("remove the group first")
	case len(gone) > 1:
		return futago.Errorf(futago.CodeConflict, "group %q uses pair %q", g.Name, old.Name).WithAction("replace one node at a time")
	case s.Host == gone[0]:
		return futago.Errorf(futago.CodeConflict, "group %q runs on host %s", g.Name, s.Host).WithAction("move it or stop it first (futago groups move %s)", g.Name)
	case slices.Contains(g.Hosts, gone[0]):
		return futago.Errorf(futago.CodeConflict, "group %q names node %s in hosts", g.Name, gone[0]).WithAction("remove its line hosts first, which restarts nothing")
	case leaving[0].LostPeer != "":
		return futago.Errorf(futago.CodeConflict, "group %q may still run on host %s", g.Name, leaving[0].LostPeer).
			WithAction("if that host is powered off, run futago groups release %s --confirm-off %s", g.Name, leaving[0].LostPeer)
	case leaving[0].Unconfirmed:
		return futago.Errorf(futago.CodeConflict, "group %q may still run on host %s", g.Name, gone[0]).
			WithAction("if that host is powered off, run futago groups release %s --confirm-off %s", g.Name, gone[0])
	}
	return nil
}

// AfterReplacement returns a group's state once a node has taken the place of another in its pair.
// The new node inherits what the mirror's record says about the old one's copy.
func AfterReplacement(s futago.GroupState, old, next futago.MemberID) futago.GroupState {
	for _, h := range []*futago.MemberID{&s.To, &s.Mirror.Accept} {
		if *h == old {
			*h = ""
		}
	}
	for _, h := range []*futago.MemberID{&s.Mirror.Outdated, &s.Mirror.Reverted} {
		if *h == old {
			*h = next
			s.Mirror.Version = s.Step
		}
	}
	s.Failed = slices.DeleteFunc(slices.Clone(s.Failed), func(f futago.GroupFailure) bool { return f.Host == old })
	return s
}

// Site is all that the log has about failover groups, as of one entry. Each list is ordered by name.
type Site struct {
	Pairs  []Pair
	Groups []futago.Group
	States []futago.GroupState
	Hosts  []futago.GroupHostState
}

// Pair returns the pair of that name.
func (s *Site) Pair(name string) Pair {
	i, found := slices.BinarySearchFunc(s.Pairs, name, func(p Pair, name string) int { return cmp.Compare(p.Name, name) })
	if !found {
		return Pair{Name: name}
	}
	return s.Pairs[i]
}

// State returns the state of a group.
func (s *Site) State(group string) futago.GroupState {
	for i := range s.States {
		if s.States[i].Group == group {
			return s.States[i]
		}
	}
	return futago.GroupState{}
}

// Host returns the state of a host, also before its first step.
func (s *Site) Host(h futago.MemberID) futago.GroupHostState {
	for i := range s.Hosts {
		if s.Hosts[i].Host == h {
			return s.Hosts[i]
		}
	}
	return futago.GroupHostState{Host: h}
}
