package checks

import (
	"context"
	"encoding/binary"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/probes/snmp"
)

const awkward = `x'; DROP TABLE t; -- &"`

func localNode() *futago.Node {
	return &futago.Node{ID: "n1", Addresses: []netip.Addr{netip.MustParseAddr("127.0.0.1")}, Variables: map[string]string{"text": awkward}}
}

func expectOn(t *testing.T, n *futago.Node, want, format string, args ...any) {
	t.Helper()
	m := monitoringtest.Parse(t, fmt.Sprintf(format, args...))
	c, err := m.For(n)
	if err != nil {
		t.Fatal(err)
	}
	check := New(&c, n, monitoringtest.Keys{})
	if c.SNMP != nil && c.SNMP.Profiled() {
		check = Device(&device.Reader{Table: c.SNMP.Table}, n, monitoringtest.Keys{}, func(context.Context) (*device.Set, error) { return device.NewSet(nil, mib.NewTable(nil).Resolve) })
	}
	monitoringtest.Expect(t, m, check.RunOnce(t.Context(), m.TimeLimit()), want)
}

func expect(t *testing.T, want, format string, args ...any) {
	t.Helper()
	expectOn(t, localNode(), want, format, args...)
}

func portOf(a net.Addr) uint16 { return netip.MustParseAddrPort(a.String()).Port() }

func listen(t *testing.T) net.Listener {
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

func listenUDP(t *testing.T) net.PacketConn {
	c, err := new(net.ListenConfig).ListenPacket(t.Context(), "udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func TestHTTPAndTCP(t *testing.T) {
	t.Parallel()
	mux := http.NewServeMux()
	mux.Handle("/old", http.RedirectHandler("/form", http.StatusMovedPermanently))
	mux.HandleFunc("GET /form", func(w http.ResponseWriter, _ *http.Request) {
		http.SetCookie(w, &http.Cookie{Name: "session", Value: "7"})
		fmt.Fprint(w, "token <a&b c>")
	})
	mux.HandleFunc("POST /login", func(w http.ResponseWriter, r *http.Request) {
		if user, _, _ := r.BasicAuth(); user == "u" && len(r.Cookies()) == 1 && r.FormValue("t") == "a&b c" && r.FormValue("p") == awkward {
			fmt.Fprint(w, "welcome")
		}
	})
	s := httptest.NewTLSServer(mux)
	defer s.Close()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})
	for fields, want := range map[string]string{
		`url: "URL/old"`:                               `^ok .*status=200 certificate_days=\d{4}`,
		`url: "URL/old", status: [301]`:                `^ok .*status=301`,
		`url: "URL/form", reject: tok.n`:               `^critical .*matches "tok.n"`,
		`url: "URL/form", expect: ^x`:                  `^critical .*does not match`,
		`url: "URL/{{node.nothing}}"`:                  `^unknown .*no variable "nothing"`,
		`url: "URL/none?k={{k}}", secrets: {k: "s 3"}`: `^critical .*k=\*{8} .*404`,
		fmt.Sprintf(`user: u, secrets: {p: %q}, steps: [{url: "URL/form", expect: "<(?P<t>.*)>"},
		  {url: "URL/login", body: "t={{t}}&p={{p}}", contains: welcome}]`, awkward): `^ok`,
		`steps: [{url: "URL/form"}, {url: "URL/login", body: x, contains: welcome}]`: `^critical status=200 step 2`,
	} {
		expect(t, want, "http: {ca: %q, %s}", ca, strings.ReplaceAll(fields, "URL", s.URL))
	}
	expect(t, `^critical .*certificate`, "http: {url: %q}", s.URL)
	expect(t, `^critical .*status is 404`, "http: {url: %q, insecure: true}, thresholds: {status: {warning: 399}}", s.URL)
	const talk = `tcp: {port: %d, tls: true, ca: %q, send: "GET /form HTTP/1.0\r\n\r\n", banner: %s}`
	expect(t, `^ok .*certificate_days=\d{5}`, talk, portOf(s.Listener.Addr()), ca, "200 OK")
	expect(t, `^critical .*does not match "SSH": "HTTP/1.0 200`, talk, portOf(s.Listener.Addr()), ca, "SSH")
}

