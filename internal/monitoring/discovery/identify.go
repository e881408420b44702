package discovery

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/text/hostname"
)

// maxAddresses bounds those of a proposed node.
const maxAddresses = 16

// candidate is one device, with the node that it is or would be.
type candidate struct {
	sweep.FoundHost
	answered []netip.Addr
	node     futago.Node
	known    bool
	// elsewhere says that the node's checks take another way than the scan did.
	elsewhere bool
	omitted   bool // by the selection
	moved     bool // from its node's first address, whatever the scan found there
	// changes are those of its node that are not about SNMP.
	changes []string
	// readsSystem says that a monitor keeps the inventory current.
	readsSystem bool
}

func (c *candidate) has(trait string) bool { return slices.Contains(c.Traits, trait) }

// is reports whether a user's text is the node's ID, or a range with one of its addresses.
func (c *candidate) is(text string) bool {
	r, err := parseSpan(text)
	return text == string(c.node.ID) || err == nil && slices.ContainsFunc(c.answered, r.contains)
}

// merge joins the addresses of one device. Cloned and unconfigured devices share names, keys and even
// serial numbers, so each address must report the other. Where they report none, name and host key must agree.
func merge(hosts []sweep.FoundHost) (list []*candidate) {
	type keyed struct {
		via       futago.FacilityID
		name, key string
	}
	first, byKey := map[Target]*candidate{}, map[keyed]*candidate{}
	for _, h := range hosts {
		key := keyed{h.Via, hostname.Short(h.Name), monitoring.HostKeyOf(h.Inventory)}
		same := byKey[key]
		for _, a := range h.Addresses {
			if c := first[Target{a, h.Via}]; c != nil && c.Name == h.Name && slices.Contains(c.Addresses, h.Address) {
				same = cmp.Or(same, c)
			}
		}
		if same != nil {
			same.answered = append(same.answered, h.Address)
			continue
		}
		c := &candidate{FoundHost: h, answered: []netip.Addr{h.Address}}
		list, first[Target{h.Address, h.Via}] = append(list, c), c
		if key.name != "" && key.key != "" && len(h.Addresses) == 0 {
			byKey[key] = c
		}
	}
	putSharedLast(list)
	return list
}

// putSharedLast keeps checks, which use a node's first address, off those that several devices report.
func putSharedLast(list []*candidate) {
	reporters := map[Target]int{}
	for _, c := range list {
		for _, a := range c.Addresses {
			reporters[Target{a, c.Via}]++
		}
	}
	for _, c := range list {
		slices.SortStableFunc(c.answered, func(a, b netip.Addr) int {
			return max(reporters[Target{a, c.Via}], 1) - max(reporters[Target{b, c.Via}], 1)
		})
		c.Address = c.answered[0]
	}
}

// differsFrom reports whether the node had another device. A scan cannot tell whether an agent has restarted.
func (c *candidate) differsFrom(n *futago.Node) bool {
	_, differs := monitoring.OtherDevice(n.Inventory, c.Inventory, true)
	return differs
}

// marks are what may identify a device, each with its kind.
func marks(i *futago.Inventory) (list []string) {
	if i == nil {
		return nil
	}
	for kind, value := range map[string]string{"serial ": i.Serial, "name ": monitoring.IdentifyingName(i.SystemName), "engine ": i.Engine, "key ": i.HostKey} {
		if value != "" {
			list = append(list, kind+value)
		}
	}
	slices.Sort(list)
	return list
}

func serialOf(i *futago.Inventory) string { return cmp.Or(i, &futago.Inventory{}).Serial }

// matcher finds the node that a device already has.
type matcher struct {
	x         *node.Index
	byAddress map[netip.Addr][]*futago.Node
	byName    map[string][]*futago.Node
	byMark    map[string][]*futago.Node
}

func newMatcher(x *node.Index, agents []futago.AgentStatus) matcher {
	m := matcher{x, map[netip.Addr][]*futago.Node{}, map[string][]*futago.Node{}, map[string][]*futago.Node{}}
	for _, n := range x.Members(futago.ScopeAll) {
		for _, mark := range marks(n.Inventory) {
			m.byMark[mark] = append(m.byMark[mark], n)
		}
		for _, a := range n.Addresses {
			m.byAddress[a] = append(m.byAddress[a], n)
		}
		for _, name := range append([]string{string(n.ID)}, n.HostNames...) {
			if short := hostname.Short(name); short != "" {
				m.byName[short] = append(m.byName[short], n)
			}
		}
	}
	for _, agent := range agents { // an agent knows all addresses of its host
		for _, a := range agent.Addresses {
			if len(agent.Serves) == 1 && !a.IsLoopback() {
				m.byAddress[a] = append(m.byAddress[a], x.Members(agent.Serves[0])...)
			}
		}
	}
	return m
}

// devices merges the hosts. One with several SSH host keys is known by that which a node remembers.
func (m matcher) devices(hosts []sweep.FoundHost) []*candidate {
	list := merge(hosts)
	isRemembered := func(key string) bool { return m.byMark["key "+key] != nil }
	for _, c := range list {
		i := slices.IndexFunc(c.OtherHostKeys, isRemembered)
		if i >= 0 && !isRemembered(monitoring.HostKeyOf(c.Inventory)) {
			c.Inventory = monitoring.FromSSH.Replace(c.Inventory, &futago.Inventory{HostKey: c.OtherHostKeys[i]})
		}
	}
	return list
}

