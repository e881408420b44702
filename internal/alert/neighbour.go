package alert

import (
	"net/netip"
	"slices"
	"strings"
)

// Each kind of event names a routing neighbour in its own way: by its address or its router ID, and perhaps with an
// interface or a VRF. So the alerts of different rules take one condition if their names have an address in common.

const (
	neighbourPrefix = "neighbour "
	aliasPrefix     = "address "
)

// NeighbourDown returns the condition of a routing protocol's lost neighbour. The name has its addresses as words.
func NeighbourDown(protocol, name string) PartCondition {
	return PartCondition(neighbourPrefix + protocol + " " + strings.Join(strings.Fields(name), " "))
}

// neighbour returns the arguments of a [NeighbourDown].
func (c PartCondition) neighbour() (protocol, name string, isNeighbour bool) {
	rest, isNeighbour := strings.CutPrefix(string(c), neighbourPrefix)
	protocol, name, _ = strings.Cut(rest, " ")
	return protocol, name, isNeighbour
}

// aliases returns a key for each address in the name of a neighbour.
func (c PartCondition) aliases() (list []PartCondition) {
	protocol, name, isNeighbour := c.neighbour()
	if !isNeighbour {
		return nil
	}
	for word := range strings.FieldsSeq(name) {
		address, err := netip.ParseAddr(word)
		if err != nil || address.IsUnspecified() {
			continue
		}
		alias := PartCondition(aliasPrefix + protocol + " " + address.String())
		if !slices.Contains(list, alias) {
			list = append(list, alias)
		}
	}
	return list
}

// sharingAddress returns the node's open alerts whose neighbour has an address of a condition's, oldest first.
func (s *State) sharingAddress(node string, c PartCondition) (list []*Alert) {
	for _, alias := range c.aliases() {
		list = append(list, s.conditions.of(node, alias)...)
	}
	slices.SortFunc(list, byID)
	return slices.DeleteFunc(slices.Compact(list), func(a *Alert) bool { return !a.Open() })
}

// sharedCondition returns the condition of a rule's signal, whose alert may be nil. For a neighbour, it is that of
// the oldest alert with a common address which the rule has yet to report. Two alerts of one rule are two sessions.
func (s *State) sharedCondition(a *Alert, sig Signal) PartCondition {
	if _, _, isNeighbour := sig.Condition.neighbour(); !isNeighbour {
		return sig.Condition
	}
	if a != nil {
		return a.Condition
	}
	sharing := s.sharingAddress(sig.Node, sig.Condition)
	reported := map[PartCondition]bool{}
	for _, other := range sharing {
		reported[other.Condition] = reported[other.Condition] || other.Name == sig.Name
	}
	for _, other := range sharing {
		if !reported[other.Condition] {
			return other.Condition
		}
	}
	if reported[sig.Condition] { // by an alert that has taken it from another rule's
		return sig.Condition + PartCondition(" ("+sig.Name+")")
	}
	return sig.Condition
}

// hasNamesakes reports whether a rule knows of several lost sessions with one neighbour, as over parallel links.
// A recovery then ends only its own alert, because the other rules' alerts may be about another session.
func (s *State) hasNamesakes(recovered Subject, c PartCondition) bool {
	sharing := s.sharingAddress(recovered.Node, c)
	if len(sharing) == 0 {
		return false
	}
	keys := map[string]string{recovered.Name: recovered.Key}
	for _, other := range sharing {
		key, isKnown := keys[other.Name]
		if isKnown && key != other.Key {
			return true
		}
		keys[other.Name] = other.Key
	}
	return false
}
