package monitors_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/task/tasktest"
)

// branch has simulated agents, which the test's goroutine steps once a second.
type branch struct {
	*tasktest.Sim
	mu     sync.Mutex
	agents map[futago.FacilityID]*simAgent
	down   map[futago.FacilityID]bool
	// healthy, if set, is the JSON of the result of a host that is up.
	healthy []byte
}

type simAgent struct {
	// A cut agent reaches no manager, an isolated one nothing at all, and a mute one checks nothing.
	cut, isolated, mute, old bool
	since                    time.Time
	absence                  monitoring.Presence // while it is cut
	plan                     monitoring.Plan
	outbox                   []monitoring.Entry
	sent                     uint64
}

func (b *branch) Presence(n futago.FacilityID) monitoring.Presence {
	b.mu.Lock()
	defer b.mu.Unlock()
	if a := b.agents[n]; a != nil && !a.cut && !a.isolated {
		return monitoring.Presence{Connected: true, Capable: true, Relays: !a.old, Since: a.since, Polled: time.Now()}
	} else if a != nil {
		return a.absence
	}
	return monitoring.Presence{}
}
func (*branch) News(...futago.FacilityID) {}
func (*branch) Prod(...futago.FacilityID) {}
func (*branch) Served(a futago.Agent) (current, former []futago.FacilityID, _ error) {
	return []futago.FacilityID{futago.FacilityID(a.ID)}, nil, nil
}

// newBranch has the relays r1 and r2 in RELAYS, and 20 hosts in OSAKA, which has the given via.
func newBranch(s *tasktest.Sim, via futago.FacilityID) *branch {
	b := &branch{Sim: s, down: map[futago.FacilityID]bool{}, agents: map[futago.FacilityID]*simAgent{"r1": {since: time.Now()}, "r2": {since: time.Now()}}}
	s.SetAgents(b)
	r := futago.Repository{Nodes: []futago.Node{{ID: "r1"}, {ID: "r2"}}, Scopes: []futago.Scope{{ID: "OSAKA", Via: via}, {ID: "RELAYS", Nodes: []futago.FacilityID{"r1", "r2"}}}}
	for i := range 20 {
		id := futago.FacilityID(fmt.Sprintf("h%02d", i))
		r.Scopes[0].Nodes, r.Nodes = append(r.Scopes[0].Nodes, id), append(r.Nodes, futago.Node{
			ID: id, Variables: map[string]string{"port": "81", "unused": "private-note"},
			SNMP: &futago.SNMPAccess{Community: "the-community"}, SSH: &futago.SSHAccess{User: "u", Password: "ssh-password"}, WinRM: &futago.WinRMAccess{User: "u", Password: "winrm-password"},
		})
	}
	s.Edit(func(e *node.Edit) error { return e.Import(r, false) })
	s.Set(monitoring.Monitors, `{"name":"ping","on":"OSAKA","every":"5s","timeout":"1s","ping":{}}`)
	return b
}

func (b *branch) change(id futago.FacilityID, f func(*simAgent)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	f(b.agents[id])
	b.agents[id].since = time.Now()
}

func (b *branch) run(seconds int) {
	for range seconds {
		time.Sleep(time.Second)
		for _, id := range []futago.FacilityID{"r1", "r2"} {
			b.step(id, b.agents[id])
		}
	}
}

func (b *branch) step(id futago.FacilityID, a *simAgent) {
	now, engine := time.Now().Truncate(time.Second), b.Leader().Monitors
	for _, check := range a.plan.Relayed {
		r := monitoring.Result{{}}
		if b.healthy != nil {
			b.Must(json.Unmarshal(b.healthy, &r))
		}
		if a.isolated || b.down[check.Node] {
			r = monitoring.Result{{Outcome: monitoring.Failed, Message: "no reply"}}
		}
		e := monitoring.Entry{Monitor: check.Monitor, Node: check.Node, Revision: check.Revision, Request: check.Request, At: now, Result: r}
		if check.Request != "" || !a.mute && now.Unix()%int64(check.Every.D().Seconds()) == 0 {
			a.sent++
			e.Position = monitoring.Position{Stream: "s", Number: a.sent}
			a.outbox = append(a.outbox, e)
		}
	}
	if !b.Presence(id).Connected {
		return
	}
	for part := range slices.Chunk(a.outbox, monitoring.MaxReportEntries) {
		b.Must(engine.Report(b.Context(), futago.Agent{ID: string(id)}, monitoring.Report{Entries: part}))
	}
	a.outbox = nil
	if revision, known := engine.PlanRevision([]futago.FacilityID{id}); known && revision != a.plan.Revision {
		var err error
		a.plan, err = engine.Plan(b.Context(), futago.Agent{ID: string(id)})
		b.Must(err)
	}
}

