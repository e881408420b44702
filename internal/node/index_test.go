package node_test

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

type ids = []futago.FacilityID

// node makes a node of words: names, and addresses.
func newNode(id futago.FacilityID, platform futago.Platform, words ...string) futago.Node {
	n := futago.Node{ID: id, Platform: platform}
	for _, w := range words {
		if a, err := netip.ParseAddr(w); err == nil {
			n.Addresses = append(n.Addresses, a)
		} else {
			n.HostNames = append(n.HostNames, w)
		}
	}
	return n
}

func addresses(list ...string) (out []netip.Addr) {
	for _, s := range list {
		out = append(out, netip.MustParseAddr(s))
	}
	return out
}

// plant is a small site.
func plant() *node.Index {
	return node.New([]futago.Node{
		newNode("web1", futago.PlatformLinux, "web1.example.com", "www", "192.0.2.11", "2001:db8::11"),
		newNode("web2", futago.PlatformLinux, "web2.example.com", "192.0.2.12"),
		newNode("db1", futago.PlatformWindows, "DB1", "192.0.2.21"),
		newNode("core", futago.PlatformNetwork, "192.0.2.1"),
		newNode("relay", futago.PlatformOther, "relay", "192.0.2.9"),
	}, []futago.Scope{
		{ID: "SHOP", Nodes: ids{"db1"}},
		{ID: "WEB", Parent: "SHOP", Nodes: ids{"web1", "web2"}},
		{ID: "EMPTY", Parent: "WEB"},
	})
}

func TestIndex_Scopes(t *testing.T) {
	x := plant()
	for id, want := range map[futago.FacilityID]ids{
		"SHOP": {"db1", "web1", "web2"}, "WEB": {"web1", "web2"}, "EMPTY": {}, "web1": {"web1"}, "nothing": nil,
		"ALL": {"core", "db1", "relay", "web1", "web2"}, "REGISTERED": {"core", "db1", "relay", "web1", "web2"}, "UNREGISTERED": {},
		"linux": {"web1", "web2"}, "windows": {"db1"}, "network": {"core"}, "other": {"relay"},
	} {
		if d := cmp.Diff(want, x.Nodes(id), cmpopts.EquateEmpty()); d != "" {
			t.Errorf("%s: %s", id, d)
		}
	}
	if d := cmp.Diff(ids{"ALL", "REGISTERED", "SHOP", "WEB", "linux"}, x.ScopesOf("web1")); d != "" {
		t.Error(d)
	}
	if x.ScopesOf("WEB") != nil {
		t.Error("a scope is in the scopes above it, and no member of them")
	}
	var all ids
	for _, s := range x.Scopes() {
		all = append(all, s.ID)
	}
	if d := cmp.Diff(ids{"ALL", "EMPTY", "REGISTERED", "SHOP", "UNREGISTERED", "WEB", "linux", "network", "other", "windows"}, all); d != "" {
		t.Error(d)
	}
}

// What the log holds was checked when it was written, by another version perhaps.
func TestIndex_StandsWhatDoesNotFit(t *testing.T) {
	x := node.New([]futago.Node{{ID: "a", Platform: "toaster"}}, []futago.Scope{
		{ID: "X", Parent: "Y", Nodes: ids{"a", "gone"}}, {ID: "Y", Parent: "X"}, {ID: "Z", Parent: "gone"},
	})
	if d := cmp.Diff(ids{"a"}, x.Nodes("Y")); d != "" {
		t.Error(d)
	}
	if d := cmp.Diff(ids{"ALL", "REGISTERED", "X", "Y"}, x.ScopesOf("a")); d != "" {
		t.Error(d)
	}
}

