package agents_test

import (
	"bufio"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	crand "crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/big"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"os/exec"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/memlimit"
	"github.com/futago/futago/internal/run/server/agents"
	"github.com/futago/futago/internal/site/service/servicetest"
)

// held is how many agents the benchmark has: what a manager must bear.
const held = 10_000

// agentsAt makes this binary play the agents: it is the manager's address.
const agentsAt = "FUTAGO_BENCH_AGENTS"

// BenchmarkHeld has 10,000 agents, in another process, hold their polls over HTTPS. It
// reports what all of them take here, with and without garbage, and what the coming of one costs. An operation is
// the waking of one, until it has got its answer and is here again.
func BenchmarkHeld(b *testing.B) {
	if at := os.Getenv(agentsAt); at != "" {
		play(b, at)
		return
	}
	memlimit.SetAgents(held)
	debug.FreeOSMemory()
	m := &manager{came: make(chan string, 4*held)}
	o := &orders{of: map[futago.FacilityID]string{}}
	m.list = agents.New(agents.Options{
		Index: byName{}, Runs: o, Report: func(string, futago.Severity, string) {}, Logger: slog.New(slog.DiscardHandler),
		Enrolled: func(context.Context) ([]futago.Agent, error) { return nil, nil },
		Count:    func() int { return held }, Managers: func() []string { return nil },
	})
	m.list.Begin()
	api, err := httpapi.New(httpapi.Options{Services: servicetest.Of(m), Gatherer: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		b.Fatal(err)
	}
	s := httptest.NewUnstartedServer(api.Handler())
	s.TLS = &tls.Config{ClientAuth: tls.RequestClientCert, Certificates: []tls.Certificate{certificate(b, "manager")}}
	s.StartTLS()
	served := make(chan struct{})
	go func() {
		defer close(served)
		_ = s.Config.Serve(api.Held()) // it ends with the API
	}()
	defer func() {
		m.list.Close()
		_ = api.Close()
		s.CloseClientConnections()
		s.Close()
		<-served
		api.Held().Wait()
	}()
	memory, cpu := use(b)
	cmd := exec.CommandContext(b.Context(), os.Args[0], "-test.run=^$", "-test.bench=^BenchmarkHeld$", "-test.benchtime=1x")
	cmd.Env = append(os.Environ(), agentsAt+"="+s.Listener.Addr().String())
	cmd.Stderr = os.Stderr
	if err := cmd.Start(); err != nil {
		b.Fatal(err)
	}
	defer func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait() // it was killed
	}()
	began := time.Now()
	for range 2 * held { // each asks once to learn what it serves, and then waits
		m.next(b)
	}
	came := time.Since(began)
	time.Sleep(5 * time.Second) // the last ones are on their way to where they wait
	memoryNow, cpuNow := use(b)
	debug.FreeOSMemory()
	alive, _ := use(b)

	var took []time.Duration
	for b.Loop() {
		id := strconv.Itoa(len(took) * 7919 % held)
		began := time.Now()
		o.put(futago.FacilityID(id), strconv.Itoa(len(took)))
		m.list.News(futago.FacilityID(id))
		for m.next(b) != id { // others come by themselves in between
		}
		took = append(took, time.Since(began))
	}
	slices.Sort(took)
	b.ReportMetric(came.Seconds(), "s-to-come")
	b.ReportMetric(float64((cpuNow-cpu).Microseconds())/held, "µs-cpu/coming")
	b.ReportMetric(float64(memoryNow-memory)/1e6, "MB")
	b.ReportMetric(float64(alive-memory)/1e6, "MB-alive")
	b.ReportMetric(float64(took[len(took)*99/100].Microseconds()), "µs-p99")
}

// use is the resident memory of this process, in bytes, and its processor time.
func use(b *testing.B) (memory int64, cpu time.Duration) {
	text, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		b.Fatal(err)
	}
	pages, err := strconv.ParseInt(strings.Fields(string(text))[1], 10, 64)
	if err != nil {
		b.Fatal(err)
	}
	var r syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
		b.Fatal(err)
	}
	return pages * int64(os.Getpagesize()), time.Duration(r.Utime.Nano() + r.Stime.Nano())
}

// manager is one that has nothing but agents.
type manager struct {
	servicetest.Empty // what else there is, nobody asks for
	list              *agents.List
	came              chan string // who has polled
}

