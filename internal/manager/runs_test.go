package manager_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/integration/simagent"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/run/server/agents"
	"github.com/futago/futago/raftfsm/command"
)

// orders is what the log has for agents, at a manager.
func (s *site) orders(id futago.MemberID) agents.Runs {
	p := s.running[id].in.Load()
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.m.Orders()
}

// order runs a command on nodes.
func (s *site) order(at futago.MemberID, n httpapi.NewRuns) (batch string) {
	s.t.Helper()
	var out httpapi.OrderedRuns
	s.must(s.client(at, func(c *client.Client) error {
		return c.Do(s.t.Context(), http.MethodPost, client.RunsPath, newKey(), n, &out)
	}))
	if out.Runs != len(n.Nodes) {
		s.t.Errorf("%d runs were ordered for %d nodes", out.Runs, len(n.Nodes))
	}
	return out.Batch
}

// nodes makes web1 and web2, and web3 that is unmanaged, all in the scope WEB.
func (s *site) nodes(at futago.MemberID) {
	s.t.Helper()
	for _, n := range []futago.Node{{ID: "web1"}, {ID: "web2"}, {ID: "web3", Unmanaged: true}} {
		n.Platform = futago.PlatformLinux
		s.must(s.putNode(at, n))
	}
	s.must(s.put(at, "/api/v1/scopes/WEB", futago.Scope{ID: "WEB", Nodes: []futago.FacilityID{"web1", "web2", "web3"}}))
}

// became waits until a manager knows a run in a state.
func (s *site) became(at futago.MemberID, run string, want futago.RunState) (r futago.Run) {
	s.t.Helper()
	s.eventually(run+" becomes "+string(want), func() error {
		return s.client(at, func(c *client.Client) (err error) {
			if r, err = c.Run(s.t.Context(), run); err == nil && r.State != want {
				err = fmt.Errorf("it is %s", r.State)
			}
			return err
		})
	})
	return r
}

// applied is up to which entry of the log a manager is.
func (s *site) applied(at futago.MemberID) (index uint64) {
	s.t.Helper()
	s.must(s.client(at, func(c *client.Client) error {
		st, err := c.Status(s.t.Context())
		for _, m := range st.Members {
			if m.Member == at {
				index = m.Applied
			}
		}
		return err
	}))
	return index
}

func TestRuns_Targets(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	leader := s.leader(futago.MemberA)
	s.nodes(leader)
	for _, c := range []struct {
		targets []futago.FacilityID
		runs    int
		problem string
	}{
		{[]futago.FacilityID{"WEB"}, 2, ""}, // nobody has named web3
		{[]futago.FacilityID{"web1", "WEB", "web1"}, 2, ""},
		{[]futago.FacilityID{"web3", "web1", "web3"}, 1, ""},
		{[]futago.FacilityID{"web3"}, 0, "no managed nodes"},
		{[]futago.FacilityID{"web1", "web9"}, 0, `no node or scope "web9"`},
	} {
		var out httpapi.OrderedRuns
		err := s.client(leader, func(cl *client.Client) error {
			return cl.Do(t.Context(), http.MethodPost, client.RunsPath, newKey(), httpapi.NewRuns{Nodes: c.targets, Command: "x"}, &out)
		})
		if named := slices.Contains(c.targets, "web3") && c.runs > 0; named != (len(out.Unmanaged) == 1) {
			t.Errorf("%v: left out %v", c.targets, out.Unmanaged)
		}
		if out.Runs != c.runs || (err != nil) != (c.problem != "") || err != nil && !strings.Contains(err.Error(), c.problem) {
			t.Errorf("%v: %d runs, %v", c.targets, out.Runs, err)
		}
	}
}

