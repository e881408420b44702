package coordinator

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/placement"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// modelHost runs one group. Its faults and checks are the truth by which alerts are judged.
type modelHost struct {
	startFails, exits, silent, stray bool
	sick                             map[string]bool

	order  futago.GroupOrder
	on     futago.GroupOnHost
	passed map[string]bool // since the start
	misses map[string]int  // in a row
	exited bool
}

func (h *modelHost) follow(o futago.GroupOrder, r *rand.Rand) {
	switch {
	case !o.Run:
		h.on = futago.GroupOnHost{Grant: o.Grant, Phase: futago.GroupStopped}
	case !h.order.Run || o.Grant != h.order.Grant || o.Group.Revision != h.order.Group.Revision:
		h.on = futago.GroupOnHost{Grant: o.Grant, Phase: futago.GroupStarting}
		h.passed, h.misses = map[string]bool{}, map[string]int{}
	case h.on.Phase == futago.GroupStarting && r.IntN(4) > 0:
	case h.on.Phase == futago.GroupStarting && h.startFails:
		h.on.Phase, h.on.Problem = futago.GroupBroken, "r: exit status 1"
	case h.on.Phase != futago.GroupBroken || h.on.Monitor != "":
		h.check(o, r)
	}
	h.order, h.on.Group, h.on.Stray = o, "g", ""
	if h.stray {
		h.on.Stray = "its unit is enabled"
	}
}

func (h *modelHost) check(o futago.GroupOrder, r *rand.Rand) {
	h.on = futago.GroupOnHost{Grant: o.Grant, Phase: futago.GroupRunning, Resources: []futago.ResourceOnHost{{Name: "r", Phase: futago.GroupRunning}}}
	h.exited = h.exits
	if h.exited {
		h.on.Resources[0].Problem = "its process exited"
	}
	for _, m := range o.Group.Monitors {
		if due := r.IntN(4) == 0; due && h.sick[m.Name] {
			h.misses[m.Name]++
		} else if due {
			h.passed[m.Name], h.misses[m.Name] = true, 0
		}
		c := futago.CheckStatus{Name: m.Name, State: futago.CheckOK, Detail: strings.Repeat("refused", min(1, h.misses[m.Name]))}
		if h.misses[m.Name] > m.Retries {
			c.State, h.on.Phase, h.on.Monitor, h.on.Problem = futago.CheckFailing, futago.GroupBroken, m.Name, c.Detail
		} else if !h.passed[m.Name] {
			continue
		}
		h.on.Monitors = append(h.on.Monitors, c)
	}
}

// groupSim joins the real planner and alerts to two model hosts.
type groupSim struct {
	*placement.World
	t     *testing.T
	rand  *rand.Rand
	now   time.Time
	hosts map[futago.MemberID]*modelHost
	watch *watch
	live  map[alert.Subject]alert.Alert
	seen  map[string]int
}

var groupHosts = []futago.MemberID{"a", "b"}

func (s *groupSim) elect() {
	s.World = &placement.World{Leader: "a", Elected: s.now, Lease: 3 * time.Second, Groups: s.Groups, States: s.States}
	s.watch = newWatch(task.NewAlerts(s))
	s.watch.alerts.Adopt(slices.Collect(maps.Values(s.live)))
}

// Submit implements [alert.Sink].
func (s *groupSim) Submit(_ context.Context, in alert.Input) error {
	for _, signal := range in.Signals {
		s.judge(signal)
	}
	return nil
}

func described(g futago.GroupStatus) *futago.GroupStatus {
	g.On = slices.Clone(g.On)
	placement.Describe(&g)
	return &g
}

func groupEvent(message string, f *futago.Fact) *futago.Trap {
	return &futago.Trap{Message: message, Own: &futago.InternalField{Topic: futago.GroupTopic, Fact: f}}
}

func (s *groupSim) status() []futago.GroupStatus {
	if s.Groups == nil {
		return nil
	}
	g := futago.GroupStatus{Group: s.Groups[0], State: s.States[0], Problem: fact.Text(placement.ProblemFacts(s.World, s.now)["g"])}
	g.ProblemFact = placement.ProblemFacts(s.World, s.now)["g"]
	for _, id := range groupHosts {
		if h := s.Heard(id); !h.At.IsZero() {
			g.On = append(g.On, futago.GroupOnHostStatus{Host: id, HeardAt: h.At, GroupOnHost: h.Groups[0]})
		}
	}
	return []futago.GroupStatus{*described(g)}
}

