package catalog

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
)

// warnOfSharedAgents points out each node that the agent of another node would serve too. Two hosts
// behind NAT can have the same name and address, and the jobs of one would then run on the other.
func (e Editor) warnOfSharedAgents(ctx context.Context, p *plan) error {
	if p.repository == nil || e.Agents == nil {
		return nil
	}
	before := e.Replica.Machine.Index()
	if !slices.ContainsFunc(p.repository.Change.Nodes, func(n futago.Node) bool { return getsHost(before, &n) }) {
		return nil
	}
	agents, err := e.Agents(ctx)
	if err != nil {
		return nil //nolint:nilerr // a new leader knows no agents yet, and the change is allowed anyway
	}
	floating, err := e.groupAddresses(ctx)
	after := before.Updated(p.repository.Change, 0, time.Time{})
	named := map[futago.FacilityID]bool{}
	for i := range agents {
		for _, id := range agents[i].Facilities {
			named[id] = true
		}
	}
	for i := range agents {
		for _, warning := range sharedAgent(&agents[i], before, after, floating, named) {
			p.notes = append(p.notes, fact.Text(warning))
		}
	}
	return err
}

// getsHost reports whether a node gets names or addresses by which an agent could match it.
func getsHost(before *node.Index, n *futago.Node) bool {
	old, _ := before.Node(n.ID)
	same := slices.Equal(old.Addresses, n.Addresses) && slices.Equal(old.HostNames, n.HostNames)
	return len(n.Addresses) > 0 && !same
}

func (e Editor) groupAddresses(ctx context.Context) (list []netip.Addr, _ error) {
	site, err := e.Replica.Store.GroupSite(ctx)
	for i := range site.Groups {
		for _, r := range site.Groups[i].Resources {
			if r.Address != nil {
				list = append(list, r.Address.Address.Addr())
			}
		}
	}
	return list, err
}

// sharedAgent returns a warning for each node that a change adds to those of an agent.
// named has the nodes that tokens reserve for other agents.
func sharedAgent(a *futago.AgentStatus, before, after *node.Index, floating []netip.Addr, named map[futago.FacilityID]bool) (warnings []*futago.Fact) {
	if !a.Connected || len(a.Facilities) > 0 {
		return nil
	}
	host := futago.AgentPoll{HostNames: a.HostNames, Addresses: a.Addresses}
	isReserved := func(id futago.FacilityID) bool { return named[id] && !slices.Contains(a.Serves, id) }
	matched, _ := before.Agent(host)
	matched = slices.DeleteFunc(slices.Clone(matched), isReserved)
	if !slices.Equal(matched, a.Serves) { // its configuration names its nodes
		return nil
	}
	served, _ := after.Agent(host)
	kept := slices.DeleteFunc(slices.Clone(matched), func(id futago.FacilityID) bool { return !slices.Contains(served, id) })
	names := make([]string, len(kept))
	for i, id := range kept {
		names[i] = string(id)
	}
	for _, id := range served {
		if len(kept) > 0 && !isReserved(id) && !slices.Contains(kept, id) && !floats(after, id, kept, a.Addresses, floating) {
			warnings = append(warnings, inputfact.AgentShared.New(id, a.Name, kept[0], strings.Join(names, ",")))
		}
	}
	return warnings
}

// floats reports whether a node matches a host only by floating addresses. Those are the addresses of groups,
// and those that a node with the names of several hosts shares with none of the host's other nodes.
func floats(x *node.Index, id futago.FacilityID, others []futago.FacilityID, ofHost, floating []netip.Addr) bool {
	n, _ := x.Node(id)
	for _, address := range n.Addresses {
		if !slices.Contains(ofHost, address) || slices.Contains(floating, address) {
			continue
		}
		hasAddress := func(other futago.FacilityID) bool {
			o, _ := x.Node(other)
			return slices.Contains(o.Addresses, address)
		}
		if len(n.HostNames) < 2 || slices.ContainsFunc(others, hasAddress) {
			return false
		}
	}
	return true
}