func TestIndex_Trap(t *testing.T) {
	x := plant()
	syslog := func(source, host string) futago.Trap {
		return futago.Trap{Kind: futago.KindSyslog, Source: netip.AddrPortFrom(netip.MustParseAddr(source), 514), Host: host}
	}
	custom := func(source, facility string) futago.Trap {
		tr := syslog(source, "")
		tr.Kind, tr.Custom = futago.KindCustomTrap, &futago.CustomFields{FacilityID: facility}
		return tr
	}
	snmp := syslog("192.0.2.9", "192.0.2.11")
	snmp.Kind, snmp.SNMP = futago.KindSNMPTrap, &futago.SNMPFields{AgentAddress: "192.0.2.11"}
	for _, c := range []struct {
		name string
		trap futago.Trap
		want ids
	}{
		{"own name, short", syslog("198.51.100.1", "web1"), ids{"web1"}},
		{"own name, whole, other case", syslog("198.51.100.1", "WEB1.Example.com."), ids{"web1"}},
		{"a name without a dot fits a longer one", syslog("198.51.100.1", "db1.example.com"), ids{"db1"}},
		{"another domain", syslog("198.51.100.1", "web1.example.net"), ids{"UNREGISTERED"}},
		{"through a relay", syslog("192.0.2.9", "web2"), ids{"web2"}},
		{"through a relay, a further name", syslog("192.0.2.9", "www"), ids{"web1"}},
		{"through a relay, by address", syslog("192.0.2.9", "192.0.2.12"), ids{"web2"}},
		{"through a relay, unknown address", syslog("192.0.2.9", "198.51.100.7"), ids{"UNREGISTERED"}},
		{"an unknown name of a known address", syslog("192.0.2.21", "SQL-SERVER"), ids{"db1"}},
		{"no name", syslog("::ffff:192.0.2.12", ""), ids{"web2"}},
		{"a node without names is called by its id", syslog("198.51.100.1", "core"), ids{"core"}},
		{"a host name of unlikely length", syslog("192.0.2.12", strings.Repeat("x", 300)), ids{"web2"}},
		{"nobody", syslog("198.51.100.1", "stranger"), ids{"UNREGISTERED"}},
		{"a forwarded SNMP trap", snmp, ids{"web1"}},
		{"custom trap with a node", custom("192.0.2.9", "db1"), ids{"db1"}},
		{"custom trap without", custom("192.0.2.12", ""), ids{"web2"}},
		{"custom trap of an unknown facility", custom("192.0.2.12", "db7"), ids{"UNREGISTERED"}},
		{"custom trap of a facility that cannot be", custom("192.0.2.12", "設備 1"), ids{"UNREGISTERED"}},
		{"custom trap with a scope", custom("192.0.2.12", "SHOP"), ids{"web2"}},
		{"own report", futago.Trap{Kind: futago.KindInternal, Own: &futago.InternalField{Member: "a"}}, nil},
	} {
		if d := cmp.Diff(c.want, x.Trap(&c.trap)); d != "" {
			t.Errorf("%s: %s", c.name, d)
		}
		// Whoever asks the other way round gets the same answer.
		for _, id := range append(ids{"web1", "web2", "db1", "core", "relay"}, "UNREGISTERED") {
			from, err := x.Origins(id)
			if err != nil {
				t.Fatal(err)
			}
			o := c.trap.Origin()
			if got, want := from.Has(o), slices.Contains(c.want, id); got != want {
				t.Errorf("%s: from %s is %t", c.name, id, got)
			}
			if from.Has(o) && from.Hints != nil && !slices.ContainsFunc(from.Hints, func(h futago.Origin) bool {
				return h.Address.IsValid() && h.Address == o.Address || h.Host != "" && strings.HasPrefix(o.Host, h.Host) || h.Facility != "" && h.Facility == o.Facility
			}) {
				t.Errorf("%s: no hint of %s leads to it: %v", c.name, id, from.Hints)
			}
		}
	}
}

func TestIndex_Origins(t *testing.T) {
	x := plant()
	if _, err := x.Origins("web1", "web9"); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), "web9") {
		t.Errorf("got %v", err)
	}
	from, err := x.Origins("SHOP", "network", "EMPTY")
	if err != nil {
		t.Fatal(err)
	}
	for host, want := range map[string]bool{"web2": true, "db1": true, "core": true, "relay": false, "stranger": false} {
		if from.Has(futago.Origin{Host: host}) != want {
			t.Errorf("%s: %t", host, !want)
		}
	}
}

