package lbtest

import (
	"flag"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/integration/vm"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/test/tier"
)

var (
	whole = flag.Bool("cluster", false, "run the tests that need a whole cluster")
	pair  = flag.String("pair", "", "name of a pair whose nodes are the directors")
)

const (
	direct = "10.77.0.100:80"
	tunnel = "10.77.0.101:80"
	nat    = "10.77.0.100:81"
	both   = "map[r1:2 r2:2]"
)

// definition has one service whose scheduler varies, because each service costs the emulated machine CPU time.
func definition(setup bool, scheduler futago.VirtualScheduler) string {
	return strings.NewReplacer("COMMON", "scheduler: rr, setup: "+fmt.Sprint(setup), "TIMES", "interval: 3s, timeout: 30s", "VARIED", string(scheduler)).Replace(`
name: web
stop_within: 2s
resources:
- {name: ip, after: [dr, nat], address: {address: 10.77.0.100/24}}
- {name: ip2, after: [tun], address: {address: 10.77.0.101/24}}
- {name: ip6, address: {address: "fd77::100/64"}}
- {name: ip6tun, address: {address: "fd77::101/64"}}
- {name: gateway, address: {address: 10.78.0.100/24}}
- name: dr
  virtual_service: {address: 10.77.0.100, port: 80, COMMON, scope: web, check: {type: http, path: /health, contains: r, TIMES}, sync: {interface: eth1, id: 7}}
- name: tun
  virtual_service: {address: 10.77.0.101, port: 80, forwarding: tun, COMMON, scope: web, check: {type: tcp, quiesce: true, TIMES}}
- name: nat
  virtual_service: {address: 10.77.0.100, port: 81, forwarding: nat, COMMON, check: {type: tcp, TIMES},
    real_servers: [{address: 10.78.0.13, port: 8080}, {address: 10.78.0.14, port: 8080}]}
- name: udp
  virtual_service: {address: 10.77.0.100, port: 53, protocol: udp, forwarding: nat, COMMON, check: {type: ping, TIMES},
    real_servers: [{address: 10.78.0.13, port: 8080}, {address: 10.78.0.14, port: 8080}]}
- name: six
  virtual_service: {address: "fd77::100", port: 80, COMMON, scope: web}
- name: sixtun
  virtual_service: {address: "fd77::101", port: 80, forwarding: tun, COMMON, scope: web}
- name: mark
  virtual_service: {address: 10.77.0.100, firewall_mark: 7, persistence_timeout: 5m, COMMON, scope: web}
- name: sorry
  virtual_service: {address: 10.77.0.100, port: 82, COMMON, real_servers: [{address: 10.77.0.13}], fallback: {address: 10.77.0.14}, check: {type: tcp, TIMES}}
- name: exit
  virtual_service: {address: 10.77.0.100, port: 83, COMMON, scope: web, check: {type: tcp, interval: 1h, timeout: 30s, retries: 5, process: serve-r1}}
- name: varied
  virtual_service: {address: 10.77.0.100, port: 90, scheduler: VARIED, scope: web}
`)
}

// frugalGuest lets two emulated CPUs run a whole site. Timer interrupts, wake-ups of other CPUs and
// code at random addresses cost the emulator most. The kernel takes its own parameters from the list.
var frugalGuest = []string{"highres=off", "norandmaps", "init_on_alloc=0", "GOMAXPROCS=1"}

func TestLoadBalancer(t *testing.T) {
	if !*whole && !vm.Inside() {
		tier.Elsewhere(t, "make lb-test")
	}
	if outside(t, append(frugalGuest, pairVar+"="+*pair), "nft") {
		return
	}
	s := newSite(t)
	defer s.explainFailure()
	s.run(s.first, "nft", "add table ip marks; add chain ip marks pre { type filter hook prerouting priority -150; }; add rule ip marks pre ip daddr 10.77.0.100 tcp dport 8080 meta mark set 7")
	for _, host := range []string{"r1", "r2"} {
		s.Await(patience, "the server on "+host, func() error { return s.dial("c", "tcp", s.Lab.Host(host).AddrPort(80).String()).probe() })
	}
	for _, step := range []func(){s.diagnoses, s.forwards, s.followsHealth, s.drains, s.failsOver, s.shrinks} {
		step()
		if t.Failed() {
			return
		}
	}
}

// probe closes a connection and returns the error of its dial.
func (c *connection) probe() error {
	c.close()
	return c.err
}

