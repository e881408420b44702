package checks

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/text/lazy"
	"github.com/futago/futago/probes/snmp"
)

// Objects of LLDP-MIB and IF-MIB.
const (
	lldpLocPortID        = "1.0.8802.1.1.2.1.3.7.1.3"
	lldpLocPortDesc      = "1.0.8802.1.1.2.1.3.7.1.4"
	lldpRemPortID        = "1.0.8802.1.1.2.1.4.1.1.7"
	lldpRemPortDesc      = "1.0.8802.1.1.2.1.4.1.1.8"
	lldpRemSysName       = "1.0.8802.1.1.2.1.4.1.1.9"
	lldpRemSysCapEnabled = "1.0.8802.1.1.2.1.4.1.1.12"
	ifStackStatus        = "1.3.6.1.2.1.31.1.2.1.3"
)

// neighbour is what LLDP says about the other end of a port's cable.
type neighbour struct {
	name, port, description string
	// isNetworkDevice is false for a telephone, which is a bridge too.
	isNetworkDevice bool
}

// neighboursOf returns them by the index of the local port. Of several, a network device counts.
func neighboursOf(reading snmp.Reading) map[string]neighbour {
	const repeater, bridge, accessPoint, router, telephone = 0x40, 0x20, 0x10, 0x08, 0x04
	byName := map[string]string{}
	for index := range reading[ifOperStatus] {
		row := snmpRow{reading, index}
		byName[row.text(ifDescr)], byName[row.text(ifName)] = index, index
	}
	delete(byName, "")
	neighbours := map[string]neighbour{}
	for _, column := range []string{lldpRemSysName, lldpRemSysCapEnabled} {
		for index := range reading[column] {
			arcs := strings.Split(index, ".") // a time, the local port, and the neighbour's number
			if len(arcs) != 3 {
				continue
			}
			remote, local := snmpRow{reading, index}, snmpRow{reading, arcs[1]}
			first, _, _ := strings.Cut(remote.text(lldpRemSysCapEnabled), " ")
			bits, _ := strconv.ParseUint(first, 16, 8) // 0 if it has none
			n := neighbour{name: remote.text(lldpRemSysName), port: remote.text(lldpRemPortID), description: remote.text(lldpRemPortDesc)}
			n.isNetworkDevice = bits&(repeater|bridge|accessPoint|router) != 0 && bits&telephone == 0
			port := cmp.Or(byName[local.text(lldpLocPortID)], byName[local.text(lldpLocPortDesc)], local.text(dot1dBasePortIfIndex), local.index)
			if old, taken := neighbours[port]; !taken || n.precedes(old) {
				neighbours[port] = n
			}
		}
	}
	return neighbours
}

func (n neighbour) precedes(other neighbour) bool {
	if n.isNetworkDevice != other.isNetworkDevice {
		return n.isNetworkDevice
	}
	return n.name < other.name
}

// bundleName matches the bundles that do not have their own ifType. VLANs are stacked on ports too.
var bundleName = lazy.MustCompile(`(?i)^(po|port-channel|trk|ae|bond|lag|eth-trunk|bridge-aggregation|bagg|sa)\d+$`)

// bundlesOf returns the name of each member's bundle, by the member's index.
func bundlesOf(reading snmp.Reading) map[string]string {
	const linkAggregation = "161"
	bundles := map[string]string{}
	for index := range reading[ifStackStatus] {
		higher, lower, _ := strings.Cut(index, ".")
		row := snmpRow{reading, higher}
		if row.text(ifType) == linkAggregation || bundleName.MatchString(portName(row)) {
			bundles[lower] = portName(row)
		}
	}
	return bundles
}
