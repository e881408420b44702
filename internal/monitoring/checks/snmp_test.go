package checks

import (
	"fmt"
	"math"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gosnmp/gosnmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/probes/snmp"
)

// fakeDevice is an SNMP agent with the habits of real ones.
type fakeDevice struct {
	variables []gosnmp.SnmpPDU
	// A reply with more than most variables is an error, or with drop is lost.
	most      int
	drop      bool
	replyFrom string
	// sent counts the variables in its replies.
	sent atomic.Int64
	// columns says what it does with a bulk request for several. The default is to answer for the first.
	columns  func(answers [][]gosnmp.SnmpPDU) []gosnmp.SnmpPDU
	requests atomic.Int64
}

func compareOIDs(a, b string) int {
	return slices.CompareFunc(strings.Split(a, "."), strings.Split(b, "."), func(a, b string) int {
		x, _ := strconv.Atoi(a)
		y, _ := strconv.Atoi(b)
		return x - y
	})
}

func (d *fakeDevice) set(column string, index int, value any) {
	v := gosnmp.SnmpPDU{Name: fmt.Sprint(".", column, ".", index), Type: gosnmp.Integer, Value: value}
	if text, ok := value.(string); ok && strings.HasPrefix(text, ".1.") {
		v.Type = gosnmp.ObjectIdentifier
	} else if ok {
		v.Type = gosnmp.OctetString
	}
	d.variables = append(d.variables, v)
}

func (d *fakeDevice) storage(name, kind string, size, used int) *fakeDevice {
	index := len(d.variables) + 1
	for column, value := range map[string]any{hrStorageDescr: name, hrStorageType: kind, hrStorageUnits: 1024, hrStorageSize: size, hrStorageUsed: used} {
		if value != -1 {
			d.set(column, index, value)
		}
	}
	return d
}

func (d *fakeDevice) ports(n int) *fakeDevice {
	for i := 1; i <= n; i++ {
		d.set(ifOperStatus, i, 1+i/n)
		d.set(ifName, i, fmt.Sprint("Gi0/", i))
		d.set(ifAlias, i, fmt.Sprint("to room ", i))
	}
	return d
}

func (d *fakeDevice) answer(request *gosnmp.SnmpPacket) []gosnmp.SnmpPDU {
	d.requests.Add(1)
	var answers [][]gosnmp.SnmpPDU
	for _, v := range request.Variables {
		answers = append(answers, d.answerOne(request, v.Name))
	}
	if len(answers) == 1 || d.columns == nil {
		return answers[0]
	}
	for i, list := range answers {
		end := gosnmp.SnmpPDU{Name: list[len(list)-1].Name, Type: gosnmp.EndOfMibView}
		answers[i] = slices.Concat(list, slices.Repeat([]gosnmp.SnmpPDU{end}, int(request.MaxRepetitions)-len(list)))
	}
	return d.columns(answers)
}

func (d *fakeDevice) answerOne(request *gosnmp.SnmpPacket, asked string) []gosnmp.SnmpPDU {
	at, found := slices.BinarySearchFunc(d.variables, asked, func(v gosnmp.SnmpPDU, oid string) int { return compareOIDs(v.Name, oid) })
	switch {
	case request.PDUType == gosnmp.GetRequest && found:
		return d.variables[at : at+1]
	case request.PDUType == gosnmp.GetRequest:
		return []gosnmp.SnmpPDU{{Name: asked, Type: gosnmp.NoSuchObject}}
	case found:
		at++
	}
	if at == len(d.variables) {
		return []gosnmp.SnmpPDU{{Name: asked, Type: gosnmp.EndOfMibView}}
	}
	return d.variables[at:min(len(d.variables), at+max(1, int(request.MaxRepetitions)))]
}

