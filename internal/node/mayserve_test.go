package node_test

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

func TestIndex_MayServe(t *testing.T) {
	host := func(names ...string) futago.Agent { return futago.Agent{KnownAs: names} }
	for name, c := range map[string]struct {
		agent     futago.Agent
		addresses []netip.Addr
		want      ids
	}{
		"short name of an FQDN":   {agent: host("WEB1"), want: ids{"web1"}},
		"FQDN of a short name":    {agent: host("db1.example.com."), want: ids{"db1"}},
		"second name":             {agent: host("www"), want: ids{"web1"}},
		"ID without host names":   {agent: host("core"), want: ids{"core"}},
		"another domain":          {agent: host("web1.example.org")},
		"only the agent's name":   {agent: futago.Agent{Name: "web1", KnownAs: []string{"other"}}},
		"name and address":        {agent: host("web1"), addresses: addresses("192.0.2.11"), want: ids{"web1"}},
		"name at another address": {agent: host("web1"), addresses: addresses("192.0.2.12")},
		"token before name":       {agent: futago.Agent{Facilities: ids{"db1"}, KnownAs: []string{"web1"}}, want: ids{"db1"}},
		"token of a removed node": {agent: futago.Agent{Facilities: ids{"web2", "gone", "db1"}}, want: ids{"db1", "web2"}},
	} {
		got := plant().MayServe(&c.agent, c.addresses)
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

// Clones of one image share a host name. Listing each of their nodes for each of their agents would be quadratic.
func TestIndex_MayServe_SharedName(t *testing.T) {
	for clones, want := range map[int]int{100: 100, 101: 0, 10_000: 0} {
		nodes := make([]futago.Node, clones)
		for i := range nodes {
			nodes[i] = newNode(futago.FacilityID(fmt.Sprint("shop", i)), futago.PlatformLinux, "till")
		}
		x := node.New(nodes, nil)
		agent := futago.Agent{KnownAs: []string{"till", "till.example.com"}}
		got := x.MayServe(&agent, nil)
		if len(got) != want {
			t.Errorf("%d clones: got %d nodes, want %d", clones, len(got), want)
		}
		agent.Facilities = ids{"shop7"}
		got = x.MayServe(&agent, nil)
		if !slices.Equal(got, agent.Facilities) {
			t.Errorf("%d clones, with a token for one: got %v", clones, got)
		}
	}
}
