package discovery

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
)

// locate returns the node of each device that has one. A device at a new address is a node if the two
// have a mark that no other device or node has. One mark is enough if the scan missed the node at its
// address. Two are enough unless a device there has one too.
func (p *proposer) locate(m matcher, devices []*candidate) map[*candidate]*futago.Node {
	nodes, present, bearers := map[*candidate]*futago.Node{}, map[futago.FacilityID]bool{}, map[string]int{}
	identified := map[futago.FacilityID]bool{}
	for _, c := range devices {
		if n := m.match(c); n != nil {
			nodes[c], present[n.ID] = n, true
			identified[n.ID] = identified[n.ID] || c.sharedMarks(n) > 0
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
			if identified[n.ID] || c.differsFrom(n) || monitoring.ViaOf(p.Index, n) != c.Via {
				continue
			}
			missed := !present[n.ID] && p.probed(n)
			left := len(n.Addresses) > 0 && !slices.Contains(c.Addresses, n.Addresses[0])
			c.moved = left && !n.Unmanaged && c.sharedMarks(n) > 1
			if missed || c.moved {
				maps.DeleteFunc(nodes, func(_ *candidate, other *futago.Node) bool { return other.ID == n.ID })
				nodes[c], identified[n.ID] = n, true
			}
		}
	}
	return nodes
}

// sharedMarks counts the marks that the device and a node both have.
func (c *candidate) sharedMarks(n *futago.Node) int {
	had := marks(n.Inventory)
	return len(slices.DeleteFunc(marks(c.Inventory), func(mark string) bool { return !slices.Contains(had, mark) }))
}

// probed reports whether the scan would have found a node at its first address.
func (p *proposer) probed(n *futago.Node) bool {
	return len(n.Addresses) > 0 && p.targets[Target{n.Addresses[0], monitoring.ViaOf(p.Index, n)}]
}

// settleAddresses proposes the addresses at which a device answered, if its node's first one is no longer its own.
func (p *proposer) settleAddresses(c *candidate, hosts []sweep.FoundHost) {
	n := &c.node
	if !c.moved && !p.vacated(c, hosts) {
		return
	}
	unprobed := slices.DeleteFunc(slices.Clone(n.Addresses), func(a netip.Addr) bool { return p.targets[Target{a, c.Via}] })
	c.changes = append(c.changes, fmt.Sprintf("address %s instead of %s", c.answered[0], n.Addresses[0]))
	n.Addresses = append(slices.Clone(c.answered[:min(len(c.answered), maxAddresses)]), unprobed...)
}

// vacated reports whether the scan shows that a device is not at its node's first address.
func (p *proposer) vacated(c *candidate, hosts []sweep.FoundHost) bool {
	n := &c.node
	if n.Unmanaged || !p.probed(n) || monitoring.ViaOf(p.Index, n) != c.Via {
		return false
	}
	if slices.Contains(c.answered, n.Addresses[0]) || slices.Contains(c.Addresses, n.Addresses[0]) {
		return false
	}
	// A host that answers there and cannot be told from this one may be this one.
	i := slices.IndexFunc(hosts, func(h sweep.FoundHost) bool { return h.Via == c.Via && h.Address == n.Addresses[0] })
	return i < 0 || (&candidate{FoundHost: hosts[i]}).differsFrom(n)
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
