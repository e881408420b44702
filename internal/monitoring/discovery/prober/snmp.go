package prober

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gosnmp/gosnmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/monitoring/device/snmpagent"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
	"github.com/futago/futago/internal/text/charset"
	"github.com/futago/futago/probes/snmp"
)

// Objects of SNMPv2-MIB, IF-MIB, IP-MIB, BRIDGE-MIB, HOST-RESOURCES-MIB and LLDP-MIB.
const (
	sysDescr          = "1.3.6.1.2.1.1.1.0"
	sysObjectID       = "1.3.6.1.2.1.1.2.0"
	sysName           = "1.3.6.1.2.1.1.5.0"
	sysServices       = "1.3.6.1.2.1.1.7.0"
	ifOperStatus      = "1.3.6.1.2.1.2.2.1.8"
	ipForwarding      = "1.3.6.1.2.1.4.1.0"
	ipAdEntIfIndex    = "1.3.6.1.2.1.4.20.1.2"
	dot1dBaseNumPorts = "1.3.6.1.2.1.17.1.2.0"
	hrStorageSize     = "1.3.6.1.2.1.25.2.3.1.5"
	lldpLocChassisID  = "1.0.8802.1.1.2.1.3.2.0"
	lldpRemChassisID  = "1.0.8802.1.1.2.1.4.1.1.5"
	lldpRemSysName    = "1.0.8802.1.1.2.1.4.1.1.9"
)

// decode leaves engine and chassis IDs in hexadecimal.
func decode(oid string, b []byte) (string, bool) {
	text, _ := charset.Decode(b, "")
	return text, oid != "."+device.SNMPEngineID && oid != "."+lldpLocChassisID && !strings.HasPrefix(oid, "."+lldpRemChassisID+".")
}

// trySNMP identifies the host with the first login that it answers.
func (h *host) trySNMP(ctx context.Context, logins []sweep.Login, profiles *device.Set) {
	defer func() { // a reply must not take down the leader
		if p := recover(); p != nil {
			h.problemf("the SNMP probe of %s crashed: %v", h.Address, p)
		}
	}()
	var refusals []string
	for _, l := range logins {
		full := snmp.Probe{Address: h.Address, Access: l.SNMP.Access()}
		first := full
		first.Get, first.Access.Timeout, first.Access.Retries = []string{sysObjectID}, cmp.Or(l.SNMP.Timeout, futago.Duration(patience)), 1
		err := first.Look(ctx)
		if err == nil {
			h.add("snmp")
			h.Credential, h.SNMPVersion = l.Name, full.Access.Version
			if err := full.Visit(ctx, decode, func(a snmpagent.Agent) error { return h.identify(ctx, &reader{Agent: a}, profiles) }); err != nil {
				h.problemf("%s was only partly read: %v", h.Address, err)
			}
			return
		}
		h.noteUnsent("SNMP", err)
		if refused(err) {
			refusals = append(refusals, l.Name)
		}
	}
	if len(refusals) > 0 {
		h.problemf("%s refused credential %s; check its user, passwords and protocols", h.Address, strings.Join(refusals, ", "))
	} else if ctx.Err() != nil {
		h.problemf("not every credential was tried within %s; shorten their timeouts", sweep.HostLimit)
	}
}

// refused reports whether an agent has rejected a version 3 user. It cannot sign its report
// of a wrong password, and the library has only a text for that.
func refused(err error) bool {
	reports := []error{gosnmp.ErrUnknownUsername, gosnmp.ErrWrongDigest, gosnmp.ErrDecryption, gosnmp.ErrUnknownSecurityLevel}
	return slices.ContainsFunc(reports, func(report error) bool { return errors.Is(err, report) }) || strings.Contains(err.Error(), "not authentic")
}

// reader keeps the first error and continues, because many agents fail in only one MIB.
type reader struct {
	snmpagent.Agent
	err error
}

func (r *reader) get(oid string) string {
	text, err := r.Get(oid)
	r.err = cmp.Or(r.err, err)
	return monitoring.OneLine(text, maxText)
}

func (r *reader) walk(oid string) map[string]string {
	rows, err := r.Walk(oid)
	r.err = cmp.Or(r.err, err)
	return rows
}

func (r *reader) has(column string) bool {
	next, err := r.After(column, 1)
	r.err = cmp.Or(r.err, err)
	return len(next) > 0 && strings.HasPrefix(next[0].OID, column+".")
}

func (h *host) identify(ctx context.Context, r *reader, profiles *device.Set) error {
	h.Name, h.Description = r.get(sysName), r.get(sysDescr)
	object := strings.TrimPrefix(r.get(sysObjectID), ".")
	if object != "" {
		h.add("object-" + object)
	}
	const layers2And3 = 0b110
	services, _ := strconv.Atoi(r.get(sysServices)) // 0 if it is missing
	h.forwards = services&layers2And3 != 0 || services == 0 && ofNetworkVendor(object) || r.get(dot1dBaseNumPorts) != "" || r.get(ipForwarding) == "1"
	for trait, column := range map[string]string{"interfaces": ifOperStatus, "storage": hrStorageSize} {
		if r.has(column) {
			h.add(trait)
		}
	}
	system, err := (&device.Reader{Table: device.System}).Read(ctx, profiles, r.Agent, time.Now())
	if len(system) == 1 {
		h.Inventory = monitoring.BoundedInventory(system[0].Inventory)
	}
	for _, index := range slices.SortedFunc(maps.Keys(r.walk(ipAdEntIfIndex)), device.CompareOIDs) {
		if a, err := netip.ParseAddr(index); err == nil && len(h.Addresses) < sweep.MaxListed {
			h.Addresses = append(h.Addresses, a)
		}
	}
	h.readNeighbours(r)
	return cmp.Or(r.err, err)
}

// ofNetworkVendor reports whether a sysObjectID is that of a vendor or product line of mostly network equipment.
func ofNetworkVendor(object string) bool {
	return slices.ContainsFunc([]string{
		"9", "11.2.3.7.11", "119.1.84", "171", "207", // Cisco, ProCurve, NEC IX, D-Link, Allied Telesis
		"890", "1182", "1916", "1991", "2636", // Zyxel, Yamaha, Extreme, Foundry, Juniper
		"12356.101", "14823", "14988", "25461", "25506", "30065", // FortiGate, Aruba, MikroTik, Palo Alto, H3C, Arista
	}, func(tree string) bool { return strings.HasPrefix(object+".", "1.3.6.1.4.1."+tree+".") })
}

func (h *host) readNeighbours(r *reader) {
	h.Chassis = r.get(lldpLocChassisID)
	chassis, names := r.walk(lldpRemChassisID), r.walk(lldpRemSysName)
	rows := slices.AppendSeq(slices.Collect(maps.Keys(chassis)), maps.Keys(names))
	slices.Sort(rows)
	rows = slices.Compact(rows)
	if len(rows) > sweep.MaxListed {
		h.problemf("%s has %d LLDP neighbours, and only %d are used", h.Address, len(rows), sweep.MaxListed)
		rows = rows[:sweep.MaxListed]
	}
	for _, row := range rows {
		h.Neighbours = append(h.Neighbours, sweep.Neighbour{Name: monitoring.OneLine(names[row], maxText), Chassis: monitoring.OneLine(chassis[row], maxText)})
	}
}