// TestJobUnit_Doubts: a unit may name what comes later, and whoever sets it is told.
func TestJobUnit_Doubts(t *testing.T) {
	t.Parallel()
	s := newSite(t, member.ThirdVoteRegister)
	s.start(futago.MemberA)
	s.leader(futago.MemberA)
	s.nodes(futago.MemberA)
	at := netip.MustParseAddr("192.0.2.1")
	s.must(s.putNode(futago.MemberA, futago.Node{ID: "web1", Platform: futago.PlatformLinux, Addresses: []netip.Addr{at}}))
	a, err := simagent.Enrol(t.Context(), s.agentToken(futago.MemberA, map[string]any{}), "web1")
	s.must(err)
	defer a.Close()
	_, err = a.Poll(t.Context(), at, 0)
	s.must(err)
	units, err := yamljson.Read[futago.JobUnit]([]byte(`
id: u
variables: [{name: WHERE, ask: Where}]
jobs:
  - {id: well, on: web1, run: {command: x}}
  - {id: later, on: "{{WHERE}}", run: {command: x}}
  - {id: gone, on: web9, run: {command: x}}
  - {id: left, on: web3, run: {command: x}}
  - {id: some, on: WEB, run: {command: x}}
  - {id: copy, on: web1, transfer: {from: web9, path: /x, directory: /y}}
`))
	s.must(err)
	var out httpapi.PutUnit
	s.must(s.client(futago.MemberA, func(c *client.Client) error {
		return c.Do(t.Context(), http.MethodPut, client.JobsPath+"/u", newKey(), units[0], &out)
	}))
	want := []string{"gone, copy: there is no node or scope web9", "left: node web3 is not managed", "some: no agent serves web2 of scope WEB now"}
	if !slices.Equal(out.Doubts, want) {
		t.Errorf("doubts %q", out.Doubts)
	}
}

// TestRuns_Lost has agents go for good with what they knew.
func TestRuns_Lost(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	ctx := t.Context()
	leader := s.leader(futago.MemberA)
	s.nodes(leader)
	token := s.agentToken(leader, map[string]any{"agents": 2})
	a, err := simagent.Enrol(ctx, token, "web1")
	s.must(err)
	b, err := simagent.Enrol(ctx, token, "web2")
	s.must(err)
	batch := s.order(leader, httpapi.NewRuns{Nodes: []futago.FacilityID{"web1", "web2"}, Command: "x"})
	more := s.order(leader, httpapi.NewRuns{Nodes: []futago.FacilityID{"web1"}, Command: "x"})
	start := func(a *simagent.Agent, run string) {
		_, node := futago.CutRunName(run)
		g, err := s.orders(leader).StartRun(ctx, futago.Agent{ID: a.ID, Name: a.Name}, futago.RunStart{Run: run, Facility: node, Request: run, Instance: "1"})
		if err != nil || !g.Granted {
			t.Fatal(g, err)
		}
	}
	start(a, batch+":web1")
	start(a, more+":web1")
	start(b, batch+":web2")
	restarted := func(a *simagent.Agent, instance string, runs ...string) {
		s.must(s.orders(leader).Restarted(ctx, futago.Agent{ID: a.ID, Name: a.Name}, futago.AgentPoll{Instance: instance, Runs: runs}, []futago.FacilityID{"web1", "web2"}))
	}
	restarted(b, "1") // the same process, at another manager
	restarted(a, "2", more+":web1")
	if r := s.became(leader, batch+":web1", futago.RunStateIndeterminate); !strings.Contains(r.Result.Detail, "has no record of this run") {
		t.Errorf("%+v", r.Result)
	}
	for _, run := range []string{more + ":web1", batch + ":web2"} {
		s.became(leader, run, futago.RunStateGranted)
	}
	s.must(s.client(leader, func(c *client.Client) error { return c.RemoveAgent(ctx, b.ID, newKey()) }))
	if r := s.became(leader, batch+":web2", futago.RunStateIndeterminate); r.Result.Detail != "its agent was removed" {
		t.Errorf("%+v", r.Result)
	}
	s.became(leader, more+":web1", futago.RunStateGranted)

	// A manager that died in the middle has only removed the agent. Whoever repeats that ends its runs.
	s.must(s.manager(leader).Propose(ctx, &command.DeleteAgent{AgentID: a.ID}))
	err = s.client(leader, func(c *client.Client) error { return c.RemoveAgent(ctx, a.ID, newKey()) })
	if futago.CodeOf(err) != futago.CodeNotFound {
		t.Errorf("an agent that was removed is removed: %v", err)
	}
	s.became(leader, more+":web1", futago.RunStateIndeterminate)
}