// diagnoses checks that missing setup is named, and that the agents then do it.
func (s *site) diagnoses() {
	s.define(definition(false, "sh"))
	s.shows("all servers", s.states, "web/dr r1 healthy", "web/varied r2 unchecked", "!checking", "!unknown", "!unhealthy")
	s.shows("the diagnosis", s.get(lb.CheckPath), "it lacks the address 10.77.0.100", "tunl0 is not up", "arp_ignore = 1", "no usable default route", "no packet with mark 7")
	s.step("missing setup is diagnosed")
	for _, host := range []string{"r1", "r2"} {
		s.run(host, "sh", "-c", "ip route add default via 10.78.0.100 && ip route add 10.77.0.16 via 10.78.0.100")
	}
	s.define(definition(true, "sh"))
	s.shows("the diagnosis", s.get(lb.CheckPath), "it has 10.77.0.101 on tunl0", "replies return through 10.78.0.100", `!"failed"`, "!not inspected", "!no process")
	s.step("the agents have set up their hosts")
}

func (s *site) forwards() {
	s.table(s.first,
		"-a -t 10.77.0.100:80 -r 10.77.0.13:80 -g -w 1", "-a -t 10.77.0.101:80 -r 10.77.0.14:80 -i -w 1", "-a -t 10.77.0.100:81 -r 10.78.0.13:8080 -m -w 1",
		"-A -u 10.77.0.100:53 -s rr", "-A -t [fd77::100]:80 -s rr", "-A -f 7 -s rr -p 300", "-s sh -b sh-fallback")
	for _, address := range []string{direct, tunnel, "[fd77::100]:80", "[fd77::101]:80"} {
		s.reaches("c", "tcp", address, both)
	}
	s.reaches("d", "tcp", nat, both)
	s.reaches("d", "udp", "10.77.0.100:53", both)
	s.reaches("c", "tcp", "10.77.0.100:8080", fmt.Sprintf("map[%s:4]", s.once("c", "tcp", "10.77.0.100:8080")))
	s.reaches("c", "tcp", "10.77.0.100:82", "map[r1:4]")
	for _, scheduler := range futago.VirtualSchedulers {
		s.define(definition(true, scheduler))
		s.shows("the scheduler", func() string { return strings.ReplaceAll(s.run(s.first, "ipvsadm", "-Sn"), "\n", " ") }, fmt.Sprintf("-A -t 10.77.0.100:90 -s %s ", scheduler))
		if name := s.once("c", "tcp", "10.77.0.100:90"); name != "r1" && name != "r2" {
			s.t.Errorf("scheduler %s: %s", scheduler, name)
		}
	}
	s.shows("the counters", s.get(lb.StatusPath+"?service=web/nat"), `"total":{"connections":4,`, `"inactive_connections":2`)
	s.shows("the console", s.get("/lb"), "web/tun", "Tunnel", "10.77.0.14:80")
	out, err := s.futago("lb", "check", "web/nat")
	s.must(err)
	s.step("traffic flows\n" + out)
}

func (s *site) followsHealth() {
	const alerts = "/api/v1/alerts"
	s.kill(s.servers["r1"])
	// Port 83 is checked once an hour, so only the agent's report can remove its server.
	s.table(s.first, "!-a -t 10.77.0.100:80 -r 10.77.0.13", "-a -t 10.77.0.101:80 -r 10.77.0.13:80 -i -w 0",
		"!-a -t 10.77.0.100:81 -r 10.78.0.13", "-r 10.77.0.14:82 -g -w 1", "!-r 10.77.0.13:83", "-r 10.77.0.14:83 -g -w 1")
	for _, address := range []string{direct, tunnel, "10.77.0.100:82"} {
		s.reaches("c", "tcp", address, "map[r2:4]")
	}
	s.shows("the alerts", s.get(alerts), "real server 10.77.0.13:80 of web/dr is unhealthy", "virtual service web/sorry")
	out, err := s.futago("lb", "status", "web/dr")
	s.must(err)
	if !strings.Contains(out, "unhealthy") {
		s.t.Errorf("the status is\n%s", out)
	}
	s.step("the dead server has left\n" + out)
	s.startServer("r1")
	s.table(s.first, "-a -t 10.77.0.100:80 -r 10.77.0.13:80 -g -w 1", "-a -t 10.77.0.101:80 -r 10.77.0.13:80 -i -w 1", "-r 10.77.0.13:82 -g -w 1", "!-r 10.77.0.14:82 -g -w 1")
	s.reaches("c", "tcp", direct, both)
	s.shows("the alerts", s.get(alerts), "!of web/dr is unhealthy", "!virtual service web/sorry", "web/exit")
	s.step("it has returned")
}

// job starts a session with one lb job on r1, and returns its state.
func (s *site) job(verb string) func() string {
	u, err := yamljson.ReadOne[futago.JobUnit](fmt.Appendf(nil, "{id: %s, jobs: [{id: step, on: r1, lb: {%[1]s: web/dr}}]}", verb))
	s.must(err)
	s.do(http.MethodPut, client.JobsPath+"/"+verb, u)
	var session struct{ ID string }
	s.must(s.api(func(c *client.Client) error {
		return c.Do(s.t.Context(), http.MethodPost, client.SessionsPath, "", map[string]string{"unit": verb}, &session)
	}))
	return func() string {
		var d futago.SessionDetail
		err := s.api(func(c *client.Client) error { return c.Get(s.t.Context(), client.SessionsPath+"/"+session.ID, nil, &d) })
		return fmt.Sprintf("%s %s %v", d.Whole.State, d.Whole.Status, err)
	}
}

