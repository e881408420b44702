package integration_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-smtp"
	"github.com/vishvananda/netlink"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device/simulator"
)

var shippedIntervals = flag.Bool("shippedintervals", false, "TestFirstDay keeps the templates' intervals and waits, and takes minutes")

// inbox is an SMTP session that passes on each mail.
type inbox chan string

func (inbox) Mail(string, *smtp.MailOptions) error { return nil }
func (inbox) Rcpt(string, *smtp.RcptOptions) error { return nil }
func (inbox) Reset()                               {}
func (inbox) Logout() error                        { return nil }

func (i inbox) Data(r io.Reader) error {
	mail, err := io.ReadAll(r)
	i <- string(mail)
	return err
}

func (f *fleet) mailAll() inbox {
	host, mails := f.Lab.Host("d1"), make(inbox, 5000)
	l, err := host.Listen(f.t.Context(), "tcp", host.AddrPort(25).String())
	f.must(err)
	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return mails, nil }))
	go func() { _ = server.Serve(l) }()
	f.t.Cleanup(func() { _ = server.Close() })
	f.do(http.MethodPut, "/api/v1/channels/ops", json.RawMessage(fmt.Sprintf(`{"name":"ops","mail":{"servers":[%q],"security":"none","from":"f@example.com","to":["ops@example.com"]}}`, l.Addr())), nil)
	f.do(http.MethodPut, "/api/v1/routes/all", json.RawMessage(`{"name":"all","on":["ALL"],"channels":["ops"],"group_wait":"1s"}`), nil)
	return mails
}

// office simulates a core switch, and racks of a switch, a UPS and eight servers. Only the given
// hosts have a route to them.
func (f *fleet) office(name, network string, size int, fanFailed func() bool, from ...string) {
	host := f.Lab.Host("d1")
	for _, h := range from {
		f.must(f.Lab.Host(h).Do(func() error {
			_, to, _ := net.ParseCIDR(network + ".0/24")
			return netlink.RouteAdd(&netlink.Route{Dst: to, Gw: host.Addr().AsSlice()})
		}))
	}
	devices := []simulator.Device{{Model: simulator.Switch, Name: name + "-core"}}
	for i := 1; i < size; i++ {
		d, uplink := simulator.Device{Model: simulator.Server, Name: fmt.Sprint(name, "-srv", i)}, i/10*10
		switch i % 10 {
		case 0:
			d.Model, d.Name, uplink = simulator.Switch, fmt.Sprint(name, "-sw", i), 0
		case 1:
			d.Model, d.Name = simulator.UPS, fmt.Sprint(name, "-ups", i)
		}
		devices = append(devices, d)
		devices[uplink].Neighbours = append(devices[uplink].Neighbours, d.Name)
	}
	devices[10].FanFailed = fanFailed
	for i, d := range devices {
		address := fmt.Sprint(network, ".", i+1)
		f.must(host.Interface("eth0").AddAddr(netip.MustParsePrefix(address + "/32")))
		c, err := host.ListenPacket(f.t.Context(), "udp4", address+":161")
		f.must(err)
		f.t.Cleanup(func() { _ = c.Close() })
		d.Community = name + "-secret"
		go func() { _ = d.Serve(c) }()
	}
	f.do(http.MethodPut, "/api/v1/credentials/"+name, json.RawMessage(fmt.Sprintf(`{"name":%q,"snmp":{"community":"%[1]s-secret"}}`, name)), nil)
}

// hurry changes an object so that the test takes less time.
func hurry[T any](f *fleet, path string, change func(*T)) {
	if *shippedIntervals {
		return
	}
	var v T
	f.do(http.MethodGet, "/api/v1/"+path, nil, &v)
	change(&v)
	f.do(http.MethodPut, "/api/v1/"+path, v, nil)
}

// allHealthy also finds the false alerts that confirm would raise only minutes later.
func (f *fleet) allHealthy() error {
	for after := ""; ; {
		var page monitoring.Page
		if err := f.operator.Get(f.t.Context(), monitoring.StatusPath, url.Values{"limit": {"1000"}, "after": {after}}, &page); err != nil {
			return err
		}
		for _, s := range page.Statuses {
			// The UPSs have no CPU or memory values, and the servers no sensors.
			lacks := strings.Contains(string(s.Node), "-ups") && (s.Monitor == "device-cpu" || s.Monitor == "device-memory") ||
				strings.Contains(string(s.Node), "-srv") && s.Monitor == "device-sensors"
			if lacks && s.Worst() != alert.NotMonitored || !lacks && s.Worst() != alert.OK {
				return fmt.Errorf("got %+v", s)
			}
		}
		after = page.Next
		if after == "" {
			return nil
		}
	}
}

