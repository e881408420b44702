package agents

import (
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

// separateHosts is the advice for two hosts that match one node.
const separateHosts = "give each host's node its own names and addresses, or enrol each agent for its own nodes (futago token agent --facility)"

// maxRechecks bounds the nodes whose agents are asked to poll again in one check.
const maxRechecks = 20

// askAgain answers an agent's long poll, so that it sends its current addresses. The caller holds mu.
func (s *session) askAgain() {
	s.told = false
	if s.here != nil {
		s.here.wake()
	}
}

// recheckConflicts has agents that share a node renew their claims, so that both the start
// and the end of a conflict are noticed.
func (l *List) recheckConflicts() {
	l.mu.Lock()
	defer l.mu.Unlock()
	left := maxRechecks
	for _, sessions := range l.serving {
		if len(sessions) < 2 {
			continue
		}
		for _, s := range sessions {
			s.askAgain()
		}
		left--
		if left == 0 {
			return
		}
	}
}

// Conflicts describes each node that several agents serve. The result is complete once
// all agents have had time to reach this leader.
func (l *List) Conflicts() (nodes map[futago.FacilityID]string, complete bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	nodes = map[futago.FacilityID]string{}
	for n := range l.doubled {
		var names []string
		for _, s := range l.serving[n] {
			names = append(names, fmt.Sprintf("%s (%s, ID %s)", s.agent.Name, s.from, s.agent.ID))
		}
		slices.Sort(names)
		nodes[n] = fmt.Sprintf("agents %s all serve node %s, and whichever polls first runs its jobs; "+separateHosts, some(names), n)
	}
	for id, until := range l.clones {
		if s := l.all[id]; s != nil && s.twin.IsValid() && time.Now().Before(until) {
			for _, n := range s.serves {
				nodes[n] = fmt.Sprintf("agent %s of node %s runs twice with one certificate, at %s and %s; on the clone, run futago agent enrol --force", s.agent.Name, n, s.from, s.twin)
			}
		}
	}
	return nodes, l.leads && l.counted
}

// alsoServes describes another agent's claim on a node.
func (s *session) alsoServes(n futago.FacilityID, beside futago.Agent) string {
	name := s.agent.Name
	if name == beside.Name {
		name += fmt.Sprintf(" (%s, ID %s)", s.from, s.agent.ID)
	}
	return "agent " + name + " serves " + string(n) + ", too"
}

// rivals names the other connected agents of the nodes that a trial poll would serve. The caller holds mu.
func (l *List) rivals(a futago.Agent, p futago.AgentPoll, nodes []futago.FacilityID) string {
	var found []string
	for _, n := range nodes {
		for _, o := range l.serving[n] {
			if o.agent.ID != a.ID && o.poll.Instance != p.Instance && o.left == "" {
				found = append(found, o.alsoServes(n, a))
			}
		}
	}
	if s := l.all[a.ID]; s != nil && s.twin.IsValid() && time.Now().Before(l.clones[a.ID]) {
		found = append(found, fmt.Sprintf("its certificate is used at both %s and %s", s.from, s.twin))
	}
	return join(found...)
}