func (d *fakeDevice) serve(t *testing.T) *futago.Node {
	slices.SortFunc(d.variables, func(a, b gosnmp.SnmpPDU) int { return compareOIDs(a.Name, b.Name) })
	in := listenUDP(t)
	out := in
	if d.replyFrom != "" {
		var err error
		if out, err = new(net.ListenConfig).ListenPacket(t.Context(), "udp", d.replyFrom+":0"); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = out.Close() })
	}
	go func() {
		for buf := make([]byte, 1500); ; {
			size, from, err := in.ReadFrom(buf)
			if err != nil {
				return
			}
			p, err := new(gosnmp.GoSNMP).SnmpDecodePacket(buf[:size])
			if err != nil {
				continue
			}
			p.Variables, p.PDUType = d.answer(p), gosnmp.GetResponse
			if d.most > 0 && len(p.Variables) > d.most {
				p.Variables, p.Error = nil, gosnmp.TooBig
				if d.drop {
					continue
				}
			}
			d.sent.Add(int64(len(p.Variables)))
			reply, _ := p.MarshalMsg()
			_, _ = out.WriteTo(reply, from)
		}
	}()
	n := localNode()
	n.SNMP = (&futago.SNMPAccess{Port: portOf(in.LocalAddr())})
	if d.drop {
		n.SNMP.Timeout, n.SNMP.Retries = futago.Duration(50*time.Millisecond), 10
	}
	return n
}

func TestSNMPStorage(t *testing.T) {
	t.Parallel()
	const other, ram, disk = hrStorageTypes + "1", hrStorageTypes + "2", hrStorageTypes + "4"
	linux := func() *fakeDevice {
		return new(fakeDevice).storage("Physical memory", ram, 8000, 7760).storage("Memory buffers", other, 8000, 400).storage("Cached memory", other, 5600, 5600)
	}
	reserved := func(d *fakeDevice, columns map[string]int) *fakeDevice {
		d.set(dskPath, 7, "/")
		for column, value := range columns {
			d.set(column, 7, value)
		}
		return d
	}
	root := func(used int) *fakeDevice { return new(fakeDevice).storage("/", disk, 100, used) }
	netSNMP := func(used int) *fakeDevice { return linux().storage("/", disk, 100, used) }
	large := root(25)
	large.variables = slices.DeleteFunc(large.variables, func(v gosnmp.SnmpPDU) bool { return v.Value == 1024 || v.Value == 100 })
	large.set(hrStorageUnits, 1, 1<<30)
	large.set(hrStorageSize, 1, 5000)
	for want, d := range map[string]*fakeDevice{
		`^/ critical used_percent=100 free_bytes=0 `:              reserved(root(95), map[string]int{dskAvail: 0}),
		`^/ ok used_percent=50 free_bytes=20480$`:                 reserved(root(20), map[string]int{dskAvailLow: 20, dskAvailHigh: 0}),
		`^/ ok \S+ free_bytes=4398046511104$`:                     reserved(large, map[string]int{dskAvail: 1<<31 - 1, dskAvailLow: 0, dskAvailHigh: 1}),
		`^/ ok used_percent=40 `:                                  reserved(root(95), map[string]int{dskAvail: 60, dskUsedLow: 40, dskUsedHigh: 0}),
		`^/ ok used_percent=20 `:                                  reserved(root(20), nil),
		`^Physical memory ok used_percent=22 \S+$`:                linux(),
		`^Physical memory critical used_percent=95`:               linux().storage("Available memory", other, 400, 0),
		`/ critical used_percent=100 free_bytes=0 .*of 5 percent`: netSNMP(95),
		`/ ok used_percent=20 .*estimated.*includeAllDisks 10% `:  netSNMP(19),
		`(?m)/ ok used_percent=79 free_bytes=21504 *$`:            reserved(netSNMP(79), map[string]int{dskAvail: 21}),
		`^/var critical`:                                          new(fakeDevice).storage("/var", hrFSTypes+"3", 100, 99),
		`^/srv critical`:                                          new(fakeDevice).storage("/srv", other, 100, 99),
		`^/var unknown`:                                           new(fakeDevice).storage("/var", disk, 100, -1),
		`^unknown .*no items`:                                     new(fakeDevice).storage("/cd", hrStorageTypes+"7", 100, 100),
		`^D:\\ Label:データ ok`:                                      new(fakeDevice).storage("D:\\ Label:\x83\x66\x81\x5b\x83\x5e", disk, 100, 20),
		`^/dev/md1, mounted on: /data critical [^\n]*$`: new(fakeDevice).storage("devfs: dev file system, mounted on: /dev", disk, 1, 1).
			storage("/dev/md0, mounted on: /packages/mnt/base", disk, 9, 9).storage("/snap/core/1", disk, 9, 9).storage("/dev/md1, mounted on: /data", disk, 9, 9),
	} {
		expectOn(t, d.serve(t), want, "snmp: {table: storage}, thresholds: {used_percent: {warning: 80, critical: 90}}")
	}
	n := netSNMP(19).storage("/dev/shm", disk, 100, 1).storage("/run", disk, 100, 1).storage("/runner", disk, 100, 1).serve(t)
	const inMemory = `\n/dev/shm ok used_percent=1 \S+\n/run ok used_percent=1 \S+\n`
	for field, want := range map[string]string{
		"":                    `^/ ok used_percent=20 .*` + inMemory + `/runner ok`,
		"reserve_percent: 0":  `^/ ok used_percent=19 free_bytes=82944` + inMemory + `/runner ok`,
		"reserve_percent: 80": `^/ critical used_percent=95 free_bytes=1024 [^;\n]*` + inMemory + `/runner ok used_percent=5 `,
	} {
		expectOn(t, n, want, "snmp: {table: storage, %s}, thresholds: {used_percent: {critical: 90}}", field)
	}
	exact := reserved(netSNMP(79), map[string]int{dskAvail: 21})
	expectOn(t, exact.serve(t), `^/ ok used_percent=79 `, "snmp: {table: storage, reserve_percent: 50}")
}