func TestSilentServersTimeOut(t *testing.T) {
	t.Parallel()
	n := localNode()
	n.SNMP = &futago.SNMPAccess{Port: portOf(listenUDP(t).LocalAddr())}
	ports := strings.NewReplacer("TCP", fmt.Sprint(portOf(listen(t).Addr())), "UDP", fmt.Sprint(n.SNMP.Port))
	for _, check := range []string{
		`tcp: {port: TCP, banner: x}`, `tcp: {port: TCP, tls: true}`, `http: {url: "http://127.0.0.1:TCP"}`, `prometheus: {url: "http://127.0.0.1:TCP", metric: x}`,
		`sql: {driver: postgres, user: u, port: TCP}`, `sql: {driver: mysql, user: u, port: TCP}`, `sql: {driver: sqlserver, user: u, port: TCP}`,
		`samba: {port: TCP, share: s}`, `nfs: {port: TCP, version: 4, directory: /x}`, `dns: {port: UDP, name: x}`, `ntp: {port: UDP}`, `snmp: {table: cpu}`,
	} {
		expectOn(t, n, `^critical .*(within|deadline|timeout)`, "timeout: 50ms, %s", ports.Replace(check))
	}
}

func TestPrometheus(t *testing.T) {
	t.Parallel()
	var scrapes atomic.Int64
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "# TYPE depth gauge\ndepth{q=\"a\",dc=\"1\"} 3\ndepth{q=\"b\",dc=\"1\"} 30\ndepth{q=\"c\",dc=\"2\"} 9\ndepth_max 1\nbad{ 1\nnan NaN\n")
		fmt.Fprintf(w, "# TYPE hits counter\nhits %d", 5000+scrapes.Add(1))
	}))
	defer s.Close()
	for fields, want := range map[string]string{
		`depth, labels: {dc: "1"}`: `^q=a ok value=3\nq=b warning value=30 [^\n]*$`, `hits`: `^ok value=(1|0\.\d+)$`,
		`none`: `^unknown .*no matching series`, `bad`: `^unknown .*line 6`, `nan`: `^unknown .*no numeric value`,
	} {
		expect(t, want, "prometheus: {url: %q, metric: %s}, thresholds: {value: {warning: 10}}", s.URL, fields)
	}
}

func TestNTP(t *testing.T) {
	t.Parallel()
	for stratum, want := range map[byte]string{2: `^ok .*offset_ms=6307\d{8}\S* stratum=2`, 16: `^critical .*not synchronised`} {
		c := listenUDP(t)
		go func() {
			b := make([]byte, 48)
			_, from, _ := c.ReadFrom(b)
			b[0], b[1] = 4<<3|4, stratum
			copy(b[24:32], b[40:])
			in20Years := uint64(time.Now().Unix()+2_208_988_800+20*365*86400) << 32 // past the wrap in 2036
			binary.BigEndian.PutUint64(b[32:], in20Years)
			binary.BigEndian.PutUint64(b[40:], in20Years)
			_, _ = c.WriteTo(b[:9], from)
			_, _ = c.WriteTo(b, from)
		}()
		expect(t, want, "ntp: {port: %d}", portOf(c.LocalAddr()))
	}
}

func TestSNMPCounters(t *testing.T) {
	for name, c := range map[string]struct {
		bits           int
		uptime, values [2]uint64
		want           string
	}{
		"wrap":                     {32, [2]uint64{9000, 10000}, [2]uint64{1<<32 - 100, 200}, "ok value=30$"},
		"above 2^53":               {64, [2]uint64{9000, 10000}, [2]uint64{1 << 63, 1<<63 + 10}, "ok value=1$"},
		"reboot":                   {32, [2]uint64{9000, 500}, [2]uint64{1<<32 - 100, 200}, "waiting"},
		"reboot soon after a boot": {32, [2]uint64{100, 500}, [2]uint64{100, 200}, "waiting"},
		"cleared":                  {32, [2]uint64{9000, 10000}, [2]uint64{5000, 200}, "waiting"},
		"cleared, 64 bits":         {64, [2]uint64{9000, 10000}, [2]uint64{1<<32 - 100, 200}, "waiting"},
	} {
		t.Run(name, func(t *testing.T) {
			m := monitoringtest.Parse(t, "snmp: {get: 1.2.3}")
			s := snmpCheck{SNMP: m.SNMP}
			for i, want := range []string{"waiting", c.want} {
				reading := snmp.Reading{sysUpTime: {"": {Text: fmt.Sprint(c.uptime[i])}}, "1.2.3": {"": {Text: fmt.Sprint(c.values[i]), CounterBits: c.bits}}}
				monitoringtest.Expect(t, m, s.evaluate(compiled.NewSearch(t.Context()), time.Unix(int64(10*i), 0), reading).Bounded(), want)
			}
		})
	}
}
