package manager_test

import (
	"testing"

	"github.com/futago/futago/agent/polls"
	"github.com/futago/futago/integration/simagent"
	"github.com/futago/futago/internal/futago"
)

func TestTriggers_WarnOfAnOldAgent(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	leader := s.leader(futago.MemberA)
	s.must(s.putNode(leader, futago.Node{ID: "web1", Platform: futago.PlatformLinux}))
	s.set(leader, "{id: u, jobs: [{id: load, on: web1, run: {command: x}}]}")
	s.must(s.arm(leader, "{name: in, start: {unit: u}, file: {on: web1, path: '/in/*.csv'}}"))
	nodes := []futago.FacilityID{"web1"}
	a, err := simagent.Enrol(t.Context(), s.agentToken(leader, map[string][]futago.FacilityID{"facilities": nodes}), "web1")
	s.must(err)
	defer a.Close()
	poll := futago.AgentPoll{Instance: "1", Version: "0.5.0", Platform: futago.PlatformLinux, HostNames: []string{"web1"}, Facilities: nodes}
	s.must(a.Call(t.Context(), polls.Path, poll, &futago.AgentOrders{}))
	s.awaitReply(leader.Peer(), "/triggers", "the agent of web1 predates 0.6.0")
}