// drains replaces r1's server under load.
func (s *site) drains() {
	var (
		load     sync.WaitGroup
		stop     atomic.Bool
		requests int
	)
	held := s.hold("c", direct, "r1")
	load.Go(func() {
		for ; !stop.Load(); requests++ {
			if name := s.once("c", "tcp", direct); name != "r1" && name != "r2" {
				s.t.Errorf("a request failed during the drain: %s", name)
				return
			}
			time.Sleep(10 * time.Millisecond) // the cluster needs the processors too
		}
	})
	defer load.Wait()
	defer stop.Store(true)
	s.shows("the rates", func() string {
		var list []lb.Service
		if err := s.api(func(c *client.Client) error { return c.Get(s.t.Context(), lb.StatusPath+"?service=web/dr", nil, &list) }); err != nil {
			return err.Error()
		}
		return fmt.Sprintf("connections=%v; bytes in=%v;", list[0].Rate.Connections, list[0].Rate.BytesIn)
	}, "connections=", "!=0;")
	ended := fmt.Sprintf("%s %s", futago.JobEnded, futago.JobNormal)
	drain := s.job("drain")
	s.table(s.first, "-a -t 10.77.0.100:80 -r 10.77.0.13:80 -g -w 0")
	s.shows("the status", s.states, "web/dr r1 draining")
	if name, job := held.ask(), drain(); name != "r1" || strings.Contains(job, ended) {
		s.t.Errorf("with a connection open, it reaches %s and the job is %s", name, job)
	}
	held.close()
	s.shows("the drain", drain, ended)
	s.kill(s.servers["r1"])
	enable := s.job("enable")
	s.shows("the status", s.states, "web/dr r1 unhealthy")
	if job := enable(); strings.Contains(job, ended) {
		s.t.Errorf("without a server, the job is %s", job)
	}
	s.startServer("r1")
	s.shows("the enabling", enable, ended)
	stop.Store(true)
	load.Wait()
	s.shows("the status", s.states, "web/dr r1 healthy", "web/tun r1 healthy", "web/nat r1 healthy")
	s.step(fmt.Sprintf("a rolling restart failed none of %d requests", requests))
}

// failsOver cuts the power of the director.
func (s *site) failsOver() {
	held := []*connection{s.hold("c", direct, "r1"), s.hold("c", tunnel, "r1"), s.hold("d", nat, "r1")}
	_, err := s.futago("lb", "drain", "web/nat", "r1", "--timeout", "0")
	s.must(err)
	s.table(s.first, "-r 10.78.0.13:8080 -m -w 0")
	for _, c := range held {
		s.awaitReplication(c)
	}
	s.must(s.Lab.Host(s.first).PowerOff())
	s.table(s.second, "-a -t 10.77.0.100:80 -r 10.77.0.13:80 -g -w 1", "-a -t 10.77.0.100:81 -r 10.78.0.13:8080 -m -w 0")
	s.shows("the addresses", func() string { return s.run(s.second, "ip", "address") }, "10.77.0.100/", "10.77.0.101/", "10.78.0.100/")
	for _, c := range held {
		if name := c.ask(); name != "r1" {
			s.t.Errorf("the connection to %s did not survive the failover: %s", c.RemoteAddr(), name)
		}
		c.close()
	}
	s.shows("the metrics", s.get("/metrics"),
		`futago_lb_server_state{node="r1",server="10.78.0.13:8080",service="web/nat",state="drained"} 1`,
		`futago_lb_server_weight{node="r2",server="10.77.0.14:80",service="web/dr"} 1`)
	s.step("connections and the drain survived the failover")
}

// shrinks removes a server that has a connection, and then has the agents undo their setup.
func (s *site) shrinks() {
	s.shows("the status", s.states, "web/dr r1 healthy", "web/dr r2 healthy")
	held := s.hold("c", direct, "r2")
	s.scope("r1")
	s.shows("the status", s.states, "web/dr r2 leaving")
	s.reaches("c", "tcp", direct, "map[r1:4]")
	if name := held.ask(); name != "r2" {
		s.t.Errorf("a removed server's connection ends: %s", name)
	}
	s.define(definition(false, "sh"))
	s.shows("the undone setup", func() string {
		return s.run("r1", "sh", "-c", "ip address; read v </proc/sys/net/ipv4/conf/all/arp_ignore; echo arp_ignore=$v")
	}, "!10.77.0.10", "!fd77::10", "arp_ignore=0")
	s.step("the setup is undone")
}
