package agents

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
)

type nodeIDs = []futago.FacilityID

// twinSite has the agent of hosta, which matches node A and the moving node X.
type twinSite struct {
	*testing.T
	w *enrolledWorld
	l *List
	h *host
}

func newTwinSite(t *testing.T) *twinSite {
	w := &enrolledWorld{world: newWorld()}
	l := w.list()
	l.o.Index = w
	l.Begin()
	h := newHost(t, w.world, l, "hosta", "192.0.2.1", "192.0.2.9")
	h.Host = &futago.AgentHost{}
	return &twinSite{t, w, l, h}
}

func (s *twinSite) copyNode(from, to futago.FacilityID) {
	n, _ := s.w.Node(from)
	n.ID = to
	s.w.nodes = append(s.w.nodes, n)
}

func (s *twinSite) removeNode(id futago.FacilityID) {
	s.w.nodes = slices.DeleteFunc(s.w.nodes, func(n futago.Node) bool { return n.ID == id })
}

// want does what a manager does at a poll. No session remains, as after a failover.
func (s *twinSite) want(nodes nodeIDs, problem string) {
	s.Helper()
	if host := s.l.HostToRecord(s.h.Agent, s.h.poll); host != nil {
		s.h.Host = host
	}
	got, said := s.l.mayServe(s.h.Agent, s.h.poll)
	if !slices.Equal(got, nodes) || !strings.Contains(said, problem) || (said == "") != (problem == "") {
		s.Errorf("it serves %v, want %v: %s", got, nodes, said)
	}
	if again := s.l.HostToRecord(s.h.Agent, s.h.poll); again != nil {
		s.Errorf("the next poll records %+v again", again)
	}
}

func TestLaterTwinWaitsForItsOwnAgent(t *testing.T) {
	s := newTwinSite(t)
	s.want(nodeIDs{"A", "X"}, "")
	s.copyNode("A", "A2")
	s.copyNode("X", "X2")
	s.want(nodeIDs{"A", "X", "X2"}, "")

	s.removeNode("A")
	s.want(nodeIDs{"X", "X2"}, "")
	s.removeNode("X")
	s.removeNode("X2")
	s.want(nil, "--facility A2")
}

func TestRenamedNodeKeepsItsAgent(t *testing.T) {
	s := newTwinSite(t)
	s.want(nodeIDs{"A", "X"}, "")
	s.copyNode("A", "renamed")
	s.removeNode("A")
	s.want(nodeIDs{"X", "renamed"}, "")
}

func TestNewAgentChoosesNoTwin(t *testing.T) {
	s := newTwinSite(t)
	s.copyNode("A", "A2")
	s.want(nodeIDs{"X"}, "the nodes A, A2 have the same name and address")
	s.removeNode("A2")
	s.want(nodeIDs{"A", "X"}, "")
}

func TestAgentFromBeforeTheUpgradeKeepsItsNodes(t *testing.T) {
	s := newTwinSite(t)
	s.h.Host = nil
	s.copyNode("A", "A2")
	s.want(nodeIDs{"A", "X", "A2"}, "")
	s.copyNode("A", "A3")
	s.want(nodeIDs{"A", "X", "A2"}, "")
}

func TestNodesOnAGroupsAddressAreNoTwins(t *testing.T) {
	s := newTwinSite(t)
	s.want(nodeIDs{"A", "X"}, "")
	s.w.ofGroups = []netip.Addr{netip.MustParseAddr("192.0.2.1")}
	s.copyNode("A", "A2")
	s.want(nodeIDs{"A", "X", "A2"}, "")
}

func TestLooksLike(t *testing.T) {
	one, two := netip.MustParseAddr("192.168.0.11"), netip.MustParseAddr("10.0.0.1")
	other := futago.Agent{KnownAs: []string{"db1"}, Host: &futago.AgentHost{Addresses: []netip.Addr{one, two}}}
	for name, c := range map[string]struct {
		host      string
		addresses []netip.Addr
		want      bool
	}{
		"the same":                    {"DB1", []netip.Addr{two, one}, true},
		"another name":                {"db2", []netip.Addr{one, two}, false},
		"the peer of a floating node": {"db1", []netip.Addr{one}, false},
	} {
		if got := LooksLike(&other, []string{c.host}, c.addresses); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