// match returns the node whose address or name the device has, unless that had another device.
func (m matcher) match(c *candidate) (found *futago.Node) {
	named := m.byName[hostname.Short(c.Name)]
	for _, a := range c.answered {
		for _, n := range m.byAddress[a] {
			if c.differsFrom(n) {
				continue
			}
			if monitoring.ViaOf(m.x, n) == c.Via {
				return n
			}
			// Another network may have the same address, so that alone is not enough.
			serial := serialOf(n.Inventory)
			if serial != "" && serial == serialOf(c.Inventory) || serial == "" && slices.Contains(named, n) || slices.Contains(m.x.Nodes(c.Via), n.ID) {
				found = n
			}
		}
	}
	for _, n := range named {
		reported := len(n.Addresses) == 0 || slices.Contains(c.Addresses, n.Addresses[0]) && monitoring.ViaOf(m.x, n) == c.Via
		if reported && !c.differsFrom(n) {
			found = cmp.Or(found, n)
		}
	}
	return found
}

// Unknown returns the devices that are not nodes.
func Unknown(x *node.Index, hosts []sweep.FoundHost) (list []sweep.FoundHost) {
	m := newMatcher(x, nil)
	for _, c := range m.devices(hosts) {
		if m.match(c) == nil {
			list = append(list, c.FoundHost)
		}
	}
	return list
}

// identify gives each device its node, or a new one with a free ID.
func (p *proposer) identify(hosts []sweep.FoundHost) {
	m := newMatcher(p.Index, p.Agents)
	devices, namesakes := m.devices(hosts), map[string]int{}
	taken := map[futago.FacilityID]bool{p.scan.Settings.Scope: true}
	for _, t := range p.Templates {
		taken[futago.FacilityID(t.Name)] = true
	}
	nodes := p.locate(m, devices)
	for _, c := range devices {
		namesakes[hostname.Short(c.Name)]++
	}
	for _, c := range devices {
		n := nodes[c]
		displaces := p.noteDisplaced(m, c, n)
		switch {
		case n != nil:
			c.node, c.known = *n, true
			p.settleAddresses(c, hosts)
			c.elsewhere = monitoring.ViaOf(p.Index, n) != c.Via || len(n.Addresses) == 0 || !slices.Contains(c.answered, c.node.Addresses[0])
		case displaces: // it may be a replacement, which must keep the node's monitors and history
			continue
		default:
			short := hostname.Short(c.Name)
			c.node = p.newNode(c, namesakes[short] == 1 && m.byName[short] == nil, taken)
			p.noteTwins(c, m)
		}
		if other := p.byID[c.node.ID]; other == nil {
			p.devices, p.byID[c.node.ID] = append(p.devices, c), c
		} else if other.elsewhere {
			*other = *c
		}
	}
}

func (p *proposer) noteTwins(c *candidate, m matcher) {
	for _, n := range m.byAddress[c.Address] {
		if monitoring.ViaOf(p.Index, n) != c.Via {
			p.note("have the address of a node with another relay; if that is the same host, skip them and correct its via", fmt.Sprintf("%s (%s)", c.node.ID, n.ID))
		}
	}
	for _, n := range slices.Compact(slices.Clone(m.byName[hostname.Short(c.Name)])) {
		if !c.differsFrom(n) {
			p.note("have the name of a node, so the two may be one; if so, skip them and correct its address", fmt.Sprintf("%s (%s)", c.node.ID, n.ID))
		}
	}
	key := monitoring.HostKeyOf(c.Inventory)
	if i := slices.IndexFunc(p.devices, func(other *candidate) bool { return key != "" && monitoring.HostKeyOf(other.Inventory) == key }); i >= 0 {
		p.note("have the SSH host key of another, so the two are one host or clones; if one, skip them", fmt.Sprintf("%s (%s)", c.node.ID, p.devices[i].node.ID))
	}
}

func slug(text string, limit int) string {
	text = strings.Join(strings.FieldsFunc(text, func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') && r != '_' }), "-")
	return strings.Trim(text[:min(len(text), limit)], "-_")
}

func (p *proposer) newNode(c *candidate, uniqueName bool, taken map[futago.FacilityID]bool) futago.Node {
	const maxID = 58 // which leaves room for a number
	short, address := hostname.Short(c.Name), slug(c.Address.String(), maxID)
	n := futago.Node{
		ID: futago.FacilityID(slug(short, maxID)), Description: c.Description, Platform: c.Platform, Addresses: c.answered[:min(len(c.answered), maxAddresses)], Via: c.Via,
	}
	free := func() bool {
		_, node := p.Index.Node(n.ID)
		_, scope := p.Index.Scope(n.ID)
		return !node && !scope && !taken[n.ID]
	}
	if !uniqueName || !strings.ContainsFunc(string(n.ID), func(r rune) bool { return r >= 'a' }) || !free() {
		n.ID = futago.FacilityID(cmp.Or(slug(short, maxID-1-len(address)), "ip") + "-" + address)
	}
	for base, i := n.ID, 2; !free(); i++ {
		n.ID = futago.FacilityID(fmt.Sprint(base, "-", i))
	}
	// Traps and agents find their node by host name, so a shared one is only for display.
	taken[n.ID] = true
	if short != "" && uniqueName && futago.FacilityID(c.Name).Valid() {
		n.HostNames = []string{c.Name}
	} else if short != "" {
		n.Name = c.Name
	}
	return n
}
