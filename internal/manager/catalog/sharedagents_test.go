package catalog

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

func TestSharedAgent(t *testing.T) {
	own, ofGroup, other := netip.MustParseAddr("192.168.0.11"), netip.MustParseAddr("192.168.0.20"), netip.MustParseAddr("192.168.0.21")
	newNode := func(id futago.FacilityID, address netip.Addr, names ...string) futago.Node {
		return futago.Node{ID: id, HostNames: names, Addresses: []netip.Addr{address}}
	}
	tokyo := newNode("tokyo-db1", own, "db1")
	for name, c := range map[string]struct {
		after []futago.Node
		token []futago.FacilityID
		warns bool
	}{
		"namesake":           {[]futago.Node{tokyo, newNode("cloud-db1", own, "db1")}, nil, true},
		"with a full name":   {[]futago.Node{tokyo, newNode("cloud-db1", own, "db1", "db1.cloud")}, nil, true},
		"token for one node": {[]futago.Node{tokyo, newNode("cloud-db1", own, "db1")}, []futago.FacilityID{"tokyo-db1"}, false},
		"another name":       {[]futago.Node{tokyo, newNode("cloud-db2", own, "db2")}, nil, false},
		"renamed":            {[]futago.Node{newNode("db1", own, "db1")}, nil, false},
		"address of a group": {[]futago.Node{tokyo, newNode("db", ofGroup, "db1")}, nil, false},
		"floats otherwise":   {[]futago.Node{tokyo, newNode("db", other, "db1", "db2")}, nil, false},
	} {
		agent := futago.AgentStatus{
			Agent: futago.Agent{Name: "db1", Facilities: c.token}, Connected: true,
			HostNames: []string{"db1"}, Addresses: []netip.Addr{own, ofGroup, other}, Serves: []futago.FacilityID{"tokyo-db1"},
		}
		got := sharedAgent(&agent, node.New([]futago.Node{tokyo}, nil), node.New(c.after, nil), []netip.Addr{ofGroup}, nil)
		if text := fact.Text(fact.All(got...)); strings.Contains(text, "--facility cloud-db1") != c.warns || len(got) > 0 != c.warns {
			t.Errorf("%s: %q", name, text)
		}
	}
}

func TestSharedAgentAdviceKeepsAllItsNodes(t *testing.T) {
	addresses := []netip.Addr{netip.MustParseAddr("192.168.0.11"), netip.MustParseAddr("192.168.0.20")}
	newNode := func(id futago.FacilityID, address int) futago.Node {
		return futago.Node{ID: id, HostNames: []string{"fs1"}, Addresses: addresses[address : address+1]}
	}
	nodes := []futago.Node{newNode("fs1", 0), newNode("svc", 1), newNode("osaka", 0), newNode("nara", 0)}
	agent := futago.AgentStatus{Connected: true, HostNames: []string{"fs1"}, Addresses: addresses, Serves: []futago.FacilityID{"fs1", "svc"}}
	got := sharedAgent(&agent, node.New(nodes[:3], nil), node.New(nodes, nil), nil, map[futago.FacilityID]bool{"osaka": true})
	if text := fact.Text(fact.All(got...)); len(got) != 1 || !strings.Contains(text, "--facility fs1,svc, and --facility nara") {
		t.Error(text)
	}
}