func TestSNMPDevices(t *testing.T) {
	t.Parallel()
	for _, d := range []*fakeDevice{{most: 10}, {most: 1}, {most: 10, drop: true}, {replyFrom: "127.0.0.66"}} {
		expectOn(t, d.ports(48).serve(t), `^(Gi0/\d+ ok [^\n]*\n){42}Gi0/48 not monitored [^\n]*\n(Gi0/\d ok [^\n]*\n){4}Gi0/9 ok`, "snmp: {table: interfaces}")
	}
	d := new(fakeDevice).ports(7)
	d.set("1.3.6.1.4.1.32473", 1, "\xa4\xbb\x6d\xc1\xd2\xe3")
	d.set("1.3.6.1.4.1.32473", 2, "fan "+sjisError)
	n := d.serve(t)
	expectOn(t, n, `Gi0/7 .*the link is down: to room 7$`, "snmp: {table: interfaces}")
	expectOn(t, n, `^1 ok +A4 BB 6D C1 D2 E3\n2 ok +fan エラー$`, "snmp: {walk: 1.3.6.1.4.1.32473}")
	n.Variables["charset"] = "shift_jis"
	expectOn(t, n, `^1 ok +A4 BB 6D C1 D2 E3\n2 ok +fan エラー$`, "snmp: {walk: 1.3.6.1.4.1.32473}")
}

func TestLinkSpeeds(t *testing.T) {
	for name, c := range map[string]struct {
		kind, speed, high string
		traffic           []float64
		want              string
	}{
		"full":            {"6", "10000000", "10", []float64{9.5e6}, "0.95"},
		"loopback":        {"24", "10000000", "10", []float64{9.5e6}, "NaN"},
		"disproved":       {"6", "10000000", "10", []float64{20e6, 1e6, 20e6, 20e6, 9.5e6}, "NaN"},
		"one bad reading": {"6", "10000000", "10", []float64{20e9, 9.5e6}, "0.95"},
		"one odd sample":  {"6", "10000000", "10", []float64{12e6, 9.5e6}, "0.95"},
		"in Mbit/s":       {"6", "1000", "", []float64{5e8}, "0.5"},
		"beyond 32 bits":  {"6", "4294967295", "", []float64{4e9}, "NaN"},
		"with high speed": {"6", "4294967295", "10000", []float64{4e9}, "0.4"},
		"serial line":     {"22", "64000", "0", []float64{32000}, "0.5"},
	} {
		s, got := snmpCheck{SNMP: monitoringtest.Parse(t, "snmp: {table: interfaces}").SNMP}, 0.0
		row := snmpRow{snmp.Reading{ifType: {"1": {Text: c.kind}}, ifSpeed: {"1": {Text: c.speed}}, ifHighSpeed: {"1": {Text: c.high}}}, "1"}
		for _, traffic := range c.traffic {
			got = math.NaN()
			for _, v := range s.withUsage(monitoring.Item{Index: "1"}, time.Now(), linkSpeed(row), traffic).Values {
				got = v.Value / 100
			}
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%s: got %v, want %s", name, got, c.want)
		}
	}
}
