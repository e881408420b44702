package mib

import (
	"slices"
	"strconv"
	"strings"
)

// builtin returns the names that need no upload: the roots of RFC 2578, the system group
// and traps of RFC 3418, and the interface tables of RFC 2863.
func builtin() []Module {
	truth := enumerate("true false")
	labels := map[string]Labels{
		"ifAdminStatus": enumerate("up down testing"), "ifOperStatus": enumerate("up down testing unknown dormant notPresent lowerLayerDown"),
		"ifLinkUpDownTrapEnable": enumerate("enabled disabled"), "ifPromiscuousMode": truth, "ifConnectorPresent": truth,
	}
	formats := map[string]string{"ifPhysAddress": formatMAC}
	children := func(prefix string, first int, names string) (list []Object) {
		for i, name := range strings.Fields(names) {
			list = append(list, Object{Name: name, OID: prefix + strconv.Itoa(first+i), Trap: prefix == standardTraps, Labels: labels[name], Format: formats[name]})
		}
		return list
	}
	return []Module{
		{Name: "SNMPv2-SMI", Objects: slices.Concat(
			children("", 0, "ccitt iso joint-iso-ccitt"), children("0.", 0, "zeroDotZero"),
			children("1.", 3, "org"), children("1.3.", 6, "dod"), children("1.3.6.", 1, "internet"),
			children("1.3.6.1.", 1, "directory mgmt experimental private security snmpV2"),
			children("1.3.6.1.2.", 1, "mib-2"), children("1.3.6.1.2.1.", 10, "transmission"),
			children("1.3.6.1.4.", 1, "enterprises"), children("1.3.6.1.6.", 1, "snmpDomains snmpProxys snmpModules"),
		)},
		{Name: "SNMPv2-TC", Types: map[string]Labels{
			"TruthValue": truth, "RowStatus": enumerate("active notInService notReady createAndGo createAndWait destroy"),
			"StorageType": enumerate("other volatile nonVolatile permanent readOnly"),
		}},
		{Name: "SNMPv2-MIB", Objects: slices.Concat(
			children("1.3.6.1.2.1.", 1, "system"), children("1.3.6.1.2.1.", 11, "snmp"),
			children("1.3.6.1.2.1.1.", 1, "sysDescr sysObjectID sysUpTime sysContact sysName sysLocation sysServices"),
			children("1.3.6.1.6.3.1.1.", 4, "snmpTrap snmpTraps"),
			children("1.3.6.1.6.3.1.1.4.", 1, "snmpTrapOID"), children("1.3.6.1.6.3.1.1.4.", 3, "snmpTrapEnterprise"),
			children(standardTraps, 1, "coldStart warmStart"), children(standardTraps, 5, "authenticationFailure"),
		)},
		{Name: "IF-MIB", Objects: slices.Concat(
			children(standardTraps, 3, "linkDown linkUp"),
			children("1.3.6.1.2.1.", 2, "interfaces"), children("1.3.6.1.2.1.", 31, "ifMIB"),
			children("1.3.6.1.2.1.2.", 1, "ifNumber ifTable"), children("1.3.6.1.2.1.2.2.", 1, "ifEntry"),
			children("1.3.6.1.2.1.2.2.1.", 1, `ifIndex ifDescr ifType ifMtu ifSpeed ifPhysAddress ifAdminStatus ifOperStatus ifLastChange
				ifInOctets ifInUcastPkts ifInNUcastPkts ifInDiscards ifInErrors ifInUnknownProtos
				ifOutOctets ifOutUcastPkts ifOutNUcastPkts ifOutDiscards ifOutErrors ifOutQLen ifSpecific`),
			children("1.3.6.1.2.1.31.1.1.1.", 1, `ifName ifInMulticastPkts ifInBroadcastPkts ifOutMulticastPkts ifOutBroadcastPkts
				ifHCInOctets ifHCInUcastPkts ifHCInMulticastPkts ifHCInBroadcastPkts ifHCOutOctets ifHCOutUcastPkts ifHCOutMulticastPkts
				ifHCOutBroadcastPkts ifLinkUpDownTrapEnable ifHighSpeed ifPromiscuousMode ifConnectorPresent ifAlias ifCounterDiscontinuityTime`),
		)},
		{Name: "RFC1213-MIB", Objects: children("1.3.6.1.2.1.", 3, "at ip icmp tcp udp egp")},
		{Name: "RFC-1215", Objects: children(standardTraps, 6, "egpNeighborLoss")},
		// These define only macros, base types and the roots above.
		{Name: "SNMPv2-CONF"},
		{Name: "RFC1155-SMI"},
		{Name: "RFC1065-SMI"},
		{Name: "RFC-1212"},
	}
}

const standardTraps = "1.3.6.1.6.3.1.1.5."

func enumerate(names string) Labels {
	labels := Labels{}
	for i, name := range strings.Fields(names) {
		labels[strconv.Itoa(i+1)] = name
	}
	return labels
}
