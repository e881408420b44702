package eventrule

import (
	"maps"
	"net/netip"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

// A group is a subject without its key: the alerts of one rule on one node and host.

// allKeys is the key under which a group remembers a recovery of all its keys. No alert has it, because it is not UTF-8.
const allKeys = "\xff"

// maxPlaces bounds the groups that are remembered for one source.
const maxPlaces = 8

// source is a sender as one rule sees it. Its group changes when nodes are edited.
type source struct {
	rule   string
	origin futago.Origin
}

func withKey(subject alert.Subject, key string) alert.Subject {
	subject.Key = key
	return subject
}

func (s *State) isOpen(subject alert.Subject) bool {
	return s.open[withKey(subject, "")][subject.Key] != ""
}

// notePlace remembers that a hit's sender has had its group.
func (s *State) notePlace(h *Hit) {
	from, group := source{h.Name, h.origin}, withKey(h.Subject, "")
	groups, _ := s.places.get(from)
	if !slices.Contains(groups, group) {
		groups = append(groups[max(0, len(groups)+1-maxPlaces):], group)
	}
	s.places.put(from, groups, func(_ source, old []alert.Subject) bool {
		return slices.ContainsFunc(old, func(g alert.Subject) bool { return s.open[g] != nil })
	})
}

// otherPlaces returns the groups that a hit's sender has had besides the hit's own.
func (s *State) otherPlaces(h *Hit) []alert.Subject {
	groups, _ := s.places.get(source{h.Name, h.origin})
	if len(groups) < 2 {
		return nil
	}
	own := withKey(h.Subject, "")
	return slices.DeleteFunc(slices.Clone(groups), func(g alert.Subject) bool { return g == own })
}

func (h *Hit) clearsAll() bool { return h.clears && h.Key == "" }

// endedBy returns the subjects that a recovery is about.
func (s *State) endedBy(h *Hit) (subjects []alert.Subject) {
	own := withKey(h.Subject, "")
	keys := []string{h.Key}
	if h.endsKeyless {
		keys = append(keys, "")
	}
	addOpen := func(group alert.Subject, applies func(alert.Subject) bool) {
		open := keys
		if h.clearsAll() {
			open = slices.Sorted(maps.Keys(s.open[group]))
		}
		for _, key := range open {
			subject := withKey(group, key)
			if s.isOpen(subject) && applies(subject) {
				subjects = append(subjects, subject)
			}
		}
	}
	always := func(alert.Subject) bool { return true }
	if h.clearsAll() {
		addOpen(own, func(subject alert.Subject) bool { return subject.Key != "" })
		keys = []string{allKeys, ""}
	}
	for _, key := range keys {
		subjects = append(subjects, withKey(own, key))
	}
	for _, group := range s.otherHosts(h) {
		addOpen(group, func(subject alert.Subject) bool { return !s.ownHost[subject] })
	}
	for _, group := range s.otherPlaces(h) {
		addOpen(group, func(subject alert.Subject) bool { return s.raisedBy(subject, h.origin) })
	}
	if h.Host == "" {
		for _, group := range s.joined[own] {
			addOpen(group, always)
		}
	}
	return subjects
}

// raisedBy reports whether one of a subject's newest faults is from a sender.
func (s *State) raisedBy(subject alert.Subject, origin futago.Origin) bool {
	c, found := s.courses.get(subject)
	return found && slices.ContainsFunc(c.newest, func(m mark) bool { return m.priority != alert.OK && m.origin == origin })
}

// inheritRecoveries gives a fault's course the recoveries that cover it, but have had another subject:
// those of all keys, and those that its sender sent before a node was edited.
func (s *State) inheritRecoveries(h *Hit) {
	inherit := func(from alert.Subject, sameSender bool) {
		other, found := s.courses.get(from)
		if !found {
			return
		}
		fault := standing{h.Event, h.arrivals}
		for _, m := range other.newest {
			if m.priority != alert.OK || sameSender && m.origin != h.origin || m.compare(fault) == earlier {
				continue
			}
			c := s.course(h.Subject)
			s.complete(h.Subject, c, m)
			s.reread(&m)
			c.admit(m)
		}
	}
	inherit(withKey(h.Subject, allKeys), false)
	for _, group := range s.otherPlaces(h) {
		inherit(withKey(group, h.Key), true)
		inherit(withKey(group, allKeys), true)
	}
}

// nodesOf returns the nodes that the alerts of a subject's node belong to now. For an unregistered
// sender, they are those that have got its address or name since.
func (s *Set) nodesOf(node string) []futago.FacilityID {
	id := futago.FacilityID(node)
	if _, registered := s.config.Nodes.Node(id); registered {
		return []futago.FacilityID{id}
	}
	origin := futago.Origin{Host: node}
	if address, err := netip.ParseAddr(node); err == nil {
		origin = futago.Origin{Address: address}
	}
	return slices.DeleteFunc(slices.Clone(s.config.Nodes.Origin(origin)), func(id futago.FacilityID) bool { return id == futago.ScopeUnregistered })
}

// left reports whether a node is no longer among the rule's, so that its clearing event would not match.
func (s *Set) left(r *Compiled, node string) bool {
	if r.nodes == nil {
		return false
	}
	nodes := s.nodesOf(node)
	return len(nodes) > 0 && !slices.ContainsFunc(nodes, func(id futago.FacilityID) bool { return r.nodes[id] })
}

// FollowNodes finds the open alerts on bare addresses that belong to a node now.
func (s *State) FollowNodes(set *Set) {
	clear(s.joined)
	for group := range s.open {
		if group.Source != alert.FromRule || !isAddress(group.Node) {
			continue
		}
		for _, id := range set.nodesOf(group.Node) {
			if string(id) != group.Node {
				onNode := alert.Subject{Source: group.Source, Name: group.Name, Node: string(id)}
				s.joined[onNode] = append(s.joined[onNode], group)
			}
		}
	}
}
