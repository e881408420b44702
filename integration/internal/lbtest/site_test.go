package lbtest

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/integration/vm"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/resource/yamljson"
)

const (
	// serverVar makes the test binary a real server with that name.
	serverVar = "FUTAGO_REAL_SERVER"
	// pairVar makes the directors the nodes of a pair.
	pairVar  = "FUTAGO_LB_PAIR"
	patience = 90 * time.Second // the machine is emulated
)

func TestMain(m *testing.M) {
	vm.Main()
	if name := os.Getenv(serverVar); name != "" {
		serve(name)
	}
	lab.Main[struct{}](m)
}

// serve answers every HTTP request and datagram with a name.
func serve(name string) {
	handler := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, name) })
	var listen net.ListenConfig
	conn, err := listen.ListenPacket(context.Background(), "udp", ":8080")
	if err != nil {
		panic(err)
	}
	for _, port := range []int{90, 8080, 83, 82, 80} {
		l, err := listen.Listen(context.Background(), "tcp", fmt.Sprint(":", port))
		if err != nil {
			panic(err)
		}
		go func() { panic(http.Serve(l, handler)) }()
	}
	for b := make([]byte, 1); ; {
		if _, from, err := conn.ReadFrom(b); err == nil {
			_, _ = conn.WriteTo([]byte(name), from)
		}
	}
}

// outside runs a test in the virtual machine, unless this is the virtual machine.
func outside(t *testing.T, env []string, programs ...string) bool {
	t.Helper()
	if vm.Inside() {
		return false
	}
	vm.Run(t, machine(t, env, programs...))
	return true
}

// machine describes a virtual machine that runs the test t.
func machine(t *testing.T, env []string, programs ...string) vm.Options {
	t.Helper()
	modules := []string{"ipip", "ip6_tunnel", "nft_meta_bridge"}
	for _, s := range futago.VirtualSchedulers {
		modules = append(modules, "ip_vs_"+string(s))
	}
	return vm.Options{
		Processors: 2,

		Run: "^" + t.Name() + "$", Env: append(env, "FUTAGO_BIN=/futago", "FUTAGO_AGENT_BIN=/agent"), Modules: modules,
		Files:    map[string]string{"/futago": rig.Binary(t), "/agent": rig.AgentBinary(t)},
		Programs: append(programs, "sh", "sleep", "unshare", "mount", "ip", "ipvsadm"),
	}
}

// site has the directors a (10.77.0.10) and b (.11), the real servers r1 (.13) and r2 (.14) in
// scope web, and the clients c (.15) and d (.16). Directors and servers are also in 10.78.0.0/24.
// With a pair, the directors are p1 and p2.
type site struct {
	*rig.Rig
	t       *testing.T
	servers map[string]*lab.Process
	began   time.Time

	pair, first, second string
}

func newSite(t *testing.T) *site {
	t.Helper()
	s := &site{t: t, servers: map[string]*lab.Process{}, began: time.Now(), pair: os.Getenv(pairVar), first: "a", second: "b"}
	var nodes []string
	if s.pair != "" {
		s.first, s.second = "p1", "p2"
		nodes = []string{s.first, s.second}
	}
	s.Rig = rig.New(t, rig.Options{
		Binary: rig.Binary(t), Heartbeat: 3 * time.Second, Settings: rig.Settings(nil),
		Lab: lab.Config{Hosts: append([]string{"a", "b", "w", "r1", "r2", "c", "d"}, nodes...), Second: []string{s.first, s.second, "r1", "r2"}},
	})
	for _, name := range append(nodes, "r1", "r2") {
		h := s.Lab.Host(name)
		s.do(http.MethodPut, "/api/v1/nodes/"+name, futago.Node{
			ID: futago.FacilityID(name), Platform: futago.PlatformLinux, Addresses: []netip.Addr{h.Addr(), h.Addr6(), h.Interface("eth1").Addr()},
		})
		s.Enrol(name, nil)
		s.Start(name)
	}
	if s.pair != "" {
		s.do(http.MethodPut, "/api/v1/pairs/"+s.pair, map[string]any{"name": s.pair, "nodes": nodes})
	}
	for _, host := range []string{s.first, s.second} {
		s.sysctl(host, "ipv4/ip_forward", "1")
		s.StartGroups(host)
	}
	for _, name := range []string{"r1", "r2"} {
		s.sysctl(name, "ipv4/conf/all/rp_filter", "1")
		s.startServer(name)
	}
	s.scope("r1", "r2")
	s.step("the cluster runs")
	return s
}

