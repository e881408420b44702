package upgrade

import (
	"net"
	"sync/atomic"

	"github.com/gosnmp/gosnmp"

	"github.com/futago/futago/internal/monitoring/device/simulator"
)

// copyMonitor gives a node a copy of a template's monitor for a second port, and then uses the template again.
func (s *site) copyMonitor(bin string) {
	s.run(bin, "node set h3 --platform linux --address 127.0.0.23 --dir a")
	s.run(bin, "node set h4 --platform linux --address 127.0.0.24 --dir a")
	s.run(bin, "monitor add shop h3 --dir a")
	s.write("copy.yaml", s.run(bin, "monitor template shop --on h3 --set port=10 --dir a"))
	s.run(bin, "monitor set copy.yaml --dir a")
	s.run(bin, "monitor add shop h4 --set port=11 --dir a")
}

// shareScope adds a template whose name is that of a scope that a job runs on.
func (s *site) shareScope(bin string) {
	s.run(bin, "node set h5 --platform linux --address 127.0.0.25 --dir a")
	s.run(bin, "node set h6 --platform linux --address 127.0.0.26 --dir a")
	s.run(bin, "scope set nginx --add h5 --dir a")
	s.write("rotate.yaml", "{id: rotate, jobs: [{id: a, on: nginx, run: {command: 'true'}}]}")
	s.run(bin, "jobs set rotate.yaml --dir a")
	s.run(bin, "monitor add nginx h6 --dir a")
}

// losePort fails a port of a simulated switch, which a poll and a trap both report.
func (s *site) losePort(bin string) {
	const address = "127.0.0.51"
	var isLost atomic.Bool
	device := simulator.Device{Model: simulator.Switch, Name: "sw1", Community: "stored"}
	device.LinkLost = func(port int) bool { return port == 2 && isLost.Load() }
	c, err := new(net.ListenConfig).ListenPacket(s.t.Context(), "udp", address+":1161")
	s.must(err)
	s.t.Cleanup(func() { _ = c.Close() })
	go func() { _ = device.Serve(c) }()

	s.write("credential.yaml", "{name: switches, snmp: {port: 1161, community: stored}}")
	s.run(bin, "credential set credential.yaml --dir a")
	s.run(bin, "node set sw1 --credential switches --address "+address+" --dir a")
	s.run(bin, "monitor add snmp-switch sw1 --dir a")
	s.editJSON(bin, "monitor", "switch-ports", func(m map[string]any) { m["every"], m["timeout"] = "5s", "2s" })
	s.run(bin, "rule add standard --dir a")
	s.until("eth2", bin, "monitor status switch-ports --dir a")

	isLost.Store(true)
	s.sendLinkDown(address)
	s.until("standard-link", bin, "alerts --dir a")
	s.until("switch-ports", bin, "alerts --dir a")
}

// sendLinkDown sends both managers a device's linkDown for its second port.
func (s *site) sendLinkDown(from string) {
	trap := gosnmp.SnmpTrap{Variables: []gosnmp.SnmpPDU{
		{Name: "1.3.6.1.2.1.1.3.0", Type: gosnmp.TimeTicks, Value: uint32(8640000)},
		{Name: "1.3.6.1.6.3.1.1.4.1.0", Type: gosnmp.ObjectIdentifier, Value: "1.3.6.1.6.3.1.1.5.3"},
		{Name: "1.3.6.1.2.1.2.2.1.1.2", Type: gosnmp.Integer, Value: 2},
	}}
	for _, host := range s.hosts {
		sender := &gosnmp.GoSNMP{Target: host, Port: 5162, LocalAddr: from + ":0", Community: "public", Version: gosnmp.Version2c, Timeout: patience}
		s.must(sender.Connect())
		_, err := sender.SendTrap(trap)
		s.must(err)
		s.must(sender.Close())
	}
}

const unitWithVariable = `
id: dump
jobs:
- {id: a, on: web1, run: {command: "echo wrote shop.sql"}}
- {id: ask, when: {job: a}, approval: {question: "Upload {{FILE}}?"}}
- {id: c, on: web1, when: {job: ask}, run: {command: "echo {{FILE}}"}}
variables:
- {name: FILE, job: a, pattern: 'wrote (\S+)'}
`

// findVariable leaves a session open between the job that has found a variable and the job that uses it.
func (s *site) findVariable(bin string) {
	s.write("dump.yaml", unitWithVariable)
	s.run(bin, "jobs set dump.yaml --dir a")
	s.run(bin, "jobs run dump --dir a")
	s.until("Upload shop.sql", bin, "session show dump --dir a")
}
