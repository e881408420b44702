package monitoring

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/futago/futago/internal/futago"
)

// Cabling is where a port has led when it was last up. A device forgets that while the link is down.
type Cabling struct {
	// Node is the one monitored node that LLDP or the port's description names.
	Node futago.FacilityID `json:"node,omitempty"`
	// FarPort and FarDescription name the other end, as LLDP does.
	FarPort        string `json:"far_port,omitempty"`
	FarDescription string `json:"far_description,omitempty"`
	// Bundle is the name of the bundle of which the port is a member.
	Bundle string `json:"bundle,omitempty"`
	// Carries says that it was up when its bundle last was.
	Carries bool `json:"carries,omitempty"`
	// Uplink says that its neighbour is a network device.
	Uplink bool `json:"uplink,omitempty"`
}

// TraceCables notes where the ports of a whole result lead, and makes those important that lead to something known.
// It follows [State.IdentifyPorts]. named returns the monitored node of a name, or "".
func (s *State) TraceCables(r Result, named func(string) futago.FacilityID) {
	isUp, isBundle := make(map[string]bool, len(r)), map[string]bool{}
	for n := range r {
		isUp[r[n].Key], isBundle[r[n].Port.Bundle] = r[n].Outcome != Down, true
	}
	at := positions(r)
	for i := range s.ports {
		port := &s.ports[i]
		n, listed := at[port.Key]
		if !listed || port.Presence != "" {
			continue
		}
		if facts := &r[n].Port; isUp[port.Key] {
			nodes := nodesNamedBy(facts, named)
			port.follow(facts, nodes)
			facts.Important = facts.Important || len(nodes) > 0 || facts.Bundle != "" || isBundle[port.Key]
		}
		if isUp[port.Bundle] {
			port.Carries = isUp[port.Key]
		}
	}
}

// follow takes the facts of a port that is up. A neighbour takes a while to announce itself, so its absence changes nothing.
func (c *Cabling) follow(facts *PortFacts, nodes []futago.FacilityID) {
	c.Bundle = facts.Bundle
	if facts.Neighbour != "" || facts.Uplink || len(nodes) > 0 || c.FarPort == "" {
		c.Node, c.Uplink = "", facts.Uplink
		c.FarPort, c.FarDescription = facts.FarPort, facts.FarDescription
	}
	if len(nodes) == 1 {
		c.Node = nodes[0]
	}
}

// nodesNamedBy returns the node of a port's neighbour, or else those that whole words of its description name.
func nodesNamedBy(facts *PortFacts, named func(string) futago.FacilityID) (nodes []futago.FacilityID) {
	if facts.Neighbour != "" && named(facts.Neighbour) != "" {
		return []futago.FacilityID{named(facts.Neighbour)}
	}
	separates := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("-_.", r)
	}
	for word := range strings.FieldsFuncSeq(facts.Alias, separates) {
		if id := named(word); id != "" && !slices.Contains(nodes, id) {
			nodes = append(nodes, id)
		}
	}
	return nodes
}

// Ports returns a device's interfaces. The caller must not change them.
func (s *State) Ports() []Port { return s.ports }

// FarEnd returns the port of this device that another's LLDP names.
func (s *State) FarEnd(of *Cabling) (_ Port, found bool) {
	byID, foundByID := s.FindPort(cmp.Or(of.FarPort, of.FarDescription), "")
	if foundByID || of.FarDescription == "" {
		return byID, foundByID
	}
	return s.FindPort(of.FarDescription, "")
}

// IsDown reports whether the last result has shown a port without its link.
func (s *State) IsDown(key string) bool {
	i := s.find(key)
	return i != nil && i.last.Condition != ""
}
