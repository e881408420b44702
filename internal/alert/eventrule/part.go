package eventrule

import (
	"cmp"
	"errors"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/inputfact"
)

// Condition is the kind of [alert.PartCondition] that a rule's events are about.
type Condition string

// The conditions.
const (
	Link      Condition = "link"
	Sensor    Condition = "sensor"
	OnBattery Condition = "on-battery"
)

// Port is what the monitors know of a node's interface.
type Port struct {
	Name string
	// Quiet says that every monitor leaves it out, or raises no alert for its link.
	Quiet bool
}

// PortFinder finds a node's interface by its name, its ifIndex, or both.
type PortFinder func(node futago.FacilityID, name, index string) (_ Port, found bool)

func (r *Rule) validateCondition() error {
	switch {
	case r.Condition == "" && r.Part == "":
	case r.Part != "" && r.Condition != Link && r.Condition != Sensor:
		return errors.New("part: needs the condition link or sensor")
	case r.Condition != Link && r.Condition != Sensor && r.Condition != OnBattery:
		return inputfact.Unlisted("condition", string(r.Condition), []string{string(Link), string(Sensor), string(OnBattery)})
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

// nameCondition says which condition of a polled part a hit is about. It mutes the fault of a quiet port.
func (s *Set) nameCondition(h *Hit, node futago.FacilityID, v variables) {
	if h.rule.Condition == "" || h.Host != "" { // a relayed host is not the node that is polled
		return
	}
	part := h.Key
	if h.rule.Part != "" {
		part = v.expand(h.rule.Part)
	}
	switch h.rule.Condition {
	case OnBattery:
		h.Condition = alert.OnBattery
	case Sensor:
		oid, err := s.config.Names.Resolve(strings.TrimPrefix(part, "."))
		if err == nil && !strings.HasSuffix(oid, ".") {
			h.Condition = alert.SensorFault(oid)
		}
	case Link:
		name, index := v.portOf(part)
		port, _ := s.findPort(node, name, index)
		h.muted = port.Quiet && h.wins()
		name = cmp.Or(port.Name, name)
		if name != "" && !port.Quiet {
			h.Condition = alert.LinkDown(name)
		}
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