func (s *site) step(what string) {
	s.t.Helper()
	load, _ := os.ReadFile("/proc/loadavg")
	s.t.Logf("%5.1f s, load %.4s: %s", time.Since(s.began).Seconds(), load, what)
}

func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// startServer starts a process named serve-HOST.
func (s *site) startServer(host string) {
	s.t.Helper()
	path := filepath.Join(s.Lab.Dir(), "serve-"+host)
	if s.servers[host] == nil {
		self, err := os.Executable()
		s.must(err)
		s.must(os.Symlink(self, path))
	}
	p, err := s.Lab.Host(host).Start(s.t.Context(), lab.Proc{Path: path, Env: []string{serverVar + "=" + host}})
	s.must(err)
	s.servers[host] = p
}

func (s *site) kill(p *lab.Process) {
	s.t.Helper()
	s.must(p.Kill9())
	<-p.Done()
}

// api calls manager b, which outlives every test.
func (s *site) api(f func(*client.Client) error) error {
	c := s.Client("b")
	defer c.Close()
	return f(c)
}

func (s *site) do(method, path string, in any) {
	s.t.Helper()
	s.Await(patience, method+" "+path, func() error {
		err := s.api(func(c *client.Client) error { return c.Do(s.t.Context(), method, path, "", in, nil) })
		if code := futago.CodeOf(err); code == futago.CodeInvalid || code == futago.CodeNotFound {
			s.t.Fatal(err)
		}
		return err
	})
}

func (s *site) scope(nodes ...futago.FacilityID) {
	s.t.Helper()
	s.do(http.MethodPut, "/api/v1/scopes/web", futago.Scope{ID: "web", Nodes: nodes})
}

func (s *site) define(group string) {
	s.t.Helper()
	g, err := yamljson.ReadOne[futago.Group]([]byte(group))
	s.must(err)
	g.Pair = s.pair
	s.do(http.MethodPut, client.GroupsPath+"/"+g.Name, g)
}

// futago runs the CLI on host b.
func (s *site) futago(args ...string) (string, error) {
	return s.Run("b", append(args, "--dir", s.Path("b"))...)
}

func (s *site) run(host, program string, args ...string) string {
	s.t.Helper()
	var out []byte
	err := s.Lab.Host(host).Do(func() (err error) {
		out, err = exec.CommandContext(s.t.Context(), program, args...).CombinedOutput()
		return err
	})
	if err != nil {
		s.t.Fatalf("%s %v on %s: %v: %s", program, args, host, err, out)
	}
	return string(out)
}

func (s *site) sysctl(host, name, value string) {
	s.t.Helper()
	s.must(s.Lab.Host(host).Do(func() error { return os.WriteFile("/proc/sys/net/"+name, []byte(value), 0) }))
}

// shows waits until a text has all of some parts. A part that starts with ! must be absent.
func (s *site) shows(what string, text func() string, parts ...string) {
	s.t.Helper()
	s.Await(patience, what, func() error {
		got := text()
		for _, p := range parts {
			if part, absent := strings.CutPrefix(p, "!"); strings.Contains(got, part) == absent {
				time.Sleep(time.Second) // a try is expensive under emulation
				return fmt.Errorf("want %q in:\n%s", p, got)
			}
		}
		return nil
	})
}

// table waits for rules in the output of ipvsadm.
func (s *site) table(host string, rules ...string) {
	s.t.Helper()
	s.shows("the table of "+host, func() string { return s.run(host, "ipvsadm", "-Sn") }, rules...)
}

