package pool

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

// director applies a pool's plans to a table in memory.
type director struct {
	t      *testing.T
	pool   *Pool
	def    futago.GroupVirtualService
	orders lb.Pool
	table  map[netip.AddrPort]Entry
	now    time.Time
}

func newDirector(t *testing.T, fields string, args ...any) *director {
	t.Helper()
	d := &director{t: t, pool: New(Options{Group: "g", Resource: "r", Changed: func() {}}), table: map[netip.AddrPort]Entry{}, now: time.Now()}
	t.Cleanup(d.pool.Close)
	d.define(fields, args...)
	return d
}

func (d *director) define(fields string, args ...any) {
	d.t.Helper()
	v, err := yamljson.ReadOne[futago.GroupVirtualService](fmt.Appendf(nil, "{address: 192.0.2.20, port: 80, "+fields+"}", args...))
	if err != nil {
		d.t.Fatal(err)
	}
	d.def = v.Defaults()
}

// step returns each server as STATE:WEIGHT, with - for one that is not in the table.
func (d *director) step() string {
	var words []string
	table := map[netip.AddrPort]Entry{}
	for _, s := range d.pool.Plan(&d.def, d.orders, d.table, d.now) {
		weight := "-"
		if s.InTable {
			table[s.Address], weight = Entry{s.Weight, d.table[s.Address].Connections}, fmt.Sprint(s.Weight)
		}
		words = append(words, string(s.State)+":"+weight)
	}
	d.table = table
	return strings.Join(words, " ")
}

func (d *director) want(want string) {
	d.t.Helper()
	if got := d.step(); got != want {
		d.t.Fatalf("the plan is %q, want %q", got, want)
	}
}

func (d *director) await(want string) {
	d.t.Helper()
	for end := time.Now().Add(time.Minute); d.step() != want && time.Now().Before(end); {
		time.Sleep(5 * time.Millisecond)
	}
	d.want(want)
}

// web starts a server that is healthy for the host name www while up is set.
func web(t *testing.T) (at netip.AddrPort, up *atomic.Bool) {
	up = new(atomic.Bool)
	up.Store(true)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if up.Load() && r.Host == "www" && r.URL.Path == "/health" {
			w.WriteHeader(http.StatusAccepted)
		}
		_, _ = io.WriteString(w, "ready")
	}))
	t.Cleanup(s.Close)
	return netip.MustParseAddrPort(s.Listener.Addr().String()), up
}

const (
	oneServer = "real_servers: [{address: 127.0.0.1, port: %d, weight: 3}], "
	httpCheck = "check: {type: http, host: www, path: /health, status: [202], contains: ready, timeout: 1m, %s}"
)

func TestHealthAndFallback(t *testing.T) {
	for quiesce, down := range map[bool]string{false: "unhealthy:-", true: "unhealthy:0"} {
		at, up := web(t)
		d := newDirector(t, oneServer+"fallback: {address: 192.0.2.99}, "+httpCheck, at.Port(), fmt.Sprint("interval: 100ms, quiesce: ", quiesce))
		d.await("healthy:3 standby:-")
		up.Store(false)
		d.await(down + " fallback:1")
		d.table[netip.MustParseAddrPort("192.0.2.99:80")] = Entry{1, 1}
		up.Store(true)
		d.await("healthy:3 standby:0")
	}
}

// A pending result neither interrupts a server that has traffic nor gives traffic to a new one.
func TestPendingCheck(t *testing.T) {
	const servers = "real_servers: [{address: 127.0.0.1}%s]"
	const slow = ", check: {type: command, command: sleep 600, timeout: 10m}, fallback: {address: 192.0.2.99}"
	d := newDirector(t, servers, "")
	d.want("unchecked:1")
	d.define(servers+slow, ", {address: 127.0.0.2}")
	d.want("healthy:1 checking:0 standby:-")
	newDirector(t, servers+slow, "").want("checking:0 standby:-")
}