// expect compares the alerts of monitors, as monitor/node, and the status of ping on every host.
func (b *branch) expect(open, resolved, status string) {
	b.Helper()
	for want, q := range map[*string]alert.Query{&open: {}, &resolved: {Resolved: true}} {
		var got []string
		for _, a := range b.Alerts(q) {
			if a.Source == alert.FromMonitor || a.Name == "relay-unusable" {
				got = append(got, a.Name+"/"+a.Node)
			}
		}
		slices.Sort(got)
		if strings.Join(got, " ") != *want {
			b.Errorf("alerts %+v: got %v, want %q", q, got, *want)
		}
	}
	page, err := b.Leader().Monitors.Status(b.Context(), monitoring.Query{Monitor: "ping", Limit: 100})
	b.Must(err)
	for _, s := range page.Statuses {
		if got := fmt.Sprint(s.Via, " ", s.Worst(), " ", s.Items[0].Message); !b.down[s.Node] && !strings.HasPrefix(got, status) || len(page.Statuses) != 20 {
			b.Fatalf("%s: got %q, want %q", s.Node, got, status)
		}
	}
}

func (b *branch) query(expression string) float64 {
	b.Helper()
	term := b.Leader()
	nodes, err := term.Replica.Repository(b.Context())
	b.Must(err)
	list, err := timeseries.Source{DB: term.Replica.Metrics, Nodes: nodes}.Instant(b.Context(), expression, time.Now())
	b.Must(err)
	if len(list) != 1 {
		b.Fatalf("%s: got %v", expression, list)
	}
	return list[0].Value
}

func TestSimLostRelayIsOneAlert(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		b := newBranch(s, "r1")
		b.run(10)
		b.expect("", "", "r1 ok")
		b.change("r1", func(a *simAgent) { a.cut = true })
		b.run(30)
		b.down["h03"] = true
		b.run(30)
		b.expect("agent-connection/r1", "", "r1 unknown relay r1 is not connected")
		b.change("r1", func(a *simAgent) { a.cut = false })
		b.run(12)
		b.expect("ping/h03", "agent-connection/r1", "r1 ok")
		if n := b.query(`sum(count_over_time(monitor_up{monitor="ping"}[30s] offset 20s))`); n != 20*6 {
			s.Errorf("the history has %v samples of 30 s of the outage", n)
		}

		// Without its own network, the relay finds every host down.
		b.change("r1", func(a *simAgent) { a.isolated = true })
		b.run(120)
		b.change("r1", func(a *simAgent) { a.isolated = false })
		b.run(12)
		b.expect("ping/h03", "agent-connection/r1 agent-connection/r1", "r1 ok")
	})
}

func TestSimAbsentRelaySaysWhy(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		b := newBranch(s, "r1")
		absent := func(p monitoring.Presence) { b.change("r1", func(a *simAgent) { a.cut, a.absence = true, p }) }
		b.run(10)
		s.Kill(tasktest.A)
		absent(monitoring.Presence{Expected: true})
		b.run(10)
		b.expect("", "", "r1 unknown relay r1 is not connected")
		absent(monitoring.Presence{Unmatched: "x"})
		b.run(10)
		b.expect("agent-connection/r1", "", "r1 unknown no connected agent matches relay r1; the agents without a node are x;")
		absent(monitoring.Presence{Unmatched: "x", Mismatch: "another address"})
		b.run(12)
		b.expect("agent-connection/r1", "", "r1 unknown another address")
		if a := awaitAlerts(s, false, "agent-connection")[0]; a.Message != "another address" {
			s.Errorf("got %+v", a)
		}
	})
}

func TestSimRelayRepeatsASlowCheckAfterAnOutage(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		b := newBranch(s, "r1")
		s.Set(monitoring.Monitors, `{"name":"rare","on":"h03","every":"2m","timeout":"1s","tcp":{"port":1}}`)
		s.Set(monitoring.Monitors, `{"name":"ping","on":"OSAKA","every":"1h","ping":{}}`)
		b.run(3)
		b.down["h03"] = true
		b.change("r1", func(a *simAgent) { a.cut = true })
		b.run(int(120-time.Now().Unix()%120) + 20)
		b.change("r1", func(a *simAgent) { a.cut = false })
		b.run(10)
		b.expect("rare/h03", "agent-connection/r1", "r1")
	})
}

