package agents

import (
	"fmt"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// mayServe returns which nodes an agent serves, and what is wrong with that. The caller holds mu.
func (l *List) mayServe(a futago.Agent, p futago.AgentPoll) (nodes []futago.FacilityID, problem string) {
	matched, problem := l.unreserved(a, p)
	if len(a.Facilities) > 0 {
		return matched, problem
	}
	own, twins, ambiguous := l.withoutTwins(a, p, matched)
	return own, join(problem, twinsProblem(own, twins, ambiguous))
}

// unreserved returns the nodes that an agent claims. One with an ordinary token leaves out those
// that are reserved for another. The caller holds mu.
func (l *List) unreserved(a futago.Agent, p futago.AgentPoll) (nodes []futago.FacilityID, problem string) {
	claimed, problem := l.claims(a, p)
	if len(a.Facilities) > 0 {
		return claimed, problem
	}
	nodes = claimed
	isReserved := func(id futago.FacilityID) bool { return l.reservedFor(id, a) != nil }
	if slices.ContainsFunc(claimed, isReserved) {
		nodes = slices.DeleteFunc(slices.Clone(claimed), isReserved)
	}
	for _, id := range claimed {
		if slices.Contains(nodes, id) || l.isNamesake(id, nodes, p.Addresses) {
			continue
		}
		if owner := l.reservedFor(id, a); owner != nil {
			return nodes, join(problem, fmt.Sprintf("it may not act for %s, which the token of agent %s names; if this is that node's host, "+
				"run futago agents remove %s, or enrol it with futago token agent --facility %[1]s", id, owner.Name, owner.ID))
		}
	}
	return nodes, problem
}

// reservedFor returns an enrolled agent whose token keeps a node from the ordinary agent a, or nil.
// A node that moves between hosts is reserved only under the host names of those agents.
func (l *List) reservedFor(id futago.FacilityID, a futago.Agent) *futago.Agent {
	index, knows := l.o.Index.(enrolments)
	if !knows {
		return nil
	}
	owners := index.AgentsFor(id)
	if len(owners) == 0 {
		return nil
	}
	node, _ := l.o.Index.Node(id)
	hosts := shortNames(node.HostNames)
	for i := range owners {
		isOfBoth := func(host string) bool {
			return slices.Contains(shortNames(a.KnownAs), host) && slices.Contains(shortNames(owners[i].KnownAs), host)
		}
		if len(hosts) < 2 || slices.ContainsFunc(hosts, isOfBoth) {
			return &owners[i]
		}
	}
	return nil
}

// shortNames returns the distinct host names without their domains.
func shortNames(hosts []string) []string {
	names := make([]string, len(hosts))
	for i, host := range hosts {
		names[i] = shortName(host)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