// next returns who polls next.
func (m *manager) next(b *testing.B) string {
	select {
	case id := <-m.came:
		return id
	case <-time.After(time.Minute):
		b.Fatal("agents are missing")
		return ""
	}
}

func (m *manager) Member() futago.MemberID           { return futago.MemberA }
func (m *manager) Leader() (futago.MemberID, string) { return futago.MemberA, "" }

func (m *manager) Agent(_ context.Context, chain []*x509.Certificate) (futago.Agent, error) {
	name := chain[0].Subject.CommonName
	return futago.Agent{ID: name, Name: name, KnownAs: []string{name}}, nil
}

func (m *manager) PollAgent(a futago.Agent, p futago.AgentPoll, from netip.Addr, answer func(futago.AgentOrders, error)) (left func(silent bool)) {
	m.came <- a.ID
	return m.list.Poll(a, p, from, answer)
}

// byName has each agent serve the node of its name.
type byName struct{}

func (byName) Agent(p futago.AgentPoll) ([]futago.FacilityID, string) {
	return []futago.FacilityID{futago.FacilityID(p.HostNames[0])}, ""
}

func (byName) Node(futago.FacilityID) (n futago.Node, known bool) { return n, false }

// orders are handed out once.
type orders struct {
	mu sync.Mutex // guards of
	of map[futago.FacilityID]string
}

func (o *orders) put(node futago.FacilityID, number string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.of[node] = number
}

func (o *orders) Topics(_ context.Context, nodes []futago.FacilityID) (out []futago.Topic, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, n := range nodes {
		if number, ok := o.of[n]; ok {
			delete(o.of, n)
			out = append(out, futago.Topic{Number: number, Facility: n, Run: &futago.RunOrder{Run: number, Command: "true"}})
		}
	}
	return out, nil
}

func (*orders) StartRun(context.Context, futago.Agent, futago.RunStart) (g futago.RunGrant, err error) {
	return g, nil
}
func (*orders) Granted(context.Context, futago.Agent, string) (bool, error) { return true, nil }

func (*orders) EndRun(context.Context, futago.Agent, futago.RunResult) error  { return nil }
func (*orders) Watches([]futago.FacilityID) (o futago.WatchOrder, known bool) { return o, true }
func (*orders) Restarted(context.Context, futago.Agent, futago.AgentPoll, []futago.FacilityID) error {
	return nil
}

// spread is over which time they come, as managers tell them.
const spread = held * 800 * time.Microsecond

// play has all agents come and poll until the process is killed.
func play(b *testing.B, at string) {
	var wg sync.WaitGroup
	for i := range held {
		wg.Go(func() {
			time.Sleep(rand.N(spread))
			cert := certificate(b, strconv.Itoa(i))
			for {
				fmt.Fprintln(os.Stderr, "agent", i, visit(b.Context(), at, strconv.Itoa(i), cert)) // and comes again
			}
		})
	}
	wg.Wait()
}

// certificate is of the kind that managers and agents have.
func certificate(b *testing.B, name string) tls.Certificate {
	key, err := ecdsa.GenerateKey(elliptic.P256(), crand.Reader)
	if err != nil {
		b.Fatal(err)
	}
	tmpl := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name}, NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(crand.Reader, tmpl, tmpl, key.Public(), key)
	if err != nil {
		b.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
}

func visit(ctx context.Context, at, name string, cert tls.Certificate) error {
	d := tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{cert}}}
	c, err := d.DialContext(ctx, "tcp", at)
	if err != nil {
		return err
	}
	defer c.Close()
	body, err := json.Marshal(futago.AgentPoll{
		Instance: "1", Version: "0.1.0", Platform: futago.PlatformLinux, HostNames: []string{name}, Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")},
		Hold: futago.Duration(time.Minute), Interval: futago.Duration(30 * time.Second),
	})
	if err != nil {
		return err
	}
	for r := bufio.NewReaderSize(c, 512); ; {
		if _, err := fmt.Fprintf(c, "POST /agent/v1/poll HTTP/1.1\r\nHost: manager\r\nContent-Length: %d\r\n\r\n%s", len(body), body); err != nil {
			return err
		}
		res, err := http.ReadResponse(r, nil)
		if err != nil {
			return err
		}
		_, err = io.Copy(io.Discard, res.Body)
		if err = errors.Join(err, res.Body.Close()); err != nil || res.StatusCode != http.StatusOK {
			return fmt.Errorf("answered %s, %w", res.Status, err)
		}
	}
}

func (byName) Floats(netip.Addr) bool { return false }
