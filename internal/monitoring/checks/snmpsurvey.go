package checks

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/lazy"
	"github.com/futago/futago/probes/snmp"
)

// Objects of SNMPv2-MIB, IF-MIB and BRIDGE-MIB.
const (
	sysObjectID          = "1.3.6.1.2.1.1.2.0"
	sysServices          = "1.3.6.1.2.1.1.7.0"
	ifLastChange         = "1.3.6.1.2.1.2.2.1.9"
	ifConnectorPresent   = "1.3.6.1.2.1.31.1.1.1.17"
	dot1dBaseNumPorts    = "1.3.6.1.2.1.17.1.2.0"
	dot1dBasePortIfIndex = "1.3.6.1.2.1.17.1.4.1.2"

	netSNMP = ".1.3.6.1.4.1.8072."
)

const (
	surveyInterval = 15 * time.Minute
	// neighbourTime is how long after its link has come up a neighbour may take to announce itself.
	neighbourTime = 3 * time.Minute
)

// surveyed returns the objects that change rarely, and that only some checks read.
func surveyed(choosesLinks bool) (get, walk []string) {
	get, walk = []string{sysObjectID}, []string{ifConnectorPresent}
	if choosesLinks {
		get = append(get, sysServices, dot1dBaseNumPorts)
		walk = append(walk, ifLastChange, dot1dBasePortIfIndex, lldpLocPortID, lldpLocPortDesc, lldpRemSysCapEnabled)
		walk = append(walk, lldpRemSysName, lldpRemPortID, lldpRemPortDesc, ifStackStatus)
	}
	return get, walk
}

// portSurvey remembers what those objects say about each port.
type portSurvey struct {
	// next is when the next survey is due. Until repeatUntil, every check makes one.
	next, repeatUntil time.Time
	ports             map[string]surveyedPort // by index
	standings         standings
}

type surveyedPort struct {
	name                    string
	up, physical, important bool
	neighbour               neighbour
	bundle                  string
}

func (v *portSurvey) isDue(now time.Time) bool {
	return !now.Before(v.next) || now.Before(v.repeatUntil)
}

// factsOf says nothing about a port that is newer than the survey.
func (v *portSurvey) factsOf(row snmpRow) (facts monitoring.PortFacts) {
	facts.Description, facts.Alias = portDescription(row), row.text(ifAlias)
	if port := v.ports[row.index]; port.name == portName(row) {
		facts.Physical, facts.Important = port.physical, port.important
		facts.Neighbour, facts.Uplink = port.neighbour.name, port.neighbour.isNetworkDevice
		facts.FarPort, facts.FarDescription = port.neighbour.port, port.neighbour.description
		facts.Bundle = port.bundle
	}
	if speed := linkSpeed(row); speed > 0 {
		facts.Speed = speed
	}
	return facts
}

// update takes the reading of a check. It brings the next survey forward if a port is new, or has come up.
func (v *portSurvey) update(now time.Time, reading snmp.Reading, choosesLinks bool) {
	for index := range reading[ifOperStatus] {
		row, port := snmpRow{reading, index}, v.ports[index]
		switch {
		case port.name != portName(row):
			v.next = now
		case port.up != isUp(row):
			port.up = !port.up
			v.ports[index] = port
			v.standings.noteChange(row)
			if port.up && choosesLinks && !port.important {
				v.repeatUntil = now.Add(neighbourTime)
			}
		}
	}
	if _, isSurvey := reading[sysObjectID]; !isSurvey {
		return
	}
	v.next, v.ports = now.Add(surveyInterval), map[string]surveyedPort{}
	isNetSNMP := strings.HasPrefix(snmpRow{Reading: reading}.text(sysObjectID), netSNMP)
	physical := 0
	for index := range reading[ifOperStatus] {
		row := snmpRow{reading, index}
		v.ports[index] = surveyedPort{name: portName(row), up: isUp(row), physical: isPhysical(row, isNetSNMP)}
		if v.ports[index].physical {
			physical++
		}
	}
	if !choosesLinks {
		return
	}
	allMatter := !isSwitch(reading, physical) || len(reading[ifLastChange]) == 0
	neighbours, bundles := neighboursOf(reading), bundlesOf(reading)
	v.standings.update(now, reading)
	for index, port := range v.ports {
		port.neighbour, port.bundle = neighbours[index], bundles[index]
		port.important = allMatter || port.up && (port.neighbour.isNetworkDevice || v.standings.hasLasted(snmpRow{reading, index}))
		v.ports[index] = port
	}
}

// physicalTypes are the values of ifType for Ethernet, DS1, SONET, Fibre Channel, DSL and InfiniBand.
var physicalTypes = []string{"6", "7", "18", "26", "39", "56", "62", "69", "94", "97", "117", "199", "251"}

// Many virtual interfaces claim to be Ethernet. A host's can have any name, so there the hardware is known by its names.
var (
	hostHardware = lazy.MustCompile(`^(eth|en[opsx]|enP|em|p\d+p|swp|ib|igb|igc|ix|ixl|re|bge|lan|wan)[0-9a-f][0-9a-z]*$`)
	virtualName  = lazy.MustCompile(`(?i)^(veth|docker|br|virbr|vnet|vif|tap|tun|cali|lxc|cni|fw(br|pr|ln)|vlan|ppp|wg)|^[^.]*[a-z/]\d+\.\d+$`)
)

func isPhysical(row snmpRow, isNetSNMP bool) bool {
	const noConnector = "2"
	if !slices.Contains(physicalTypes, row.text(ifType)) || row.text(ifConnectorPresent) == noConnector {
		return false
	}
	if isNetSNMP {
		return hostHardware.MatchString(portName(row))
	}
	return !virtualName.MatchString(portName(row))
}

// isSwitch reports whether a device is one into which computers are plugged. sysServices has a bit for each layer that it serves.
func isSwitch(reading snmp.Reading, physicalPorts int) bool {
	const layer2, layer3, layer7, fewestPorts = 1 << 1, 1 << 2, 1 << 6, 8
	device := snmpRow{Reading: reading}
	services, _ := strconv.Atoi(device.text(sysServices)) // 0 if it is missing
	switch {
	case device.number(dot1dBaseNumPorts) > 0:
		return services == 0 || services&layer2 != 0
	case services&layer2 == 0 || services&layer7 != 0:
		return false
	}
	return services&layer3 == 0 || physicalPorts >= fewestPorts
}
