package host

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/vishvananda/netlink"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

// A server is healthy once something listens on its port 81.
const checkedGroup = `
name: files
resources:
- {name: web, virtual_service: {address: 10.77.0.100, port: 80, scheduler: rr, scope: web, sync: {interface: eth0, id: 7}, check: {type: tcp, port: 81, timeout: 1m}}}
- {name: mark, virtual_service: {address: 10.77.0.100, firewall_mark: 7, scheduler: sh, real_servers: [{address: 10.77.0.13}]}}
`

// checksDrainsAndSync runs in the virtual machine of TestVirtualService.
func checksDrainsAndSync(t *testing.T) {
	l := lab.New(t, lab.Config{Hosts: []string{"a", "b", "c", "r1", "r2"}, Second: []string{"r1", "r2"}})
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	heal := func(name string) {
		ln, err := l.Host(name).Listen(t.Context(), "tcp", ":81")
		must(err)
		t.Cleanup(func() { _ = ln.Close() })
	}
	route := func(name string) {
		eth0 := l.Host(name).Interface("eth0")
		must(eth0.AddAddr(netip.PrefixFrom(vip, 24)))
		do(t, l.Host("c"), func() error {
			link, err := netlink.LinkByName("eth0")
			if err != nil {
				return err
			}
			return netlink.NeighSet(&netlink.Neigh{LinkIndex: link.Attrs().Index, State: netlink.NUD_PERMANENT, IP: vip.AsSlice(), HardwareAddr: eth0.MAC()})
		})
	}
	g, err := yamljson.ReadOne[futago.Group]([]byte(checkedGroup))
	must(err)
	r1, r2 := l.Host("r1").AddrPort(80), l.Host("r2").AddrPort(80)
	order := func(d *director, o futago.GroupOrder, drained ...netip.AddrPort) {
		p := lb.Pool{Revision: fmt.Sprint(drained), Members: []netip.AddrPort{r1, r2}, Drained: drained}
		pools, err := json.Marshal(lb.Pools{Revision: p.Revision, Services: map[string]lb.Pool{"files/web": p}})
		must(err)
		d.give(futago.GroupOrders{Groups: []futago.GroupOrder{o}, Pools: pools})
	}
	reports := func(d *director, want string) {
		t.Helper()
		d.until("the servers are "+want, func() bool {
			var r lb.Director
			_ = json.Unmarshal(d.report().Director, &r) // there may be no report yet
			got := r.Sync
			for _, s := range r.Tables["files/web"].Servers {
				got += fmt.Sprintf("[%s %d]", s.State, s.Active)
			}
			return got == want
		})
	}
	realServer(t, l.Host("r1"))
	realServer(t, l.Host("r2"))
	heal("r1")
	route("a")
	a, b, web := newDirector(t, l.Host("a")), newDirector(t, l.Host("b")), client{t, l.Host("c"), netip.AddrPortFrom(vip, 80)}
	order(a, run(1, g))
	order(b, futago.GroupOrder{Group: g, Grant: 1})
	reports(a, "[healthy 0][unhealthy 0]")
	a.ipvsadm("-Sn", "-r 10.77.0.13:80 -g -w 1", "-A -f 7 -s sh -b sh-fallback")
	a.ipvsadm("--list --daemon", "master sync daemon (mcast=eth0, syncid=7")
	b.ipvsadm("--list --daemon", "backup sync daemon (mcast=eth0, syncid=7")
	kept := web.dial()
	if name := kept.ask(); name != "r1" {
		t.Fatalf("the client reaches %q: %v", name, kept.err)
	}
	heal("r2")
	order(a, run(1, g), r1)
	reports(a, "[draining 1][healthy 0]")
	a.ipvsadm("-Sn", "-r 10.77.0.13:80 -g -w 0", "-r 10.77.0.14:80 -g -w 1")
	web.reaches(map[string]int{"r2": 4})
	b.until("the connection is replicated", func() bool {
		var table []byte
		do(t, b.host, func() (err error) { table, err = os.ReadFile("/proc/thread-self/net/ip_vs_conn"); return err })
		return strings.Contains(string(table), "0A4D000D 0050 ESTABLISHED") // r1
	})
	a.kill()
	must(a.host.Interface("eth0").Unplug())
	order(b, run(2, g), r1)
	b.phase("files", 2, futago.GroupRunning)
	route("b")
	if name := kept.ask(); name != "r1" {
		t.Errorf("after the failover, the connection reaches %q: %v", name, kept.err)
	}
	b.ipvsadm("-Sn", "-r 10.77.0.13:80 -g -w 0", "-r 10.77.0.14:80 -g -w 1")
}

// ipvsadm waits until the program's output has some parts.
func (d *director) ipvsadm(args string, parts ...string) {
	d.t.Helper()
	var out []byte
	for _, part := range parts {
		d.until("ipvsadm shows "+part, func() bool {
			if !strings.Contains(string(out), part) {
				do(d.t, d.host, func() (err error) {
					out, err = exec.CommandContext(d.t.Context(), "ipvsadm", strings.Fields(args)...).Output()
					return err
				})
			}
			return strings.Contains(string(out), part)
		})
	}
}
