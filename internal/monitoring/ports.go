package monitoring

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// PortFacts is what a check has found out about an interface, besides its state and traffic.
type PortFacts struct {
	// Description is ifDescr, if that is not the port's name. Syslog messages and traps may use either.
	Description string `json:"description,omitempty"`
	// Alias is the description that an administrator has given it.
	Alias string `json:"alias,omitempty"`
	// Physical says that it is hardware, which does not come and go.
	Physical bool `json:"physical,omitempty"`
	// Chosen says that the monitor's pattern makes it important.
	Chosen bool `json:"chosen,omitempty"`
	// Important says that its device, its neighbour or its time in use makes it so.
	Important bool `json:"important,omitempty"`

	// Neighbour is the system name that LLDP gives. FarPort, FarDescription, Bundle and Uplink are those of [Cabling].
	Neighbour      string `json:"neighbour,omitempty"`
	FarPort        string `json:"far_port,omitempty"`
	FarDescription string `json:"far_description,omitempty"`
	Bundle         string `json:"bundle,omitempty"`
	Uplink         bool   `json:"uplink,omitempty"`
	// Speed is in bits per second, or 0 if it is unknown.
	Speed float64 `json:"speed,omitempty"`

	link LinkAlerts
	// brieflyBusy says that its usage has been beyond the threshold for too short a time to count.
	brieflyBusy bool
}

// ShutPort is an interface that an administrator has shut down.
type ShutPort struct {
	Name  string `json:"name"`
	Index string `json:"index"`
	// Description is that of [PortFacts].
	Description string `json:"description,omitempty"`
}

func (r Result) shutPorts() []ShutPort {
	if len(r) == 0 {
		return nil
	}
	return r[0].Shut
}

// MaxChassis is how many members of a stack or pair a node's identity has.
const MaxChassis = 16

// maxAlias is in bytes. The leader stores the aliases of all ports of a device in one document.
const maxAlias = 100

// boundParts enforces the limits of what a result says about a device's parts.
func (i *Item) boundParts() {
	i.Index, i.Port.Description = Clip(i.Index, maxName), Clip(i.Port.Description, maxName)
	for _, text := range []*string{&i.Port.Alias, &i.Port.Neighbour, &i.Port.FarPort, &i.Port.FarDescription, &i.Port.Bundle} {
		*text = Clip(*text, maxAlias)
	}
	i.Shut, i.Chassis = i.Shut[:min(len(i.Shut), MaxItems)], i.Chassis[:min(len(i.Chassis), MaxChassis)]
	for n, port := range i.Shut {
		i.Shut[n] = ShutPort{Clip(port.Name, maxName), Clip(port.Index, maxName), Clip(port.Description, maxName)}
	}
	for n, serial := range i.Chassis {
		i.Chassis[n] = OneLine(serial, maxInventoryField)
	}
}

// Port is what the leader remembers of an interface.
type Port struct {
	Key         string       `json:"key"`
	Index       string       `json:"index"`
	Description string       `json:"description,omitempty"`
	Alias       string       `json:"alias,omitempty"`
	Presence    portPresence `json:"presence,omitempty"`
	// Expected says that it is physical and has been up, so that it must stay.
	Expected bool `json:"expected,omitempty"`
	// Important outlasts its reason, until an operator resolves the port's alert.
	Important bool `json:"important,omitempty"`
	// Quiet says that the monitor leaves it out, or raises no alert for its link.
	Quiet bool `json:"quiet,omitempty"`
	// Speed is the one that it is expected to have, in bits per second.
	Speed float64 `json:"speed,omitempty"`
	Cabling
}

// portPresence is what the latest result has shown of a port. The zero value is an item.
type portPresence string

const (
	portShut    portPresence = "shut"
	portMissing portPresence = "missing"
)

// IsShut reports whether an administrator has shut the port down.
func (p *Port) IsShut() bool { return p.Presence == portShut }

func (p *Port) isNamed(name string) bool {
	return p.Key == name || strings.EqualFold(unnumbered(p.Key), name) || strings.EqualFold(p.Description, name)
}

// FindPort returns the interface that an event names. Either the name or the index may be empty.
// The name decides, because a device may have renumbered its ports since the last poll.
func (s *State) FindPort(name, index string) (_ Port, found bool) {
	var named []Port
	for i := range s.ports {
		port := &s.ports[i]
		hasName := name != "" && port.isNamed(name)
		hasIndex := port.Index == index && port.Presence != portMissing
		if hasIndex && (hasName || name == "") {
			return *port, true
		}
		if hasName {
			named = append(named, *port)
		}
	}
	if exact := slices.IndexFunc(named, func(p Port) bool { return p.Key == name }); exact >= 0 && index == "" {
		return named[exact], true
	}
	if len(named) != 1 {
		return Port{}, false
	}
	return named[0], true
}

