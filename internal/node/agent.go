package node

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Agent returns the nodes that an agent serves, in the order of their ids: those that it
// names, or else all nodes of which both a host name and an address are its host's. The
// problem says why there are none, or not all that it names; it is "" when all is well.
//
// So a node on a virtual address follows whichever host holds that: it has the names of
// all these hosts (or a name that is set in their agents' configurations) and the virtual
// address alone.
func (x *Index) Agent(p futago.AgentPoll) (served []futago.FacilityID, problem string) {
	if len(p.Facilities) > 0 {
		return x.named(p.Facilities)
	}
	called, at := x.alike(p.HostNames, p.Addresses)
	if served := common(called, at); len(served) > 0 {
		return served, ""
	}
	return nil, x.why(&p, called, at)
}

// named keeps what is a node of the ids that an agent's configuration has.
func (x *Index) named(ids []futago.FacilityID) (served []futago.FacilityID, problem string) {
	var wrong []string
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		if x.node(id) != nil {
			served = append(served, id)
		} else if _, scope := x.Scope(id); scope {
			wrong = append(wrong, fmt.Sprintf("%s is a scope, and an agent serves nodes", id))
		} else {
			wrong = append(wrong, fmt.Sprintf("node %q does not exist", id))
		}
	}
	if len(wrong) > 0 {
		problem = some(wrong, "; ") + ": correct the facilities in the agent's configuration, or add the node"
	}
	return served, problem
}

// alike returns the nodes that have one of the names, and those that have one of the addresses.
func (x *Index) alike(hostNames []string, addresses []netip.Addr) (called, at idList) {
	for _, name := range hostNames {
		called = union(called, union(x.called.find(fold(name)), x.known.find(fold(name))))
	}
	for _, a := range addresses {
		at = union(at, x.addresses.get(a.Unmap().WithZone("")))
	}
	return called, at
}

// why says which of name and address differ, and from which node.
func (x *Index) why(p *futago.AgentPoll, called, at idList) string {
	names, addresses := some(p.HostNames, ", "), some(outward(p.Addresses), ", ")
	const otherwise = ", or name the facility in the agent's configuration and in its enrolment token (--facility)"
	if len(p.HostNames) > 0 && len(at) == 0 && len(outward(p.Addresses)) == 0 {
		return fmt.Sprintf("host %s has only loopback or link-local addresses, which match no node: give it another", names) + otherwise
	}
	var parts []string
	for _, i := range called {
		n := x.node(i)
		has := "no address"
		if len(n.Addresses) > 0 {
			has = "address " + some(texts(n.Addresses), ", ")
		}
		parts = append(parts, fmt.Sprintf("node %s has the name of this host, but %s, and the host has %s", n.ID, has, addresses))
	}
	for _, i := range at {
		n := x.node(i)
		parts = append(parts, fmt.Sprintf("node %s has an address of this host, but is called %s, and the host is called %s", n.ID, some(hostNames(n), ", "), names))
	}
	advice := "correct the node"
	switch {
	case len(parts) == 0:
		parts, advice = []string{fmt.Sprintf("no node is called %s, and none has address %s", names, addresses)}, "add one"+x.adding(p)
	case len(called) == 1 && len(at) == 0 && len(x.node(called[0]).Addresses) == 0:
		advice += giving(called[0], p)
	}
	return some(parts, "; ") + ": " + advice + otherwise
}

// adding is the command that makes a node of an agent's host, "" when a person has to
// choose its id. An agent must not put anything else into a line that people copy.
func (x *Index) adding(p *futago.AgentPoll) string {
	if len(p.HostNames) == 0 || !futago.FacilityID(p.HostNames[0]).Valid() {
		return ""
	}
	short, _, _ := strings.Cut(fold(p.HostNames[0]), ".")
	id := futago.FacilityID(short)
	node := x.node(id) != nil
	if _, scope := x.Scope(id); node || scope || checkID(id) != nil {
		return ""
	}
	more := " --host " + p.HostNames[0]
	if p.Platform == futago.PlatformLinux || p.Platform == futago.PlatformWindows {
		more += " --platform " + string(p.Platform)
	}
	if command := giving(id, p); command != "" {
		return strings.TrimSuffix(command, ")") + more + ")"
	}
	return ""
}

// giving is the command that gives a node the address of an agent's host, if that has one.
func giving(node futago.FacilityID, p *futago.AgentPoll) string {
	own := outward(p.Addresses)
	if len(own) == 0 {
		return ""
	}
	return fmt.Sprintf(" (futago node set %s --address %s)", node, own[0])
}

// outward leaves out the addresses that say nothing about which host it is.
func outward(all []netip.Addr) []string {
	return texts(slices.DeleteFunc(slices.Clone(all), func(a netip.Addr) bool { return a.IsLoopback() || a.IsLinkLocalUnicast() }))
}

func texts(all []netip.Addr) []string {
	out := make([]string, len(all))
	for i, a := range all {
		out[i] = a.String()
	}
	return out
}

// some joins a list for people, who do not want all of a long one.
func some(list []string, sep string) string {
	const most = 4
	switch n := len(list); {
	case n == 0:
		return "none"
	case n > most:
		return strings.Join(list[:most], sep) + fmt.Sprintf("%sand %d more", sep, n-most)
	}
	return strings.Join(list, sep)
}
