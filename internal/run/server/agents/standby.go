package agents

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// A node that moves between hosts has a standby agent, which is idle or stopped on purpose.

// relieved reports whether an agent is stopped while others serve all nodes of its token. The caller holds mu.
func (l *List) relieved(a futago.Agent) bool {
	s := l.all[a.ID]
	stopped := s == nil || s.left == leftClosed
	unserved := func(n futago.FacilityID) bool {
		return !slices.ContainsFunc(l.serving[n], func(o *session) bool { return o.left == "" })
	}
	return stopped && len(a.Facilities) > 0 && !slices.ContainsFunc(a.Facilities, unserved)
}

// sharedNames returns the names of the hosts that serve a node at an additional address, which
// can move to another host of that name. The caller holds mu.
func (l *List) sharedNames() map[string]bool {
	names := map[string]bool{}
	for _, s := range l.all {
		if len(s.serves) == 0 || len(s.poll.HostNames) == 0 || s.left != "" {
			continue
		}
		n, _ := l.o.Index.Node(s.serves[0])
		own := func(a netip.Addr) bool { return a.IsGlobalUnicast() && !slices.Contains(n.Addresses, a) }
		if len(s.poll.Facilities) == 0 && slices.ContainsFunc(s.poll.Addresses, own) {
			names[strings.ToLower(s.poll.HostNames[0])] = true
		}
	}
	return names
}

// awaitsAddress reports whether an agent serves no node because its namesake has the node's address.
func (s *session) awaitsAddress(sharedNames func() map[string]bool) bool {
	if len(s.serves)+len(s.poll.Facilities) > 0 {
		return false
	}
	host, _ := Host(s.agent, s.poll)
	return len(host.HostNames) > 0 && sharedNames()[strings.ToLower(host.HostNames[0])]
}