// explainFailure logs the group's state if the test has failed.
func (s *site) explainFailure() {
	if s.t.Failed() {
		s.t.Log(s.get("/api/v1/groups")())
	}
}

// finalLeader is the manager that leads once the first director has lost power.
func (s *site) finalLeader() string {
	if s.pair != "" {
		return "a"
	}
	return "b"
}

// get returns the body of a response, or the error.
func (s *site) get(path string) func() string {
	return func() string {
		c := http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", filepath.Join(s.Path(s.finalLeader()), manager.SocketName))
		}}}
		req, err := http.NewRequestWithContext(s.t.Context(), http.MethodGet, "http://futago"+path, nil)
		s.must(err)
		res, err := c.Do(req)
		if err != nil {
			return err.Error()
		}
		defer res.Body.Close()
		body, _ := io.ReadAll(res.Body)
		return string(body)
	}
}

// states lists "SERVICE NODE STATE" for each real server.
func (s *site) states() string {
	var list []lb.Service
	if err := s.api(func(c *client.Client) error { return c.Get(s.t.Context(), lb.StatusPath, nil, &list) }); err != nil {
		return err.Error()
	}
	var b strings.Builder
	for _, v := range list {
		for _, server := range v.Servers {
			fmt.Fprintln(&b, v.Name, server.Node, server.State, server.Detail, v.Warnings)
		}
	}
	return b.String()
}

// connection is a client's HTTP connection.
type connection struct {
	net.Conn
	err error
}

func (s *site) dial(host, network, address string) *connection {
	ctx, cancel := context.WithTimeout(s.t.Context(), patience/3)
	defer cancel()
	conn, err := s.Lab.Host(host).DialContext(ctx, network, address)
	return &connection{conn, err}
}

// ask returns the name of the server that answers a request, or the error.
func (c *connection) ask() string {
	if c.err != nil {
		return c.err.Error()
	}
	_ = c.SetDeadline(time.Now().Add(patience / 3))
	_, _ = io.WriteString(c, "GET / HTTP/1.1\r\nHost: web\r\n\r\n") // reading fails too
	if _, udp := c.Conn.(*net.UDPConn); udp {
		b := make([]byte, 2)
		if _, err := c.Read(b); err != nil {
			return err.Error()
		}
		return string(b)
	}
	res, err := http.ReadResponse(bufio.NewReader(c), nil)
	if err != nil {
		return err.Error()
	}
	defer res.Body.Close()
	name, _ := io.ReadAll(res.Body)
	return string(name)
}

func (c *connection) close() {
	if c.Conn != nil {
		_ = c.Close()
	}
}

// once makes one request on a new connection.
func (s *site) once(host, network, address string) string {
	c := s.dial(host, network, address)
	defer c.close()
	return c.ask()
}

// reaches checks which servers answer four new connections, such as "map[r1:2 r2:2]".
// It returns their names in the order of the answers.
func (s *site) reaches(host, network, address, want string) (names []string) {
	s.t.Helper()
	got := map[string]int{}
	for range 4 {
		name := s.once(host, network, address)
		names = append(names, name)
		got[name]++
		if len(name) > 2 {
			break
		}
	}
	if fmt.Sprint(got) != want {
		s.t.Errorf("%s %s reaches %v, want %s", network, address, got, want)
	}
	return names
}

// hold returns an established connection to one server.
func (s *site) hold(host, address, server string) *connection {
	s.t.Helper()
	for range 4 {
		c := s.dial(host, "tcp", address)
		if c.ask() == server {
			s.t.Cleanup(c.close)
			return c
		}
		c.close()
	}
	s.t.Fatalf("%s does not lead to %s", address, server)
	return nil
}

// awaitReplication waits until the second director knows an established connection.
func (s *site) awaitReplication(c *connection) {
	s.t.Helper()
	s.shows("the replicated connections", func() string {
		return strings.Join(strings.Fields(s.run(s.second, "ipvsadm", "-Lnc")), " ")
	}, "ESTABLISHED "+c.LocalAddr().String())
}
