package japanese

import (
	"net/netip"
	"regexp"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// These sentences are joined from fragments, so the check of the sources cannot find their clauses.
func TestUnmatchedAgentIsExplainedInJapanese(t *testing.T) {
	address := func(text string) []netip.Addr { return []netip.Addr{netip.MustParseAddr(text)} }
	index := node.New([]futago.Node{
		{ID: "n1", HostNames: []string{"h1"}, Addresses: address("192.0.2.1")},
		{ID: "n2", HostNames: []string{"h2"}},
	}, nil)
	command := regexp.MustCompile(`futago node [ -~]*|--facility`)
	english := regexp.MustCompile(`[a-z]{2}`)
	for _, agent := range []struct{ situation, host, address string }{
		{"only loopback", "h1", "127.0.0.1"},
		{"another address", "h1", "192.0.2.9"},
		{"a node without an address", "h2", "192.0.2.9"},
		{"another name", "h9", "192.0.2.1"},
		{"the name of one node and the address of another", "h2", "192.0.2.1"},
		{"an unknown host", "h9", "192.0.2.9"},
		{"an unknown host whose ID is taken", "n1.h9", "192.0.2.9"},
		{"an unknown host whose name is not a valid ID", "h 9", "192.0.2.9"},
	} {
		_, problem := index.Agent(futago.AgentPoll{HostNames: []string{agent.host}, Addresses: address(agent.address)})
		got := Sentence(problem)
		if got == "" || english.MatchString(command.ReplaceAllString(got, "")) {
			t.Errorf("%s: %q became %q", agent.situation, problem, got)
		}
	}
}