func (s *groupSim) set() {
	final, n := []futago.GroupFinal{futago.FinalNone, futago.FinalStop}[s.rand.IntN(2)], uint64(s.now.UnixMilli())
	g := futago.Group{Name: "g", Revision: n, StopWithin: futago.Duration(2 * time.Second), Resources: []futago.GroupResource{{Name: "r", Final: final}}}
	for _, name := range []string{"m", "n"}[:s.rand.IntN(3)] {
		g.Monitors = append(g.Monitors, futago.GroupMonitor{Name: name, Retries: s.rand.IntN(5), Moves: new(s.rand.IntN(2)), Final: final})
	}
	s.Groups = []futago.Group{g}
	if s.States == nil {
		s.States = []futago.GroupState{{Group: "g", Grant: n, Wanted: true}}
	}
	s.States[0].Step, s.States[0].Paused = n, nil
}

func (s *groupSim) operate(verb futago.GroupVerb) {
	if next, err := placement.Operate(s.Groups[0], s.States[0], futago.GroupWord{Verb: verb}, "admin", s.now); err == nil {
		next.Awaits = next.Awaits && !next.Wanted
		s.States[0] = next
	}
}

func (s *groupSim) disturb() {
	h, bad := s.hosts[groupHosts[s.rand.IntN(2)]], s.rand.IntN(3) == 0
	switch n := s.rand.IntN(16); {
	case n == 0 || s.Groups == nil:
		s.set()
	case n == 1 && s.States[0].Host == "":
		s.Groups, s.States = nil, nil
	case n < 4:
		s.elect()
	case n < 8:
		*[]*bool{&h.startFails, &h.exits, &h.silent, &h.stray}[n-4] = bad
	case n < 11:
		h.sick[[]string{"m", "n"}[n%2]] = s.rand.IntN(2) == 0
	default:
		s.operate([]futago.GroupVerb{"start", "start", "start", "stop", "move", "clear", "pause", "continue"}[s.rand.IntN(8)])
	}
}

func (s *groupSim) pass(seconds int) {
	for range seconds {
		s.now = s.now.Add(time.Second)
		for _, id := range groupHosts {
			if h, o := s.hosts[id], s.Orders(id); !h.silent {
				h.follow(append(o.Groups, futago.GroupOrder{})[0], s.rand)
				s.Hear(futago.GroupReport{Host: id, Seen: o.Revision, Groups: []futago.GroupOnHost{h.on}}, s.now)
			}
		}
		if s.now.Unix()%5 == 0 {
			s.watch.update(s.status(), s.now.Add(task.OccurrenceLife))
		}
		if err := s.watch.alerts.Commit(s.t.Context()); err != nil {
			s.t.Fatal(err)
		}
		steps, _ := placement.Plan(s.World, s.now)
		for _, step := range steps {
			s.commit(&command.StepGroup{State: *step.Group, Facts: step.Facts})
		}
	}
}

func (s *groupSim) commit(step *command.StepGroup) {
	report := step.Facts[0]
	old, next := s.States[0], step.State
	next.Awaits = !next.Wanted && (old.Awaits || old.Wanted)
	s.States[0] = next
	signal := occurrence(groupfact.OfEvent(groupEvent("group g: "+next.Why, report)))
	failover := next.Grant != old.Grant && next.Event == futago.GroupFailover
	if failover != (signal.Name == "group-failover") || failover && (fact.Arg(signal.Fact, "host") != string(next.Host) || signal.Fact.Cause == nil) {
		s.t.Fatalf("%+v raised %+v", next, signal)
	}
	s.seen[signal.Name]++
	if signal.Name == "group-monitor" {
		s.watch.alerts.Send(signal)
	}
}

func (s *groupSim) judge(signal alert.Signal) {
	s.seen[signal.Name+" "+string(signal.Priority)]++
	if signal.Priority == alert.OK {
		if why := s.unhealthy(s.live[signal.Subject]); why != "" {
			s.t.Fatalf("%q recovered, but %s: %+v", s.live[signal.Subject].Message, why, s.States)
		}
	}
	s.live[signal.Subject] = alert.Alert{Subject: signal.Subject, Priority: signal.Priority, Message: signal.Message, Fact: signal.Fact, Since: s.now}
	if signal.Priority.Closes() {
		delete(s.live, signal.Subject)
	}
}