// TestRuns_OverASwitch plays the agents of two nodes while leadership goes over between
// the start and the end.
func TestRuns_OverASwitch(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	ctx := t.Context()
	agent := futago.Agent{ID: "1", Name: "agent"}
	leader := s.leader(futago.MemberA)
	s.nodes(leader)
	batch := s.order(leader, httpapi.NewRuns{Nodes: []futago.FacilityID{"web1", "web2"}, Command: "uptime"})
	list, err := s.orders(leader).Topics(ctx, []futago.FacilityID{"web1", "elsewhere"})
	if err != nil || len(list) != 1 || list[0].Run.Run != batch+":web1" || list[0].Run.Command != "uptime" {
		t.Fatalf("%+v, %v", list, err)
	}
	start := futago.RunStart{Run: batch + ":web1", Facility: "web1", Request: "r1", At: time.Now()}
	if _, err := s.orders(leader.Peer()).StartRun(ctx, agent, start); futago.CodeOf(err) != futago.CodeNotLeader {
		t.Errorf("the standby answers %v", err)
	}
	second := start
	second.Request = "r2"
	for _, ask := range []struct {
		start   futago.RunStart
		granted bool
	}{{start, true}, {start, true}, {second, false}} {
		if g, err := s.orders(leader).StartRun(ctx, agent, ask.start); err != nil || g.Granted != ask.granted || g.Granted == (g.Reason != "") {
			t.Errorf("%s: %+v, %v", ask.start.Request, g, err)
		}
	}

	s.must(s.client(leader, func(c *client.Client) error { return c.Do(ctx, http.MethodPost, "/api/v1/switch", newKey(), nil, nil) }))
	leader = leader.Peer()
	s.require("the other manager leads and knows the rest", func() error {
		list, err := s.orders(leader).Topics(ctx, []futago.FacilityID{"web1", "web2"})
		if err == nil && (len(list) != 1 || list[0].Run.Run != batch+":web2") {
			err = fmt.Errorf("topics %+v", list)
		}
		if err != nil {
			return err
		}
		g, err := s.orders(leader).StartRun(ctx, agent, start)
		if err == nil && !g.Granted {
			t.Errorf("the repeated request is refused: %s", g.Reason)
		}
		return err
	})
	long := bytes.Repeat([]byte("x"), futago.MaxKeptOutput+7)
	long[7] = 'y'
	end := futago.RunResult{
		Run: start.Run, Facility: "web1", Request: "r1", End: futago.RunExited, Stdout: futago.Output{Size: uint64(len(long)), Tail: long},
	}
	for range 2 {
		s.must(s.orders(leader).EndRun(ctx, agent, end))
	}
	r := s.became(leader.Peer(), start.Run, futago.RunStateEnded)
	if out := r.Result.Stdout; out.Size != uint64(len(long)) || len(out.Tail) != futago.MaxKeptOutput || out.Tail[0] != 'y' || r.Evidence != nil {
		t.Errorf("%d of %d bytes are kept, evidence %v", len(out.Tail), out.Size, r.Evidence)
	}
	// An agent that repeats itself for ever does not fill the log.
	nothing := end
	nothing.Run = "nothing:web1"
	before := s.applied(leader)
	for range 100 {
		if g, err := s.orders(leader).StartRun(ctx, agent, start); g.Granted || err != nil {
			t.Fatalf("a start after the end: %+v, %v", g, err)
		}
		s.must(s.orders(leader).EndRun(ctx, agent, end))
		if err := s.orders(leader).EndRun(ctx, agent, nothing); futago.CodeOf(err) != futago.CodeNotFound {
			t.Fatalf("the end of nothing: %v", err)
		}
	}
	if n := s.applied(leader) - before; n > 50 {
		t.Errorf("%d entries of the log for nothing", n)
	}
	if ok, err := s.orders(leader).Granted(ctx, agent, start.Run); !ok || err != nil {
		t.Errorf("who was allowed to start it is not known: %v", err)
	}
	if ok, err := s.orders(leader).Granted(ctx, futago.Agent{ID: "2"}, start.Run); ok || err != nil {
		t.Errorf("another agent was allowed to start it: %v", err)
	}

	// What nobody asks for expires by itself; what is stopped does not start.
	late := s.order(leader, httpapi.NewRuns{Nodes: []futago.FacilityID{"web1"}, Command: "x", StartWithin: futago.Duration(time.Second)})
	s.became(leader, late+":web1", futago.RunStateExpired)
	s.must(s.client(leader, func(c *client.Client) error {
		return c.Do(ctx, http.MethodPost, client.RunsPath+"/"+batch+"/stop", newKey(), httpapi.StopRuns{}, nil)
	}))
	s.became(leader, batch+":web2", futago.RunStateStopped)
}