func (f *fleet) awaitValue(limit time.Duration, query string, want int) {
	f.require(limit, query, func() error {
		var reply json.RawMessage
		if err := f.operator.Get(f.t.Context(), "/prometheus/api/v1/query", url.Values{"query": {query}}, &reply); err != nil {
			return err
		} else if !strings.Contains(string(reply), fmt.Sprintf(`,"%d"]`, want)) {
			return fmt.Errorf("got %s, want %d", reply, want)
		}
		return nil
	})
}

// One discover and one accept take 300 devices, 60 of them behind a relay, to graphs and alerts.
func TestFirstDay(t *testing.T) {
	f := newFleet(t, rig.Options{Heartbeat: time.Second}, "gw")
	f.staff(nil, "gw")
	var fanFailed atomic.Bool
	f.office("tokyo", "192.0.2", 240, nil, "a", "b")
	f.office("osaka", "198.51.100", 60, fanFailed.Load, "gw")
	mails := f.mailAll()
	run := func(line, want string) {
		t.Helper()
		out, err := f.Run("b", append(strings.Fields(line), "--dir", f.Path("b"))...)
		if !strings.Contains(fmt.Sprint(out, err), want) || (err != nil) != strings.Contains(want, "could not") {
			t.Fatalf("futago %s: want %q, got %v\n%s", line, want, err, out)
		}
	}
	run("discover 198.51.100.1 --no-dns", "could not be sent: network is unreachable")

	start := time.Now()
	run("discover 192.0.2.0/24 198.51.100.0/26@gw --credential tokyo,osaka --no-dns", "300 new, 0 changed")
	t.Logf("scanned after %s", time.Since(start))
	run("discover accept", "Accepted nodes: 300 new")
	t.Logf("accepted after %s", time.Since(start))
	for _, name := range []string{"switch-ports", "device-ports"} { // a rate needs two samples
		hurry(f, "monitors/"+name, func(m *monitoring.Monitor) { m.Every = futago.Duration(20 * time.Second) })
	}
	run("node show osaka-ups11", "Example UPS 1500")
	run("dependency show lldp-osaka-srv12", "osaka-sw10")
	run("dependency show lldp-tokyo-sw10", "tokyo-core")
	run("discover 192.0.2.0/24 198.51.100.0/26@gw --credential tokyo,osaka --no-dns", "0 new, 0 changed, 300 unchanged")
	f.require(5*time.Minute-time.Since(start), "healthy monitors", func() error {
		time.Sleep(time.Second)
		return f.allHealthy()
	})
	for query, want := range map[string]int{
		`{monitor=~".*-ping",__name__=~".*latency.*"}`: 300, `{monitor="device-system",__name__=~".*uptime.*"}`: 300,
		`{monitor="device-sensors",__name__=~".*celsius"}`: 60, `{monitor=~".*-ports",__name__=~".*in_bps"}`: 270,
		`{monitor="device-cpu",__name__=~".*percent"}`: 270, `{monitor="device-memory",__name__=~".*percent"}`: 270, `{monitor="device-disks",__name__=~".*percent"}`: 240,
	} {
		f.awaitValue(20*time.Second, "count(count by (node) ("+query+"))", want)
	}
	t.Logf("all graphs after %s", time.Since(start))

	for _, name := range []string{"lldp-osaka-sw10", "snmp-switch", "snmp-health"} {
		hurry(f, "dependencies/"+name, func(d *alert.Dependency) { d.Wait = new(futago.Duration(time.Second)) })
	}
	hurry(f, "monitors/device-sensors", func(m *monitoring.Monitor) { m.On, m.Every = "osaka-sw10", futago.Duration(time.Second) })
	fanFailed.Store(true)
	select {
	case mail := <-mails:
		if !strings.Contains(mail, "Fan 2") || !strings.Contains(mail, "osaka-sw10") || strings.Contains(mail, "Fan 1") {
			t.Errorf("the mail does not name the fan:\n%s", mail)
		}
	case <-time.After(4 * time.Minute):
		t.Fatal("no mail")
	}
	t.Logf("mail after %s", time.Since(start))
	time.Sleep(3 * time.Second) // for a second mail
	var raised []string
	for _, resolved := range []string{"false", "true"} {
		var page alert.Page
		f.must(f.operator.Get(t.Context(), "/api/v1/alerts", url.Values{"on": {"ALL"}, "resolved": {resolved}}, &page))
		for _, a := range page.Alerts {
			raised = append(raised, fmt.Sprint(a.Subject, a.Message))
		}
	}
	if len(raised) != 1 || len(mails) != 0 {
		t.Errorf("want one alert and no further mail, got %d mails and %q", len(mails), raised)
	}
}