// sighting is an interface in a result. It has either an item, or is shut down.
type sighting struct {
	index string
	item  *Item
	shut  *ShutPort
}

// IdentifyPorts gives the interfaces of a whole result the keys that they have had, in place. It precedes their selection.
// The name identifies a port, and among namesakes the order, or else the index.
func (s *State) IdentifyPorts(r Result) {
	if len(r) == 0 || r[0].Index == "" {
		return
	}
	seen := make(map[string][]sighting, len(r))
	for n := range r {
		name := unnumbered(r[n].Key)
		seen[name] = append(seen[name], sighting{index: r[n].Index, item: &r[n]})
	}
	for _, shut := range r.shutPorts() {
		name := unnumbered(shut.Name)
		seen[name] = append(seen[name], sighting{index: shut.Index, shut: &shut})
	}
	known := make(map[string][]*Port, len(s.ports))
	for i := range s.ports {
		port := &s.ports[i]
		port.Presence = portMissing
		known[unnumbered(port.Key)] = append(known[unnumbered(port.Key)], port)
	}
	var added []Port
	for name, sightings := range seen {
		added = append(added, matchNamesakes(name, known[name], sightings)...)
	}
	if len(added) > 0 {
		s.addPorts(added)
	}
}

func compareIndexes(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }

// matchNamesakes updates the known ports of one name, and returns the new ones.
func matchNamesakes(name string, known []*Port, sightings []sighting) (added []Port) {
	if len(known) == len(sightings) {
		slices.SortFunc(known, func(a, b *Port) int { return compareIndexes(a.Index, b.Index) })
		slices.SortFunc(sightings, func(a, b sighting) int { return compareIndexes(a.index, b.index) })
		for n, seen := range sightings {
			known[n].update(seen)
		}
		return nil
	}
	if len(known) == 0 && len(sightings) == 1 && sightings[0].shut != nil { // like any port that has never been up
		port := Port{Key: sightings[0].shut.Name, Quiet: true}
		port.update(sightings[0])
		return []Port{port}
	}
	byIndex, taken := map[string]*Port{}, map[string]bool{}
	for _, port := range known {
		byIndex[port.Index], taken[port.Key] = port, true
	}
	var unmatched []sighting
	for _, seen := range sightings {
		if port := byIndex[seen.index]; port != nil {
			port.update(seen)
		} else if seen.item != nil {
			unmatched = append(unmatched, seen)
		}
	}
	known = slices.DeleteFunc(known, func(port *Port) bool { return port.Presence != portMissing })
	number := 1
	for n, seen := range unmatched {
		if n < len(known) {
			known[n].update(seen)
			continue
		}
		port := Port{Key: seen.item.Key}
		for taken[port.Key] {
			number++
			port.Key = fmt.Sprintf("%s #%d", name, number)
		}
		taken[port.Key] = true
		port.update(seen)
		added = append(added, port)
	}
	return added
}

func (p *Port) update(seen sighting) {
	p.Index = seen.index
	if seen.shut != nil {
		p.Presence, p.Description = portShut, cmp.Or(seen.shut.Description, p.Description)
		return
	}
	p.Presence, p.Description, p.Alias = "", seen.item.Port.Description, seen.item.Port.Alias
	seen.item.Key = p.Key
}

// addPorts remembers new ports. One that has the index of a missing port is that port under another name.
func (s *State) addPorts(added []Port) {
	byIndex := make(map[string]*Port, len(added))
	for i := range added {
		byIndex[added[i].Index] = &added[i]
	}
	s.ports = slices.DeleteFunc(s.ports, func(old Port) bool {
		renamed := byIndex[old.Index]
		if old.Presence == portMissing && renamed != nil {
			renamed.Important = old.Important
		}
		return old.Presence == portMissing && (renamed != nil || !old.Expected)
	})
	s.ports = append(s.ports, added...)
	slices.SortFunc(s.ports, func(a, b Port) int { return cmp.Or(compareIndexes(a.Index, b.Index), strings.Compare(a.Key, b.Key)) })
	s.ports = s.ports[:min(len(s.ports), 2*MaxItems)]
}
