package discovery

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
	"github.com/futago/futago/repository"
)

// candidate is one device, with the node that it is or would be.
type candidate struct {
	sweep.FoundHost
	answered []netip.Addr
	node     futago.Node
	known    bool
	// elsewhere says that the node's checks take another way than the scan did.
	elsewhere bool
	omitted   bool // by the selection
	// readsSystem says that a monitor keeps the inventory current.
	readsSystem bool
}

func (c *candidate) has(trait string) bool { return slices.Contains(c.Traits, trait) }

// is reports whether a user's text is the node's ID, or a range with one of its addresses.
func (c *candidate) is(text string) bool {
	r, err := parseSpan(text)
	return text == string(c.node.ID) || err == nil && slices.ContainsFunc(c.answered, r.contains)
}

// merge joins the addresses of one device. Each must report the other, because cloned and
// unconfigured devices share names and even serial numbers.
func merge(hosts []sweep.FoundHost) (list []*candidate) {
	first := map[Target]*candidate{}
	for _, h := range hosts {
		i := slices.IndexFunc(h.Addresses, func(a netip.Addr) bool {
			c := first[Target{a, h.Via}]
			return c != nil && c.Name == h.Name && slices.Contains(c.Addresses, h.Address)
		})
		if i >= 0 {
			c := first[Target{h.Addresses[i], h.Via}]
			c.answered = append(c.answered, h.Address)
			continue
		}
		c := &candidate{FoundHost: h, answered: []netip.Addr{h.Address}}
		list, first[Target{h.Address, h.Via}] = append(list, c), c
	}
	return list
}

// shortName returns the first label of a host name, or "" if the name identifies nothing.
func shortName(name string) string {
	short, _, _ := strings.Cut(strings.ToLower(name), ".")
	if _, err := netip.ParseAddr(name); err == nil || slices.Contains([]string{"localhost", "unknown", "(none)", "<private>"}, short) {
		return ""
	}
	return short
}

func serialOf(i *futago.Inventory) string { return cmp.Or(i, &futago.Inventory{}).Serial }

// matcher finds the node that a device already has.
type matcher struct {
	x         *repository.Index
	byAddress map[netip.Addr][]*futago.Node
	byName    map[string][]*futago.Node
}

func newMatcher(x *repository.Index) matcher {
	m := matcher{x, map[netip.Addr][]*futago.Node{}, map[string][]*futago.Node{}}
	for _, n := range x.Members(futago.ScopeAll) {
		for _, a := range n.Addresses {
			m.byAddress[a] = append(m.byAddress[a], n)
		}
		for _, name := range append([]string{string(n.ID)}, n.HostNames...) {
			if short := shortName(name); short != "" {
				m.byName[short] = append(m.byName[short], n)
			}
		}
	}
	return m
}

func (m matcher) match(c *candidate) (found *futago.Node) {
	named := m.byName[shortName(c.Name)]
	for _, a := range c.answered {
		for _, n := range m.byAddress[a] {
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
		if len(n.Addresses) == 0 || slices.Contains(c.Addresses, n.Addresses[0]) && monitoring.ViaOf(m.x, n) == c.Via {
			found = cmp.Or(found, n)
		}
	}
	return found
}

// Unknown returns the devices that are not nodes.
func Unknown(x *repository.Index, hosts []sweep.FoundHost) (list []sweep.FoundHost) {
	m := newMatcher(x)
	for _, c := range merge(hosts) {
		if m.match(c) == nil {
			list = append(list, c.FoundHost)
		}
	}
	return list
}

// identify gives each device its node, or a new one with a free ID.
func (p *proposer) identify(hosts []sweep.FoundHost) {
	m, devices, namesakes := newMatcher(p.Index), merge(hosts), map[string]int{}
	taken := map[futago.FacilityID]bool{p.scan.Settings.Scope: true}
	for _, t := range p.Templates {
		taken[futago.FacilityID(t.Name)] = true
	}
	for _, c := range devices {
		namesakes[shortName(c.Name)]++
	}
	for _, c := range devices {
		if n := m.match(c); n != nil {
			c.node, c.known = *n, true
			c.elsewhere = monitoring.ViaOf(p.Index, n) != c.Via || len(n.Addresses) == 0 || !slices.Contains(c.answered, n.Addresses[0])
		} else {
			short := shortName(c.Name)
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
		p.note("have the address of a node with another relay; if that is the same host, skip them and correct its via", fmt.Sprintf("%s (%s)", c.node.ID, n.ID))
	}
	for _, n := range slices.Compact(slices.Clone(m.byName[shortName(c.Name)])) {
		if serial := serialOf(n.Inventory); serial != "" && serial == serialOf(c.Inventory) {
			p.note("have the name and serial number of a node; if that has moved, skip them and correct its address", fmt.Sprintf("%s (%s)", c.node.ID, n.ID))
		}
	}
}

func slug(text string, limit int) string {
	text = strings.Join(strings.FieldsFunc(text, func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') && r != '_' }), "-")
	return strings.Trim(text[:min(len(text), limit)], "-_")
}

func (p *proposer) newNode(c *candidate, uniqueName bool, taken map[futago.FacilityID]bool) futago.Node {
	const maxID, maxAddresses = 58, 16 // which leaves room for a number
	short, address := shortName(c.Name), slug(c.Address.String(), maxID)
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