// unhealthy says why an alert's recovery would be false.
func (s *groupSim) unhealthy(a alert.Alert) string {
	state := s.States[0]
	h := s.hosts[state.Host]
	if h == nil || !state.Wanted || h.on.Phase != futago.GroupRunning || h.on.Grant != state.Grant || h.exited {
		return "it does not run"
	}
	if s.now.Sub(s.Heard(state.Host).At) > s.Lease || h.order.Group.Revision != s.Groups[0].Revision {
		return "its host's report is stale"
	}
	for i, name := range []string{"m", "n"} {
		if defined := i < len(s.Groups[0].Monitors); defined && (!h.passed[name] || h.misses[name] > 0 || state.Paused != nil) ||
			!defined && strings.Contains(a.Message, "monitor "+name+" ") {
			return "monitor " + name + " has not passed"
		}
	}
	for id, h := range s.hosts {
		if h.on.Stray != "" && strings.HasPrefix(a.Message, "host "+string(id)) {
			return "a part is still outside its control"
		}
	}
	return ""
}

func TestGroupAlertsRecoverOnlyOnEvidence(t *testing.T) { recoverOnlyOnEvidence(t, 150) }

func recoverOnlyOnEvidence(t *testing.T, seeds int) {
	t.Helper()
	seen := map[string]int{}
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := &groupSim{
				World: &placement.World{}, t: t, rand: rand.New(rand.NewPCG(seed, 1)), now: time.Unix(1_800_000_000, 0), seen: seen,
				hosts: map[futago.MemberID]*modelHost{"a": {sick: map[string]bool{}}, "b": {sick: map[string]bool{}}}, live: map[alert.Subject]alert.Alert{},
			}
			s.elect()
			for range 120 {
				s.disturb()
				s.pass(1 + s.rand.IntN(15))
			}
			for _, h := range s.hosts {
				*h = modelHost{}
			}
			s.set()
			s.pass(30)
			s.operate("clear")
			s.operate("start")
			s.elect()
			s.pass(120)
			if len(s.live) > 0 {
				t.Fatalf("open after every repair: %+v", s.live)
			}
			s.hosts["a"].silent, s.hosts["b"].silent = true, true
			s.pass(15)
			if len(s.live) != 1 {
				t.Fatalf("open without any host: %+v", s.live)
			}
			seen["seeds"]++
		})
	}
	for _, kind := range []string{"group-down ok", "group-down removed", "group-monitor ok", "group-monitor removed", "group-failover"} {
		if seen["seeds"] == seeds && seen[kind] < seeds/10 {
			t.Errorf("too few of %s: %v", kind, seen)
		}
	}
}

func TestGroupAlertsSurviveALeaderChangeAndAClear(t *testing.T) {
	w := newWatch(task.NewAlerts(nil))
	g := futago.GroupStatus{State: futago.GroupState{Wanted: true, Host: "a"}, On: []futago.GroupOnHostStatus{{Host: "b", Unfit: "no link"}}}
	w.standby(described(g), nil)
	g.On = nil
	w.standby(described(g), nil)
	g.State = futago.GroupState{Awaits: true, Failed: []futago.GroupFailure{{Why: "no disk"}}}
	w.down(described(g), false)
	g.State.Failed = nil
	w.down(described(g), false)
	if len(w.alerts.Pending()) != 2 || !strings.Contains(w.alerts.Pending()[1].Message, "no disk") {
		t.Errorf("got %+v", w.alerts.Pending())
	}
}

func TestGroupRestartsAndFinalStopAreNotified(t *testing.T) {
	for report, again := range map[string]bool{
		"group g: monitor m has failed on host a, which restarts r: gone": true,
		"group g: it moves to b, because monitor m failed: gone":          false,
	} {
		if s := occurrence(groupfact.OfEvent(groupEvent(report, nil))); s.Key != "g/m" || (s.Kind == alert.Again) != again {
			t.Errorf("%s: %+v", report, s)
		}
	}
	w := newWatch(task.NewAlerts(nil))
	for _, state := range []futago.GroupState{{Wanted: true}, {Awaits: true}, {Awaits: true}} {
		w.down(described(futago.GroupStatus{State: state}), false)
	}
	if len(w.alerts.Pending()) != 2 || w.alerts.Pending()[1].Kind != alert.Again {
		t.Errorf("got %+v", w.alerts.Pending())
	}
}

