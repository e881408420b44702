package simulator

import (
	"crypto/sha256"
	"fmt"
	"math"
	"time"

	"github.com/gosnmp/gosnmp"
)

// Model is a type of device.
type Model string

// The models.
const (
	Switch Model = "Example Switch 8"
	Server Model = "Example Server"
	UPS    Model = "Example UPS 1500"
)

// Device is one simulated device.
type Device struct {
	Model           Model
	Name, Community string
	// Neighbours are the names of the devices that a switch sees by LLDP.
	Neighbours []string
	// FanFailed, if set, reports whether a switch's second fan has stopped.
	FanFailed func() bool
	// LinkLost, if set, reports whether a port has lost its link. Ports are numbered from 1.
	LinkLost func(port int) bool
}

const (
	mib2 = "1.3.6.1.2.1."
	lldp = "1.0.8802.1.1.2.1."
	// example is the enterprise number that RFC 5612 reserves for documentation.
	example = ".1.3.6.1.4.1.32473."
)

func chassis(name string) string {
	sum := sha256.Sum256([]byte(name))
	return "\x02" + string(sum[:5])
}

// uptime is in seconds. It does not depend on the process, so a resumed demo sees no reboot.
func uptime() float64 {
	const day = 24 * 60 * 60
	return day + math.Mod(float64(time.Now().UnixMilli())/1000, 400*day)
}

// wave returns a value that swings around a mean.
func (d Device) wave(mean, swing float64) func() int {
	phase := float64(chassis(d.Name)[1])
	return func() int { return int(mean + swing*math.Sin(phase+uptime()/100)) }
}

func (d Device) variables() (t table) {
	description, object, services := string(d.Model)+", simulated", example+"1", 72
	switch d.Model {
	case Switch:
		services = 6
		d.addHost(&t, 8)
		d.addSensors(&t)
		t.text(lldp+"3.2.0", chassis(d.Name))
	case Server:
		description, object = "Linux "+d.Name+", simulated", ".1.3.6.1.4.1.8072.3.2.10"
		d.addHost(&t, 1)
		d.addStorage(&t, "31", "4", "/")
	case UPS:
		object = example + "2"
		for oid, n := range map[string]int{"2.1.0": 2, "2.3.0": 42, "2.4.0": 100, "2.7.0": 27, "4.1.0": 3, "4.4.1.2.1": 100, "6.1.0": 0} {
			t.number(mib2+"33.1."+oid, n)
		}
		add(&t, mib2+"33.1.4.4.1.5.1", gosnmp.Integer, d.wave(35, 5))
	}
	t.text(mib2+"1.1.0", description)
	t.object(mib2+"1.2.0", object)
	add(&t, mib2+"1.3.0", gosnmp.TimeTicks, func() uint32 { return uint32(100 * uptime()) })
	t.text(mib2+"1.5.0", d.Name)
	t.number(mib2+"1.7.0", services)
	t.number(mib2+"47.1.1.1.1.5.1", 3)
	t.text(mib2+"47.1.1.1.1.10.1", "1.4.2")
	t.text(mib2+"47.1.1.1.1.11.1", fmt.Sprintf("EX%X", chassis(d.Name)[2:]))
	t.text(mib2+"47.1.1.1.1.13.1", string(d.Model))
	for i, name := range d.Neighbours {
		t.text(fmt.Sprint(lldp, "4.1.1.5.0.", i+1, ".1"), chassis(name))
		t.text(fmt.Sprint(lldp, "4.1.1.9.0.", i+1, ".1"), name)
	}
	return t
}

// addHost adds a processor, memory and ports. Those after the sixth are unused.
func (d Device) addHost(t *table, ports int) {
	add(t, mib2+"25.3.3.1.2.1", gosnmp.Integer, d.wave(25, 15))
	d.addStorage(t, "1", "2", "Physical memory")
	for port := 1; port <= ports; port++ {
		column := func(n int) string { return fmt.Sprint(mib2, "2.2.1.", n, ".", port) }
		t.text(column(2), fmt.Sprint("eth", port))
		t.number(column(3), 6)
		add(t, column(5), gosnmp.Gauge32, func() uint32 { return 1e8 })
		t.number(column(7), 1)
		add(t, column(8), gosnmp.Integer, func() int { return d.operStatus(port) })
		for n, rate := range map[int]float64{10: 1e5, 16: 4e4, 14: 0, 20: 0} { // octets and errors, in and out
			add(t, column(n), gosnmp.Counter32, func() uint32 {
				return uint32(math.Mod(rate*float64(port)*(uptime()+50*math.Sin(uptime()/100)), 1<<32))
			})
		}
	}
}

// operStatus returns a port's ifOperStatus.
func (d Device) operStatus(port int) int {
	const up, down, lastUsed = 1, 2, 6
	isLost := d.LinkLost != nil && d.LinkLost(port)
	if isLost || port > lastUsed {
		return down
	}
	return up
}

func (d Device) addStorage(t *table, index, kind, name string) {
	const entry = mib2 + "25.2.3.1."
	t.object(entry+"2."+index, "."+mib2+"25.2.1."+kind)
	t.text(entry+"3."+index, name)
	t.number(entry+"4."+index, 4096)
	t.number(entry+"5."+index, 1e6)
	used := d.wave(4e5, 2e4)
	add(t, entry+"6."+index, gosnmp.Integer, used)
	if name[0] == '/' { // as Net-SNMP does with includeAllDisks
		const dskEntry = "1.3.6.1.4.1.2021.9.1."
		t.text(dskEntry+"2."+index, name)
		add(t, dskEntry+"7."+index, gosnmp.Integer, func() int { return 4 * (1e6 - used()) })
	}
}

func (d Device) addSensors(t *table) {
	const celsius, rpm, units, ok, broken = 8, 10, 9, 1, 3
	for i, s := range []struct {
		name   string
		kind   int
		value  func() int
		failed func() bool
	}{{"Board", celsius, d.wave(41, 3), nil}, {"Fan 1", rpm, d.wave(5200, 150), nil}, {"Fan 2", rpm, d.wave(5100, 150), d.FanFailed}} {
		column := func(n int) string { return fmt.Sprint(mib2, "99.1.1.1.", n, ".", i+2) }
		t.text(fmt.Sprint(mib2, "47.1.1.1.1.7.", i+2), s.name)
		t.number(column(1), s.kind)
		t.number(column(2), units)
		t.number(column(3), 0)
		add(t, column(4), gosnmp.Integer, s.value)
		add(t, column(5), gosnmp.Integer, func() int {
			if s.failed != nil && s.failed() {
				return broken
			}
			return ok
		})
	}
}
