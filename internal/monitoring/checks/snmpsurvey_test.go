package checks

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/probes/snmp"
)

const ticksPerDay = 24 * 60 * 60 * 100

// accessSwitch has been up for 30 days. Its first port came up at the start, its second 8 days ago, and the others yesterday.
func accessSwitch(services int, hasLastChange bool) *fakeDevice {
	d := new(fakeDevice)
	d.set(strings.TrimSuffix(sysUpTime, ".0"), 0, 30*ticksPerDay)
	d.set(strings.TrimSuffix(sysServices, ".0"), 0, services)
	for i := 1; i <= 8; i++ {
		d.set(ifOperStatus, i, 1)
		d.set(ifType, i, 6)
		d.set(ifName, i, fmt.Sprint("p", i))
		if hasLastChange {
			d.set(ifLastChange, i, max(map[int]int{1: 6000, 2: 22 * ticksPerDay}[i], min(max(i-2, 0), 1)*29*ticksPerDay))
		}
	}
	d.set(ifAlias, 5, "UPLINK to core")
	d.set(lldpLocPortID, 103, "p3")
	d.set(lldpRemSysCapEnabled+".0.103", 1, "\x28\x00") // a bridge and router
	d.set(lldpRemSysCapEnabled+".0.4", 1, "\x24\x00")   // a telephone with its own bridge
	d.set(lldpRemSysCapEnabled+".0.6", 1, "\x01\x00")   // a computer
	return d
}