func TestGroupStandbyRecoversOnlyOnEvidence(t *testing.T) {
	pass := func(g *futago.GroupStatus) {
		g.On[0].Monitors = []futago.CheckStatus{{Name: "link", State: futago.CheckOK}}
	}
	for _, c := range []struct {
		unfit  string
		change func(*futago.GroupStatus)
		want   alert.Priority
	}{
		{"it does not report", pass, alert.OK},
		{"link: down", pass, alert.OK},
		{"link: down", func(g *futago.GroupStatus) { pass(g); g.Apart = []string{"db"} }, alert.Removed},
		{"link: down", func(g *futago.GroupStatus) { g.State.Paused = []string{"link"} }, alert.Removed},
		{"link: down", func(g *futago.GroupStatus) { g.Monitors = nil }, alert.Removed},
	} {
		w := newWatch(task.NewAlerts(nil))
		g := futago.GroupStatus{
			State: futago.GroupState{Wanted: true, Host: "a"}, On: []futago.GroupOnHostStatus{{Host: "b"}},
			Monitors: []futago.GroupMonitor{{Name: "link", Always: true}},
		}
		read := func(unfit string, reports ...int64) {
			for _, at := range reports {
				g.On[0].Unfit, g.On[0].HeardAt = unfit, time.Unix(at, 0)
				w.standby(described(g), []futago.GroupStatus{{Name: "db", State: futago.GroupState{Host: "b"}}})
			}
		}
		read(c.unfit, 1, 2)
		read("", 3, 4, 5) // the host has restarted, and has no results yet
		c.change(&g)
		read("", 6, 6)
		if len(w.alerts.Pending()) != 1 {
			t.Errorf("%s: closed early: %+v", c.unfit, w.alerts.Pending())
		}
		read("", 7, 8)
		if len(w.alerts.Pending()) != 2 || w.alerts.Pending()[1].Priority != c.want {
			t.Errorf("%s: want %s, got %+v", c.unfit, c.want, w.alerts.Pending())
		}
	}
}

func TestGroupStandbyNamesTheCurrentCause(t *testing.T) {
	w := newWatch(task.NewAlerts(nil))
	g := futago.GroupStatus{State: futago.GroupState{Wanted: true, Host: "a"}, On: []futago.GroupOnHostStatus{{Host: "b"}}}
	for _, g.On[0].Unfit = range []string{"link: 1 ms", "link: 2 ms", "it does not report", "host b is barred", "host b is barred"} {
		w.standby(described(g), nil)
	}
	if len(w.alerts.Pending()) != 3 || w.alerts.Pending()[2].Kind != alert.Refresh || !strings.HasSuffix(w.alerts.Pending()[2].Message, "is barred") {
		t.Errorf("got %+v", w.alerts.Pending())
	}
}

func TestGroupStandbyFollowsASwapOfRoles(t *testing.T) {
	w := newWatch(task.NewAlerts(nil))
	g := futago.GroupStatus{Name: "g", Monitors: []futago.GroupMonitor{{Name: "app", Always: true}}}
	for i, step := range []struct {
		active      futago.MemberID
		unfit, want string
	}{{"b", "app: down", "host a cannot"}, {"a", "app: down", "host b cannot"}, {"b", "", "group g has moved to host b"}} {
		g.State = futago.GroupState{Wanted: true, Host: step.active}
		g.On = []futago.GroupOnHostStatus{{Host: step.active.Peer(), HeardAt: time.Now(), Unfit: step.unfit}}
		w.standby(described(g), nil)
		w.standby(described(g), nil)
		if len(w.alerts.Pending()) != i+1 || !strings.HasPrefix(w.alerts.Pending()[i].Message, step.want) {
			t.Fatalf("want %q, got %+v", step.want, w.alerts.Pending())
		}
	}
}

func TestOutputOfAMonitorDoesNotDecideHowAnAlertEnds(t *testing.T) {
	for _, stored := range []string{"with its fact", "as text"} {
		w := newWatch(task.NewAlerts(nil))
		g := futago.GroupStatus{
			Name: "wordy", Monitors: []futago.GroupMonitor{{Name: "db", Command: &futago.MonitorCommand{}}},
			State: futago.GroupState{Wanted: true, Host: "a"},
		}
		on := futago.GroupOnHost{Phase: futago.GroupBroken, Monitor: "db", Problem: "replication monitor thread failed"}
		g.On = []futago.GroupOnHostStatus{{Host: "a", HeardAt: time.Unix(1, 0), GroupOnHost: on}}
		w.down(described(g), false)
		if raised := w.alerts.Pending()[0]; stored == "as text" {
			const message = "group wordy has failed on host a: monitor db failed: replication monitor thread failed; see futago groups why wordy"
			w.alerts.Adopt([]alert.Alert{{Subject: raised.Subject, Priority: raised.Priority, Message: message}})
		}
		g.On[0].GroupOnHost = futago.GroupOnHost{Phase: futago.GroupRunning}
		w.down(described(g), true)
		if got := w.alerts.Pending(); len(got) != 2 || got[1].Priority != alert.OK {
			t.Errorf("stored %s: got %+v, want a problem and its recovery", stored, got)
		}
	}
}