func TestIndex_Agent(t *testing.T) {
	x := plant()
	for _, c := range []struct {
		name    string
		poll    futago.AgentPoll
		want    ids
		problem []string
	}{
		{"name and address", futago.AgentPoll{HostNames: []string{"web1"}, Addresses: addresses("127.0.0.1", "10.0.0.1", "2001:db8::11")}, ids{"web1"}, nil},
		{"another case, with domain", futago.AgentPoll{HostNames: []string{"Db1.example.com"}, Addresses: addresses("::ffff:192.0.2.21")}, ids{"db1"}, nil},
		{
			"the address differs",
			futago.AgentPoll{HostNames: []string{"web1"}, Addresses: addresses("127.0.0.1", "fe80::1", "10.0.0.7")},
			nil,
			[]string{"node web1 has the name of this host, but address 192.0.2.11, 2001:db8::11, and the host has 10.0.0.7", "correct the node"},
		},
		{
			"the name differs",
			futago.AgentPoll{HostNames: []string{"localhost"}, Addresses: addresses("192.0.2.12")},
			nil,
			[]string{"node web2 has an address of this host, but is called web2.example.com, and the host is called localhost"},
		},
		{
			"the name of one and the address of another",
			futago.AgentPoll{HostNames: []string{"web1"}, Addresses: addresses("192.0.2.12")},
			nil,
			[]string{"node web1 has the name", "node web2 has an address"},
		},
		{
			"nothing fits",
			futago.AgentPoll{HostNames: []string{"new.example.com"}, Platform: futago.PlatformLinux, Addresses: addresses("127.0.0.1", "10.0.0.7")},
			nil,
			[]string{
				"no node is called new.example.com, and none has address 10.0.0.7",
				"add one (futago node set new --address 10.0.0.7 --host new.example.com --platform linux), or",
			},
		},
		{
			"a name that would be a command",
			futago.AgentPoll{HostNames: []string{"new;reboot"}, Addresses: addresses("10.0.0.7")},
			nil,
			[]string{"add one, or"},
		},
		{
			"the name of a scope",
			futago.AgentPoll{HostNames: []string{"linux"}, Addresses: addresses("10.0.0.7")},
			nil,
			[]string{"add one, or"},
		},
		{"loopback only", futago.AgentPoll{HostNames: []string{"web1"}}, nil, []string{"host web1 has only loopback or link-local addresses"}},
		{"says nothing of itself", futago.AgentPoll{}, nil, []string{"no node is called none", "enrolment token (--facility)"}},
		{"named", futago.AgentPoll{HostNames: []string{"x"}, Facilities: ids{"web2", "core", "web2"}}, ids{"core", "web2"}, nil},
		{
			"named, not all there",
			futago.AgentPoll{Facilities: ids{"web2", "web9", "SHOP"}},
			ids{"web2"},
			[]string{`node "web9" does not exist`, "SHOP is a scope", "agent's configuration"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, problem := x.Agent(c.poll)
			if d := cmp.Diff(c.want, got); d != "" {
				t.Error(d)
			}
			if (problem != "") != (len(c.problem) > 0) {
				t.Errorf("the problem is %q", problem)
			}
			for _, part := range c.problem {
				if !strings.Contains(problem, part) {
					t.Errorf("%q is not in %q", part, problem)
				}
			}
		})
	}
}

func TestIndex_Agent_NoAddress(t *testing.T) {
	x := node.New([]futago.Node{newNode("bare", futago.PlatformLinux)}, nil)
	_, problem := x.Agent(hostPoll("bare", "10.0.0.7"))
	if !strings.Contains(problem, "but no address") || !strings.Contains(problem, "correct the node (futago node set bare --address 10.0.0.7), or") {
		t.Error(problem)
	}
}

// hostPoll is an agent's poll of a host that holds some addresses.
func hostPoll(name string, held ...string) futago.AgentPoll {
	return futago.AgentPoll{HostNames: []string{name}, Addresses: addresses(append([]string{"127.0.0.1"}, held...)...)}
}