func TestImportantPorts(t *testing.T) {
	t.Parallel()
	const all = "p1 p2 p3 p4 p5 p6 p7 p8"
	for name, c := range map[string]struct {
		device       *fakeDevice
		fields, want string
	}{
		"a switch":             {accessSwitch(6, true), "snmp: {table: interfaces, links: important}", "p1 p2 p3"},
		"by description":       {accessSwitch(2, true), "snmp: {table: interfaces, links: important, important: UPLINK|p8}", "p1 p2 p3 p5 p8"},
		"selected":             {accessSwitch(2, true), "include: p7, snmp: {table: interfaces, links: important}", "p7"},
		"a router":             {accessSwitch(78, true), "snmp: {table: interfaces, links: important}", all},
		"without ifLastChange": {accessSwitch(6, false), "snmp: {table: interfaces, links: important}", all},
		"an earlier template":  {accessSwitch(6, true), "snmp: {table: interfaces}", all},
	} {
		m := monitoringtest.Parse(t, c.fields)
		r := New(&m.Check, c.device.serve(t), monitoringtest.Keys{}).Run(t.Context(), time.Minute)
		var alerting []string
		for _, v := range monitoring.NewPolicy(m).Judge(r) {
			if v.Link == monitoring.LinkAlert {
				alerting = append(alerting, v.Key)
			}
		}
		if got := strings.Join(alerting, " "); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestPhysicalPorts(t *testing.T) {
	for name, want := range map[string][2]bool{ // on another agent, and on Net-SNMP
		"Gi1/0/1": {true, false}, "port1.0.1": {true, false}, "1.1": {true, false}, "eth0": {true, true}, "enp3s0f1": {true, true},
		"eth0.100": {}, "Gi0/0.10": {}, "veth3a1f": {}, "docker0": {}, "br-5f2": {}, "tap100i0": {},
	} {
		row := snmpRow{snmp.Reading{ifType: {"1": {Text: "6"}}, ifName: {"1": {Text: name}}}, "1"}
		if got := [2]bool{isPhysical(row, false), isPhysical(row, true)}; got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}

func TestOddCounters(t *testing.T) {
	s := snmpCheck{SNMP: monitoringtest.Parse(t, "snmp: {table: interfaces}").SNMP}
	start := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	poll := func(seconds int, errs, octets uint32) string {
		counter := func(n uint32) map[string]snmp.Variable {
			return map[string]snmp.Variable{"1": {Text: fmt.Sprint(n), CounterBits: 32}}
		}
		reading := snmp.Reading{ifOperStatus: {"1": {Text: "1"}}, ifInErrors: counter(errs), ifOutErrors: counter(0), ifInOctets: counter(octets)}
		return fmt.Sprint(s.evaluate(compiled.Brief(), start.Add(time.Duration(seconds)*time.Second), reading).Bounded()[0].Values)
	}
	poll(0, 3e9, 0)
	if got := poll(60, 0, 6000); got != "[up=1 in_bps=800]" {
		t.Errorf("after the errors were cleared: %s", got)
	}
	if got := poll(62, 0, 7750); got != "[up=1 in_bps=1000]" {
		t.Errorf("a poll out of turn, just after the device has updated its counters: %s", got)
	}
}

func TestRejectedSNMPUser(t *testing.T) {
	r := snmpFailure(&futago.SNMPAccess{User: &futago.SNMPUser{Name: "mon"}}, fmt.Errorf("failed: %s", "incoming packet is not authentic, discarding"))
	if !r.FailedWhole() || !strings.Contains(r[0].Message, "SNMPv3 user mon:") || !strings.Contains(r[0].Message, "auth_pass") {
		t.Errorf("got %+v", r)
	}
}

// uptimeHistory polls a switch with one port, whose link came up some time after the device's start.
type uptimeHistory struct {
	check snmpCheck
	now   time.Time
}

func (h *uptimeHistory) isImportant(passed, uptime, cameUp time.Duration, state, megabits string) bool {
	h.now = h.now.Add(passed)
	ticks := func(d time.Duration) string { return fmt.Sprint(int64(d / tick)) }
	r := h.check.evaluate(compiled.Brief(), h.now, snmp.Reading{
		sysObjectID: nil, sysServices: {"": {Text: "2"}}, sysUpTime: {"": {Text: ticks(uptime)}},
		ifOperStatus: {"1": {Text: state}}, ifLastChange: {"1": {Text: ticks(cameUp)}}, ifHighSpeed: {"1": {Text: megabits}},
	})
	return r[0].Port.Important
}

func TestStandingOfAPort(t *testing.T) {
	const day, minute = 24 * time.Hour, time.Minute
	type poll struct {
		passed, uptime, cameUp time.Duration
		state                  string
	}
	for name, c := range map[string]struct {
		megabits string
		polls    []poll
		want     bool
	}{
		"a PC since yesterday's reboot": {"1000", []poll{{0, day, minute, statusUp}}, false},
		"a PC since Friday's reboot":    {"1000", []poll{{0, 3*day + 8*time.Hour, minute, statusUp}}, false},
		"since a start five days ago":   {"1000", []poll{{0, 5 * day, minute, statusUp}}, true},
		"five days, but not since then": {"1000", []poll{{0, 6 * day, day, statusUp}}, false},
		"10 Gbit/s since the reboot":    {"10000", []poll{{0, time.Hour, minute, statusUp}}, true},
		"seven days around a reboot": {"1000", []poll{
			{0, 30 * day, 24 * day, statusUp},
			{20 * minute, minute, 0, statusDown},
			{minute, 2 * minute, 2 * minute, statusUp},
			{2 * day, 2*day + 2*minute, 2 * minute, statusUp},
		}, true},
		"five days around a reboot": {"1000", []poll{
			{0, 30 * day, 27 * day, statusUp}, {time.Hour, 30 * minute, minute, statusUp}, {2 * day, 2*day + 30*minute, minute, statusUp},
		}, false},
		"switched off before the reboot": {"1000", []poll{
			{0, 30 * day, 24 * day, statusUp}, {minute, 30*day + minute, 30 * day, statusDown}, {3 * day, 2 * day, minute, statusUp},
		}, false},
	} {
		h := uptimeHistory{snmpCheck{SNMP: monitoringtest.Parse(t, "snmp: {table: interfaces, links: important}").SNMP}, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)}
		got := false
		for _, p := range c.polls {
			got = h.isImportant(p.passed, p.uptime, p.cameUp, p.state, c.megabits)
		}
		if got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestTableIsReadWithoutSurplus(t *testing.T) {
	t.Parallel()
	const ports, firstRequest = 8, 25
	columns := []string{ifDescr, ifType, ifOperStatus, ifInOctets, ifName, ifAlias}
	d := new(fakeDevice)
	for _, column := range columns {
		for i := 1; i <= ports; i++ {
			d.set(column, i, i)
		}
	}
	for i := 1; i <= 60; i++ {
		d.set(hrSWRunName, i, "longer than the table")
	}
	n := d.serve(t)
	probe := snmp.Probe{Address: n.Addresses[0], Access: *n.SNMP, Walk: columns}
	_, err := probe.Read(t.Context(), asText)
	if most := int64(firstRequest + (len(columns)-1)*(ports+1)); err != nil || d.sent.Load() > most {
		t.Errorf("the agent has sent %d variables, want at most %d: %v", d.sent.Load(), most, err)
	}
	probe.Walk = []string{ifDescr, hrSWRunName}
	if reading, err := probe.Read(t.Context(), asText); err != nil || len(reading[hrSWRunName]) != 60 {
		t.Errorf("a longer column has %d rows: %v", len(reading[hrSWRunName]), err)
	}
}

func asText(_ string, b []byte) (string, bool) { return string(b), true }
