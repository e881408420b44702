package agents

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// mismatches indexes the connected agents that do not serve the nodes that they seem meant for.
// Among several, it keeps the first by name.
type mismatches struct {
	byNode    map[futago.FacilityID]*session
	byName    map[string]*session
	byAddress map[netip.Addr]*session
	idle      string // the names of those that serve no node
}

func shortName(host string) string {
	name, _, _ := strings.Cut(strings.ToLower(host), ".")
	return name
}

// mismatched returns the index, which lasts until an agent's problem changes. The caller holds mu.
func (l *List) mismatched() *mismatches {
	if l.mismatches != nil {
		return l.mismatches
	}
	var list []*session
	for _, s := range l.all {
		if s.problem != "" {
			list = append(list, s)
		}
	}
	slices.SortFunc(list, func(a, b *session) int { return strings.Compare(b.agent.Name, a.agent.Name) })
	m := &mismatches{byNode: map[futago.FacilityID]*session{}, byName: map[string]*session{}, byAddress: map[netip.Addr]*session{}}
	var idle []string
	for _, s := range list {
		for _, n := range slices.Concat(s.agent.Facilities, s.poll.Facilities) {
			m.byNode[n] = s
		}
		if len(s.serves) > 0 {
			continue
		}
		idle = append(idle, s.agent.Name)
		for _, name := range slices.Concat([]string{s.agent.Name}, s.agent.KnownAs, s.poll.HostNames) {
			m.byName[shortName(name)] = s
		}
		for _, a := range s.poll.Addresses {
			if a.IsGlobalUnicast() {
				m.byAddress[a.Unmap()] = s
			}
		}
	}
	slices.Reverse(idle)
	m.idle, l.mismatches = some(idle), m
	return m
}

// mismatch says why a connected agent that resembles a node does not serve it, or returns "". The caller holds mu.
func (l *List) mismatch(id futago.FacilityID) string {
	m := l.mismatched()
	s := m.byNode[id]
	if s == nil && m.idle != "" {
		n, _ := l.o.Index.Node(id)
		for _, name := range append([]string{string(id), n.Name}, n.HostNames...) {
			s = cmp.Or(s, m.byName[shortName(name)])
		}
		for _, a := range n.Addresses {
			s = cmp.Or(s, m.byAddress[a])
		}
	}
	if s == nil {
		return ""
	}
	return fmt.Sprintf("agent %s is connected, but does not match node %s: %s", s.agent.Name, id, cmp.Or(s.renaming(id), l.readdressing(s, id), s.problem))
}
