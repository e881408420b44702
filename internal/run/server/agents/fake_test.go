package agents

import (
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/futago/futago/internal/futago"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// world is what a List depends on: nodes that fit a host when a name and an address do, and
// orders that stay until somebody starts them.
type world struct {
	mu       sync.Mutex
	nodes    []futago.Node
	ofGroups []netip.Addr
	topics   []futago.Topic
	enrolled []futago.Agent
	reports  []string
	started  []futago.RunStart
	ended    []futago.RunResult
	restarts []string
	watch    futago.WatchOrder
	failing  error // of the next restarts
	looks    int   // at the orders
	ways     []string
}

func (w *world) Agent(p futago.AgentPoll) (served []futago.FacilityID, problem string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, n := range w.nodes {
		if len(p.Facilities) > 0 && slices.Contains(p.Facilities, n.ID) || len(p.Facilities) == 0 && both(p.HostNames, n.HostNames) && both(p.Addresses, n.Addresses) {
			served = append(served, n.ID)
		}
	}
	if len(served) == 0 {
		problem = "no node fits"
	}
	return served, problem
}

func (w *world) Floats(a netip.Addr) bool { return slices.Contains(w.ofGroups, a) }

func (w *world) Node(id futago.FacilityID) (futago.Node, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	i := slices.IndexFunc(w.nodes, func(n futago.Node) bool { return n.ID == id })
	if i < 0 {
		return futago.Node{}, false
	}
	return w.nodes[i], true
}

func both[T comparable](a, b []T) bool {
	return slices.ContainsFunc(a, func(x T) bool { return slices.Contains(b, x) })
}

func (w *world) Topics(_ context.Context, nodes []futago.FacilityID) (out []futago.Topic, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.looks++
	for _, t := range w.topics {
		if slices.Contains(nodes, t.Facility) {
			out = append(out, t)
		}
	}
	return out, nil
}

func (w *world) StartRun(_ context.Context, _ futago.Agent, s futago.RunStart) (futago.RunGrant, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.started = append(w.started, s)
	w.topics = slices.DeleteFunc(w.topics, func(t futago.Topic) bool { return t.Run != nil && t.Run.Run == s.Run })
	return futago.RunGrant{Granted: true}, nil
}

func (w *world) Granted(_ context.Context, _ futago.Agent, run string) (bool, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.ContainsFunc(w.started, func(s futago.RunStart) bool { return s.Run == run }), nil
}

func (w *world) EndRun(_ context.Context, _ futago.Agent, r futago.RunResult) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ended = append(w.ended, r)
	return nil
}

func (w *world) Restarted(_ context.Context, _ futago.Agent, p futago.AgentPoll, nodes []futago.FacilityID) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.restarts = append(w.restarts, fmt.Sprint(p.Instance, p.Runs, nodes))
	return w.failing
}

func (w *world) Watches([]futago.FacilityID) (futago.WatchOrder, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.watch, true
}

func (w *world) Enrolled(context.Context) ([]futago.Agent, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.enrolled), nil
}

func (w *world) count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.enrolled)
}

func (w *world) managers() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.ways
}

func (w *world) Report(topic string, _ futago.Severity, message string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.reports = append(w.reports, topic+": "+message)
}

// told returns the reports since the last call.
func (w *world) told() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	out := w.reports
	w.reports = nil
	return out
}

// order adds an order for a node.
func (w *world) order(number string, node futago.FacilityID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.topics = append(w.topics, futago.Topic{Number: number, Facility: node, Run: &futago.RunOrder{Run: "run-" + number}})
}

// newWorld has nodes A and B, and X for an address that moves between their hosts.
func newWorld() *world {
	node := func(id, name, addr string) futago.Node {
		return futago.Node{ID: futago.FacilityID(id), HostNames: []string{name}, Addresses: []netip.Addr{netip.MustParseAddr(addr)}}
	}
	w := &world{nodes: []futago.Node{node("A", "hosta", "192.0.2.1"), node("B", "hostb", "192.0.2.2"), node("X", "hosta", "192.0.2.9")}}
	w.nodes[2].HostNames = append(w.nodes[2].HostNames, "hostb")
	return w
}

func (w *world) list() *List {
	return New(Options{Index: w, Runs: w, Enrolled: w.Enrolled, Count: w.count, Managers: w.managers, Report: w.Report, Logger: slog.New(slog.DiscardHandler)})
}

// host is an agent as tests use it.
type host struct {
	t *testing.T
	l *List
	futago.Agent
	poll futago.AgentPoll
	from netip.Addr
	// leave is for the last poll, see [List.Poll].
	leave func(silent bool)
}

// newHost is the agent of the host with a name and addresses, which holds its polls.
func newHost(t *testing.T, w *world, l *List, name string, addrs ...string) *host {
	h := &host{t: t, l: l, Agent: futago.Agent{ID: "id-" + name, Name: name, KnownAs: []string{strings.ToUpper(name)}, EnrolledAt: time.Now()}}
	w.mu.Lock()
	w.enrolled = append(w.enrolled, h.Agent)
	w.mu.Unlock()
	h.poll = futago.AgentPoll{
		Instance: "first of " + name, HostNames: []string{name}, Version: "1.2.3",
		Hold: futago.Duration(30 * time.Second), Interval: futago.Duration(30 * time.Second),
	}
	h.move(addrs...)
	h.from = h.poll.Addresses[0]
	return h
}

func (h *host) move(addrs ...string) {
	h.poll.Addresses = nil
	for _, a := range addrs {
		h.poll.Addresses = append(h.poll.Addresses, netip.MustParseAddr(a))
	}
}

func (h *host) ask() (futago.AgentOrders, error) {
	h.poll.Now = time.Now()
	return h.begin()()
}

// begin polls. What it returns waits for the answer.
func (h *host) begin() func() (futago.AgentOrders, error) {
	type answer struct {
		o   futago.AgentOrders
		err error
	}
	c := make(chan answer, 2) // a second answer would be a fault, and seen at the end
	h.leave = h.l.Poll(h.Agent, h.poll, h.from, func(o futago.AgentOrders, err error) { c <- answer{o, err} })
	return func() (futago.AgentOrders, error) {
		a := <-c
		if len(c) > 0 {
			h.t.Errorf("%s was answered twice", h.Name)
		}
		return a.o, a.err
	}
}

// must polls and returns the answer and how long it took.
func (h *host) must() (futago.AgentOrders, time.Duration) {
	h.t.Helper()
	began := time.Now()
	o, err := h.ask()
	if err != nil {
		h.t.Fatalf("%s: %v", h.Name, err)
	}
	return o, time.Since(began)
}

// later polls, and waits until that is held. What it returns waits for the answer.
func (h *host) later() func() (futago.AgentOrders, error) {
	h.poll.Now = time.Now()
	answer := h.begin()
	synctest.Wait()
	return answer
}

func want(t *testing.T, got, text string) {
	t.Helper()
	if !strings.Contains(got, text) {
		t.Errorf("no %q in %q", text, got)
	}
}

// wantReports checks that there is one report for each of the texts.
func wantReports(t *testing.T, w *world, texts ...string) {
	t.Helper()
	got := w.told()
	if len(got) != len(texts) {
		t.Errorf("reports %q, want %d", got, len(texts))
		return
	}
	for i, text := range texts {
		want(t, got[i], text)
	}
}
