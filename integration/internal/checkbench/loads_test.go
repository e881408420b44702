package checkbench

import (
	"bytes"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring/device/simulator"
)

// load is one kind of check, with its target on loopback.
type load struct {
	name  string
	every time.Duration
	// monitors are Futago's checks of each node, without name and target.
	monitors []string
	// items are Zabbix's items of each host, as rows of type, key, OID and URL.
	items []string
	// ownAddresses gives each node its own address, because Zabbix pings equal ones only once.
	ownAddresses bool
	snmpPort     int
	// ca is the certificate that both products verify the target with, if it has one.
	ca string
	// count returns how many checks the target has answered.
	count func() float64
}

func (l *load) dueIn(period time.Duration) float64 {
	return float64(*nodes*len(l.monitors)) * period.Seconds() / l.every.Seconds()
}

func (l *load) address(node int) string {
	if l.ownAddresses {
		return fmt.Sprintf("127.0.%d.%d", 1+node/250, 1+node%250)
	}
	return "127.0.0.1"
}

func counter(l *load) *atomic.Int64 {
	var n atomic.Int64
	l.count = func() float64 { return float64(n.Load()) }
	return &n
}

// tcpLoad connects to 100 ports of each node once a minute.
func tcpLoad(b *testing.B) *load {
	l := &load{name: "tcp", every: time.Minute}
	accepted := counter(l)
	for range 100 {
		listener, err := (&net.ListenConfig{KeepAlive: -1}).Listen(b.Context(), "tcp", "127.0.0.1:0")
		must(b, err)
		b.Cleanup(func() { _ = listener.Close() })
		port := listener.Addr().(*net.TCPAddr).Port
		l.monitors = append(l.monitors, fmt.Sprintf("tcp: {port: %d}, thresholds: {latency_ms: {warning: 2000}}", port))
		l.items = append(l.items, fmt.Sprintf("(3, 'net.tcp.service.perf[tcp,,%d]', '', '')", port))
		go func() {
			for c, err := listener.Accept(); err == nil; c, err = listener.Accept() {
				accepted.Add(1)
				_ = c.Close()
			}
		}()
	}
	return l
}

// pingLoad sends three requests, 100 ms apart. The kernel counts them.
func pingLoad(b *testing.B) *load {
	return &load{
		name: "ping", every: 3 * time.Second, ownAddresses: true,
		monitors: []string{"ping: {}, thresholds: {latency_ms: {warning: 2000}}"},
		items:    []string{"(3, 'icmppingsec[,3,100]', '', '')"},
		count: func() float64 {
			text, err := os.ReadFile("/proc/net/snmp")
			must(b, err)
			lines := strings.Split(string(text), "\n")
			header := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "Icmp:") })
			column := slices.Index(strings.Fields(lines[header]), "InEchos")
			echoes, err := strconv.ParseFloat(strings.Fields(lines[header+1])[column], 64)
			must(b, err)
			return echoes / 3
		},
	}
}

// httpLoad gets a small page over a new connection.
func httpLoad(b *testing.B) *load {
	return webLoad(b, &load{name: "http", every: 2 * time.Second}, httptest.NewServer)
}

// httpsLoad has a lower rate, because its target's handshakes share the machine.
func httpsLoad(b *testing.B) *load {
	return webLoad(b, &load{name: "https", every: 10 * time.Second}, httptest.NewTLSServer)
}

func webLoad(b *testing.B, l *load, serve func(http.Handler) *httptest.Server) *load {
	requests := counter(l)
	server := serve(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		fmt.Fprint(w, "1")
	}))
	b.Cleanup(server.Close)
	if server.TLS != nil {
		l.ca = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	}
	l.monitors = []string{fmt.Sprintf("http: {url: '%s', ca: %q}, thresholds: {latency_ms: {warning: 2000}}", server.URL, l.ca)}
	l.items = []string{fmt.Sprintf("(19, 'page', '', '%s')", server.URL)}
	return l
}

// snmpLoad reads the state, speed, octets and errors of a switch's eight ports. A table takes
// 15 requests to one simulator, so this load has the lowest rate.
func snmpLoad(b *testing.B) *load {
	l := &load{name: "snmp", every: window, monitors: []string{"snmp: {table: interfaces}, thresholds: {used_percent: {warning: 99}}"}}
	c, err := new(net.ListenConfig).ListenPacket(b.Context(), "udp", "127.0.0.1:0")
	must(b, err)
	b.Cleanup(func() { _ = c.Close() })
	l.snmpPort = c.LocalAddr().(*net.UDPAddr).Port
	for port := 1; port <= 8; port++ {
		for _, column := range []int{5, 8, 10, 14, 16, 20} {
			l.items = append(l.items, fmt.Sprintf("(20, 'if[%d,%d]', '1.3.6.1.2.1.2.2.1.%[1]d.%[2]d', '')", column, port))
		}
	}
	device := simulator.Device{Model: simulator.Switch, Name: "switch", Community: "public"}
	counted := tableCounter{c, counter(l)}
	go func() { _ = device.Serve(counted) }()
	return l
}

// tableCounter counts the requests for the first row of ifInOctets, by a walk or a get.
type tableCounter struct {
	net.PacketConn
	tables *atomic.Int64
}

func (c tableCounter) ReadFrom(b []byte) (int, net.Addr, error) {
	const column = "\x2b\x06\x01\x02\x01\x02\x02\x01\x0a"
	n, from, err := c.PacketConn.ReadFrom(b)
	if bytes.Contains(b[:n], []byte("\x06\x09"+column)) || bytes.Contains(b[:n], []byte("\x06\x0a"+column+"\x01")) {
		c.tables.Add(1)
	}
	return n, from, err
}
