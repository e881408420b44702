package agents

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// enrolments is implemented by an [Index] that also knows the enrolled agents. It answers from memory.
type enrolments interface {
	// Rival returns an enrolled agent other than a that could serve a node.
	Rival(a futago.Agent, node futago.FacilityID) (rival futago.Agent, found bool)
	// AgentsFor returns the enrolled agents whose tokens name a node.
	AgentsFor(node futago.FacilityID) []futago.Agent
}

// keepNode is for an agent whose token names one node, and whose host no longer matches it. A host with a new
// address keeps the node, unless that may have moved to another host. Otherwise the problem has the command that repairs it.
func (l *List) keepNode(a futago.Agent, p futago.AgentPoll) (nodes []futago.FacilityID, problem string) {
	index, knows := l.o.Index.(enrolments)
	if len(a.Facilities) != 1 || !knows {
		return nil, ""
	}
	n, exists := l.o.Index.Node(a.Facilities[0])
	if !exists || len(n.Addresses) == 0 || len(p.HostNames) == 0 {
		return nil, ""
	}
	if _, shared := index.Rival(a, n.ID); shared {
		return nil, ""
	}
	if l.isCalled(p, n) {
		return a.Facilities, ""
	}
	if !futago.FacilityID(p.HostNames[0]).Valid() { // an agent must not put anything else into a line that people copy
		return nil, ""
	}
	return nil, fmt.Sprintf("its host is called %s; if that is the right host, run futago node set %s --host %[1]s", p.HostNames[0], n.ID)
}

// isCalled reports whether a host would match a node if it had the node's address.
func (l *List) isCalled(p futago.AgentPoll, n futago.Node) bool {
	matched, _ := l.o.Index.Agent(futago.AgentPoll{HostNames: p.HostNames, Addresses: n.Addresses})
	return slices.Contains(matched, n.ID)
}

// hasMoved reports whether a host serves its node only by [List.keepNode].
func (l *List) hasMoved(p futago.AgentPoll, nodes []futago.FacilityID) bool {
	if len(nodes) != 1 || len(p.Facilities) > 0 {
		return false
	}
	n, _ := l.o.Index.Node(nodes[0])
	held := func(a netip.Addr) bool { return slices.Contains(n.Addresses, a.Unmap().WithZone("")) }
	return len(n.Addresses) > 0 && !slices.ContainsFunc(p.Addresses, held)
}

// renaming returns the whole repair for a renamed host whose token named no node, or "".
func (s *session) renaming(node futago.FacilityID) string {
	_, renamed := Host(s.agent, s.poll)
	if len(s.agent.Facilities) > 0 || renamed == "" || !futago.FacilityID(s.poll.HostNames[0]).Valid() {
		return ""
	}
	return fmt.Sprintf("its host is called %s; if that is the right host, run futago node set %s --host %[1]s, and enrol the host again with futago token agent --facility %[2]s",
		s.poll.HostNames[0], node)
}

// readdressing returns the repair for a host with a new address whose token named no node, or "".
func (l *List) readdressing(s *session, node futago.FacilityID) string {
	n, exists := l.o.Index.Node(node)
	own := l.OwnAddresses(s.poll.Addresses)
	i := slices.IndexFunc(own, netip.Addr.IsGlobalUnicast)
	if len(s.agent.Facilities) > 0 || !exists || i < 0 || !l.isCalled(s.poll, n) || !l.hasMoved(s.poll, []futago.FacilityID{node}) {
		return ""
	}
	if slices.Contains(own, s.from) { // of several, the one that it connects from
		i = slices.Index(own, s.from)
	}
	address := own[i].Unmap().WithZone("")
	return fmt.Sprintf("its host now has the address %s; if that is the right host, run futago node set %s --address %[1]s", address, node)
}