// A node on a virtual address follows whichever host holds it, and both hosts have nodes
// of their own.
func TestIndex_VirtualAddress(t *testing.T) {
	x := node.New([]futago.Node{
		newNode("A", futago.PlatformLinux, "hosta", "192.0.2.1"),
		newNode("B", futago.PlatformLinux, "hostb", "192.0.2.2"),
		newNode("X", futago.PlatformLinux, "hosta", "hostb", "192.0.2.10"),
	}, nil)
	for _, c := range []struct {
		poll futago.AgentPoll
		want ids
	}{
		{hostPoll("hosta", "192.0.2.1", "192.0.2.10"), ids{"A", "X"}},
		{hostPoll("hostb", "192.0.2.2"), ids{"B"}},
		// It moves.
		{hostPoll("hosta", "192.0.2.1"), ids{"A"}},
		{hostPoll("hostb", "192.0.2.2", "192.0.2.10"), ids{"B", "X"}},
	} {
		if got, problem := x.Agent(c.poll); !slices.Equal(got, c.want) || problem != "" {
			t.Errorf("%s serves %v (%s), want %v", c.poll.HostNames, got, problem, c.want)
		}
	}
}

// The same for a node alone: both agents are given its name in their configurations.
func TestIndex_VirtualAddressByName(t *testing.T) {
	x := node.New([]futago.Node{newNode("X", futago.PlatformLinux, "cluster", "192.0.2.10")}, nil)
	if got, problem := x.Agent(hostPoll("cluster", "192.0.2.1", "192.0.2.10")); !slices.Equal(got, ids{"X"}) || problem != "" {
		t.Errorf("the holder serves %v (%s)", got, problem)
	}
	if got, problem := x.Agent(hostPoll("cluster", "192.0.2.2")); len(got) > 0 || !strings.Contains(problem, "address 192.0.2.10, and the host has 192.0.2.2") {
		t.Errorf("the other one serves %v (%s)", got, problem)
	}
}

// Or with the facility in the configuration of whichever agent runs: the address plays no part.
func TestIndex_VirtualAddressByFacility(t *testing.T) {
	x := node.New([]futago.Node{
		newNode("A", futago.PlatformLinux, "hosta", "192.0.2.1"), newNode("X", futago.PlatformLinux, "192.0.2.10"),
	}, nil)
	p := hostPoll("hosta", "192.0.2.1")
	p.Facilities = ids{"X", "A"}
	if got, problem := x.Agent(p); !slices.Equal(got, ids{"A", "X"}) || problem != "" {
		t.Errorf("it serves %v (%s)", got, problem)
	}
}

// large makes a repository of n nodes, a tenth of them in each of ten scopes.
func large(n int) (nodes []futago.Node, scopes []futago.Scope) {
	for i := range 10 {
		scopes = append(scopes, futago.Scope{ID: futago.FacilityID(fmt.Sprintf("ROOM%d", i)), Parent: "SITE"})
	}
	for i := range n {
		nodes = append(nodes, futago.Node{
			ID: futago.FacilityID(fmt.Sprintf("node%05d", i)), Platform: futago.PlatformLinux,
			HostNames: []string{fmt.Sprintf("node%05d.example.com", i)},
			Addresses: []netip.Addr{netip.AddrFrom4([4]byte{10, 0, byte(i >> 8), byte(i)})},
		})
		scopes[i%10].Nodes = append(scopes[i%10].Nodes, nodes[i].ID)
	}
	return nodes, append(scopes, futago.Scope{ID: "SITE"})
}

func BenchmarkNew(b *testing.B) {
	nodes, scopes := large(10_000)
	b.ReportAllocs()
	for b.Loop() {
		if x := node.New(nodes, scopes); len(x.Nodes("SITE")) != len(nodes) {
			b.Fatal("nodes are missing")
		}
	}
}

func BenchmarkAgent(b *testing.B) {
	x := node.New(large(10_000))
	p := hostPoll("node07777", "10.0.30.97", "172.17.0.1")
	b.ReportAllocs()
	for b.Loop() {
		if got, problem := x.Agent(p); len(got) != 1 {
			b.Fatal(problem)
		}
	}
}