func TestSimAnotherRelayTakesOver(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		b := newBranch(s, "RELAYS")
		b.run(10)
		b.expect("", "", "r1 ok")
		if len(b.agents["r2"].plan.Relayed) > 0 {
			s.Error("the idle member has the checks and their credentials")
		}
		b.change("r1", func(a *simAgent) { a.isolated = true })
		b.down["h03"] = true
		b.run(30)
		b.expect("agent-connection/r1 ping/h03", "", "r2 ok")
		b.change("r1", func(a *simAgent) { a.isolated = false })
		b.run(12)
		b.expect("ping/h03", "agent-connection/r1", "r2 ok")
		if len(b.agents["r1"].plan.Relayed) > 0 {
			s.Error("both members check")
		}
		s.Kill(tasktest.A)
		b.run(15)
		b.expect("ping/h03", "agent-connection/r1", "r1 ok")
		b.change("r1", func(a *simAgent) { a.mute = true })
		b.run(60)
		if page, _ := s.Leader().Monitors.Status(s.Context(), monitoring.Query{Monitor: "ping", Limit: 1}); page.Statuses[0].Via != "r2" || page.Statuses[0].Worst() != alert.OK {
			s.Errorf("a relay without results was not replaced: %+v", page)
		}
	})
}

func TestSimUnusableRelayIsOneAlert(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		b := newBranch(s, "r1")
		b.run(10)
		b.change("r1", func(a *simAgent) { a.mute = true })
		b.run(60)
		b.expect("agent-connection/r1", "", "r1 unknown the agent has sent no result")
		b.change("r1", func(a *simAgent) { a.old = true })
		b.run(60)
		b.expect("agent-connection/r1", "", "r1 unknown relay r1 cannot relay checks: its agent is too old")
		if len(b.agents["r1"].plan.Relayed) > 0 {
			s.Error("an old agent was sent relayed checks")
		}
		s.Edit(func(e *node.Edit) error { return e.PutNode(futago.Node{ID: "r1", Unmanaged: true}) })
		b.run(60)
		b.expect("relay-unusable/", "agent-connection/r1", "r1 unknown relay r1 does not exist or has no managed node")
	})
}

func TestSimRelayGetsOnlyWhatItNeeds(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		b := newBranch(s, "r1")
		s.Set(device.Profiles, `{"name":"acme","cpu":[{"columns":{"busy":"ifOutQLen"},"values":{"used_percent":"busy"}}]}`)
		for _, m := range []string{
			`"name":"web","http":{"url":"http://{{node.address}}:{{node.port}}/","user":"u","password":"web-password"}`,
			`"name":"own","via":"r2","snmp":{"get":"sysUpTime.0"}`,
			`"name":"load","via":"r2","snmp":{"table":"cpu"}`,
			`"name":"plugin","via":"r2","command":{"run":["check_x","{{node.port}}"]}`,
			`"name":"direct","via":"_leader","tcp":{"port":1}`,
			`"name":"local","command":{"run":["true"]}`,
		} {
			s.Set(monitoring.Monitors, `{"on":"h00",%s}`, m)
		}
		b.run(3)
		for id, c := range map[futago.FacilityID]struct{ has, lacks string }{
			"r1": {`web-password "port":"81"`, "the-community check_x acme"},
			"r2": {`the-community "get":"1.3.6.1.2.1.1.3.0" ["check_x","81"] "ifOutQLen":"1.3.6.1.2.1.2.2.1.21"`, `web-password "ping"`},
		} {
			plan, _ := json.Marshal(b.agents[id].plan)
			for text := range strings.FieldsSeq(c.has) {
				if !strings.Contains(string(plan), text) {
					s.Errorf("%s lacks %s: %s", id, text, plan)
				}
			}
			for text := range strings.FieldsSeq(c.lacks + ` ssh-password winrm-password private-note "direct" "local" ` + futago.SealedPrefix) {
				if strings.Contains(string(plan), text) {
					s.Errorf("%s has %s", id, text)
				}
			}
		}
		// Neither another relay nor the node's own agent can report for a check.
		web := b.agents["r1"].plan.Relayed[0]
		for _, id := range []string{"r2", string(web.Node)} {
			forged := monitoring.Entry{Monitor: web.Monitor, Node: web.Node, Revision: web.Revision, At: time.Now(), Result: monitoring.Result{{Outcome: monitoring.Failed}}}
			s.Must(s.Leader().Monitors.Report(s.Context(), futago.Agent{ID: id}, monitoring.Report{Entries: []monitoring.Entry{forged}}))
		}
		time.Sleep(time.Second)
		if len(s.Alerts(alert.Query{Name: web.Monitor})) > 0 {
			s.Error("a foreign result raised an alert")
		}
	})
}
