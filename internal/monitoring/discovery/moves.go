package discovery

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
)

// locate returns the node of each device that has one. A device at a new address is a node that
// was found nowhere else, if the two have a mark that no other device or node has.
func (p *proposer) locate(m matcher, devices []*candidate) map[*candidate]*futago.Node {
	nodes, present, bearers := map[*candidate]*futago.Node{}, map[futago.FacilityID]bool{}, map[string]int{}
	for _, c := range devices {
		if n := m.match(c); n != nil {
			nodes[c], present[n.ID] = n, true
		}
		for _, mark := range marks(c.Inventory) {
			bearers[mark]++
		}
	}
	for _, c := range devices {
		for _, mark := range marks(c.Inventory) {
			if nodes[c] != nil || bearers[mark] > 1 || len(m.byMark[mark]) != 1 {
				continue
			}
			n := m.byMark[mark][0]
			if !present[n.ID] && !c.differsFrom(n) && monitoring.ViaOf(p.Index, n) == c.Via && p.probed(n) {
				nodes[c], present[n.ID] = n, true
			}
		}
	}
	return nodes
}

// probed reports whether the scan would have found a node at its first address.
func (p *proposer) probed(n *futago.Node) bool {
	return len(n.Addresses) > 0 && p.targets[Target{n.Addresses[0], monitoring.ViaOf(p.Index, n)}]
}

// settleAddresses proposes the addresses at which a device answered, if its node's first one is no longer its own.
func (p *proposer) settleAddresses(c *candidate, hosts []sweep.FoundHost) {
	n := &c.node
	if n.Unmanaged || !p.probed(n) || monitoring.ViaOf(p.Index, n) != c.Via {
		return
	}
	if slices.Contains(c.answered, n.Addresses[0]) || slices.Contains(c.Addresses, n.Addresses[0]) {
		return
	}
	// A host that answers there and cannot be told from this one may be this one.
	i := slices.IndexFunc(hosts, func(h sweep.FoundHost) bool { return h.Via == c.Via && h.Address == n.Addresses[0] })
	if i >= 0 && !(&candidate{FoundHost: hosts[i]}).differsFrom(n) {
		return
	}
	unprobed := slices.DeleteFunc(slices.Clone(n.Addresses), func(a netip.Addr) bool { return p.targets[Target{a, c.Via}] })
	c.changes = append(c.changes, fmt.Sprintf("address %s instead of %s", c.answered[0], n.Addresses[0]))
	n.Addresses = append(slices.Clone(c.answered[:min(len(c.answered), maxAddresses)]), unprobed...)
}

// noteDisplaced names the nodes whose checks now reach this device, which is own or has no node.
func (p *proposer) noteDisplaced(m matcher, c *candidate, own *futago.Node) (found bool) {
	for _, a := range c.answered {
		for _, n := range m.byAddress[a] {
			checkedThere := len(n.Addresses) > 0 && n.Addresses[0] == a && monitoring.ViaOf(p.Index, n) == c.Via
			if !checkedThere || n.Unmanaged || !c.differsFrom(n) {
				continue
			}
			who := cmp.Or(c.Name, "a host without a name")
			if own != nil {
				who = string(own.ID)
			}
			p.note("have another device at their address; correct the address, or run futago node accept if it replaces them", fmt.Sprintf("%s (%s at %s)", n.ID, who, a))
			found = true
		}
	}
	return found
}