func TestCommandCheck(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "127.0.0.2-81"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	newDirector(t, `real_servers: [{address: 127.0.0.1}, {address: 127.0.0.2}],
  check: {type: command, port: 81, timeout: 1m, command: 'test -e %s/$FUTAGO_SERVER-$FUTAGO_SERVER_PORT'}`, dir).await("unhealthy:- healthy:1")
}

func TestProtocols(t *testing.T) {
	secure := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer secure.Close()
	plain, _ := web(t)
	names, err := new(net.ListenConfig).ListenPacket(t.Context(), "udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer names.Close()
	go answerWWW(names)
	port := func(a net.Addr) uint16 { return netip.MustParseAddrPort(a.String()).Port() }
	for _, tt := range []struct {
		port        uint16
		check, want string
	}{
		{plain.Port(), "tcp", "healthy:3"},
		{port(secure.Listener.Addr()), "https", "healthy:3"},
		{plain.Port(), "https", "unhealthy:-"},
		{port(names.LocalAddr()), "dns, host: www", "healthy:3"},
		{port(names.LocalAddr()), "dns, host: other", "unhealthy:-"},
	} {
		newDirector(t, oneServer+"check: {timeout: 1m, type: %s}", tt.port, tt.check).await(tt.want)
	}
}

// answerWWW is a name server that knows only the name www.
func answerWWW(conn net.PacketConn) {
	for b := make([]byte, 512); ; {
		var m dnsmessage.Message
		n, from, err := conn.ReadFrom(b)
		if err != nil || m.Unpack(b[:n]) != nil {
			return
		}
		if q := m.Questions[0]; q.Name.String() == "www." {
			m.Answers = []dnsmessage.Resource{{Header: dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class}, Body: &dnsmessage.AResource{}}}
		}
		m.Response = true
		reply, _ := m.Pack()
		_, _ = conn.WriteTo(reply, from)
	}
}

// With hourly checks, only an exit or the end of a drain can reveal a failure.
func TestChecksOutOfTurn(t *testing.T) {
	at, up := web(t)
	d := newDirector(t, oneServer+httpCheck, at.Port(), "interval: 1h, retries: 5")
	d.await("healthy:3")
	up.Store(false)
	d.orders.Exits = map[netip.AddrPort]int64{at: 1}
	d.await("unhealthy:-")
	up.Store(true)
	d.orders.Drained = []netip.AddrPort{at}
	d.want("draining:-")
	if d.pool.Settled(at, d.now) || !d.pool.Settled(at, d.now.Add(settleTime)) {
		t.Error("a drain must settle after settleTime")
	}
	d.orders.Drained = nil
	d.await("healthy:3")
}

func TestRemovedServerKeepsConnections(t *testing.T) {
	busy, idle := netip.MustParseAddrPort("192.0.2.1:80"), netip.MustParseAddrPort("192.0.2.2:80")
	d := newDirector(t, "scope: web")
	d.orders.Members = []netip.AddrPort{busy, idle}
	d.want("unchecked:1 unchecked:1")
	d.table[busy], d.orders.Members = Entry{1, 4}, nil
	d.want("leaving:0 leaving:0")
	d.want("leaving:0")
	d.orders.Members = []netip.AddrPort{busy}
	d.want("unchecked:1")
	d.orders.Members = nil
	d.want("leaving:0")
	d.now = d.now.Add(leaveTime)
	d.want("")
	if len(d.pool.servers) > 0 {
		t.Errorf("the pool remembers %v", d.pool.servers)
	}
}

func TestDestinationHashingSeesNoWeightZero(t *testing.T) {
	d := newDirector(t, "scheduler: dh, real_servers: [{address: 192.0.2.1}, {address: 192.0.2.2}]")
	d.orders.Drained = []netip.AddrPort{netip.MustParseAddrPort("192.0.2.1:80")}
	d.want("draining:- unchecked:1")
}
