package manager_test

import (
	"testing"
	"time"

	"github.com/futago/futago/agent/polls"
	"github.com/futago/futago/integration/simagent"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

func TestRemovalAtTheStandbyEndsTheLeadersPoll(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	leader := s.leader(futago.MemberA)
	a, err := simagent.Enrol(t.Context(), s.agentToken(leader, map[string]any{}), "web1")
	s.must(err)
	defer a.Close()
	p := futago.AgentPoll{Instance: "1", Version: "1", HostNames: []string{"web1"}, Hold: futago.Duration(50 * time.Second)}
	s.must(a.Call(t.Context(), polls.Path, p, &futago.AgentOrders{}))
	ended := make(chan error, 1)
	go func() { ended <- a.Call(t.Context(), polls.Path, p, &futago.AgentOrders{}) }()
	time.Sleep(200 * time.Millisecond) // a later poll is refused too
	s.must(s.client(leader.Peer(), func(c *client.Client) error { return c.RemoveAgent(t.Context(), a.ID, newKey()) }))
	select {
	case err := <-ended:
		if futago.CodeOf(err) != futago.CodeUnauthorized {
			t.Errorf("the poll ended with %v", err)
		}
	case <-time.After(15 * time.Second):
		t.Fatal("the poll is still held")
	}
}
