package eventrule

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
)

// Condition is the kind of [alert.PartCondition] that a rule's events are about.
type Condition string

// The conditions.
const (
	Link      Condition = "link"
	Sensor    Condition = "sensor"
	OnBattery Condition = "on-battery"
	Restart   Condition = "restart"
	BGP       Condition = "bgp"
	OSPF      Condition = "ospf"
)

var conditions = []string{string(Link), string(Sensor), string(OnBattery), string(Restart), string(BGP), string(OSPF)}

// Port is what the monitors know of a node's interface.
type Port struct {
	Name string
	// Alias is the description that an administrator has given it.
	Alias string
	// Quiet says that every monitor leaves it out, or raises no alert for its link.
	Quiet bool
	// Shut says that the latest poll has found it shut down.
	Shut bool
}

// PortFinder finds a node's interface by its name, its ifIndex, or both.
type PortFinder func(node futago.FacilityID, name, index string) (_ Port, found bool)

func (r *Rule) validateCondition() error {
	switch {
	case r.Condition == "" && r.Part == "":
	case r.Part != "" && (r.Condition == "" || r.Condition == OnBattery || r.Condition == Restart):
		return errors.New("part: needs the condition link, sensor, bgp or ospf")
	case !slices.Contains(conditions, string(r.Condition)):
		return inputfact.Unlisted("condition", string(r.Condition), conditions)
	case r.Condition == Sensor && r.Part == "":
		return errors.New("part: is required for a sensor, such as 1.3.6.1.4.1.32473.2.1.3.${key}")
	case r.Priority == alert.Info:
		return errors.New("condition: needs an alert, which the priority info does not open")
	}
	return nil
}

func (s *Set) findPort(node futago.FacilityID, name, index string) (_ Port, found bool) {
	if s.config.Ports == nil {
		return Port{}, false
	}
	return s.config.Ports(node, name, index)
}

// nameCondition says which condition of a device's part a hit is about.
func (s *Set) nameCondition(h *Hit, node futago.FacilityID, v variables) {
	if h.rule.Condition == "" {
		return
	}
	if v.SNMP != nil && h.Detail == v.Message {
		h.Detail = v.text // with the names of its variables
	}
	h.shutsPort = h.rule.Condition == Link && h.clears && v.reportsShutdown()
	if h.Host != "" { // a relayed host is not the node that is polled
		return
	}
	part := h.Key
	if h.rule.Part != "" {
		part = v.expand(h.rule.Part)
	}
	switch h.rule.Condition {
	case OnBattery:
		h.Condition = alert.OnBattery
	case Restart:
		h.Condition = alert.Restart
	case BGP, OSPF:
		if strings.TrimSpace(part) != "" {
			h.Condition = alert.NeighbourDown(string(h.rule.Condition), part)
		}
	case Sensor:
		oid, err := s.config.Names.Resolve(strings.TrimPrefix(part, "."))
		if err == nil && !strings.HasSuffix(oid, ".") {
			h.Condition = alert.SensorFault(oid)
		}
	case Link:
		s.nameLink(h, node, v, part)
	}
}

// nameLink adds what polls know of its port to a hit. It mutes the fault of a quiet port.
func (s *Set) nameLink(h *Hit, node futago.FacilityID, v variables, part string) {
	name, index := v.portOf(part)
	port, _ := s.findPort(node, name, index)
	name = cmp.Or(port.Name, name)
	if name != "" && !port.Quiet {
		h.Condition = alert.LinkDown(name)
	}
	if !h.wins() {
		return
	}
	h.muted, h.JustEnabled = port.Quiet, port.Shut
	alias := cmp.Or(v.get("ifAlias"), port.Alias)
	if alias != "" && !strings.Contains(h.Message, ": "+alias) {
		h.Message += ": " + alias
	}
}

// portOf returns what an event says about the port that a rule names. Either may be empty.
func (v variables) portOf(part string) (name, index string) {
	name, index = part, v.get("ifIndex")
	if strings.Trim(part, "0123456789") == "" && (index == "" || index == part) {
		name, index = cmp.Or(v.get("ifName"), v.get("ifDescr")), part
	}
	return name, index
}

// namePort adds the port's name to the message of a link trap that has only its index.
func (s *Set) namePort(h *Hit, node futago.FacilityID, v variables) {
	ownWords := h.rule.Message != "" && !strings.Contains(h.rule.Message, "${ifIndex}")
	if !v.isLinkTrap() || ownWords || h.Key == "" || h.Key != v.get("ifIndex") {
		return
	}
	name := cmp.Or(v.get("ifName"), v.get("ifDescr"))
	if name == "" {
		port, _ := s.findPort(node, "", h.Key)
		name = port.Name
	}
	if !strings.Contains(h.Message, name) {
		h.Message += " (" + name + ")"
	}
}
