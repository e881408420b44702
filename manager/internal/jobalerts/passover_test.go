package jobalerts_test

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/manager/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// roamingAgents are connected, except on the nodes that they have left.
type roamingAgents struct {
	connected
	left sync.Map // the time, by node
}

func (a *roamingAgents) Presence(node futago.FacilityID) monitoring.Presence {
	if at, away := a.left.Load(node); away {
		return monitoring.Presence{Heard: at.(time.Time)}
	}
	return a.connected.Presence(node)
}

// threeNodes sets the unit u with one job on n1, n2 and n3, and takes some of their agents away.
func threeNodes(s *tasktest.Sim, fields string, away ...futago.FacilityID) *roamingAgents {
	nodes := []futago.FacilityID{"n1", "n2", "n3"}
	s.AddNodes(nodes...)
	s.Must(s.Propose(&command.ChangeRepository{Revision: 1, Change: futago.RepositoryChange{Scopes: []futago.Scope{{ID: "DB", Nodes: nodes}}}}))
	setUnit(s, "{id: u, jobs: [{id: a, on: DB, run: {command: x}, "+fields+"}]}")
	agents := &roamingAgents{}
	for _, node := range away {
		agents.left.Store(node, time.Now())
	}
	s.SetAgents(agents)
	time.Sleep(time.Second)
	return agents
}

func wantTurnOf(s *tasktest.Sim, id string, after time.Duration, node futago.FacilityID) futago.SessionRun {
	time.Sleep(after)
	runs := runningIn(s, id)
	if len(runs) != 1 || runs[0].Node != node {
		s.Fatalf("got %+v, want a run on %s", runs, node)
	}
	return runs[0]
}

func TestSimJobPassesOverAnAbsentAgent(t *testing.T) {
	for name, story := range map[string]func(*tasktest.Sim){
		"it is tried last": func(s *tasktest.Sim) {
			threeNodes(s, "nodes: failover", "n1")
			time.Sleep(time.Minute)
			id := startSession(s, "u")
			for _, node := range []futago.FacilityID{"n2", "n3"} {
				r := wantTurnOf(s, id, 6*time.Second, node)
				beginRun(s, r)
				exit(s, r, 1, "")
			}
			r := wantTurnOf(s, id, 9*time.Minute, "n1")
			beginRun(s, r)
			exit(s, r, 0, "")
			time.Sleep(5 * time.Second)
			if left := unfinished(s, "u"); len(left) > 0 {
				s.Errorf("got %+v", left)
			}
		},
		"a success raises no alert": func(s *tasktest.Sim) {
			ops := s.RouteAll()
			threeNodes(s, "nodes: any", "n1", "n2")
			id := startSession(s, "u")
			wantTurnOf(s, id, 25*time.Second, "n1") // it may be restarting
			r := wantTurnOf(s, id, 17*time.Second, "n3")
			beginRun(s, r)
			exit(s, r, 0, "")
			time.Sleep(time.Minute)
			wantNotices(s, ops, "job-failed", "")
			if runs := runningIn(s, id); len(runs) > 0 {
				s.Errorf("got %+v", runs)
			}
		},
		"no other is connected": func(s *tasktest.Sim) {
			threeNodes(s, "nodes: failover", "n1", "n2", "n3")
			wantTurnOf(s, startSession(s, "u"), 9*time.Minute, "n1")
		},
		"the job states its wait": func(s *tasktest.Sim) {
			threeNodes(s, "nodes: failover, start_within: 5m", "n1")
			id := startSession(s, "u")
			wantTurnOf(s, id, 290*time.Second, "n1")
			wantTurnOf(s, id, 80*time.Second, "n2")
		},
		"the run has begun meanwhile": func(s *tasktest.Sim) {
			threeNodes(s, "nodes: failover", "n1")
			id := startSession(s, "u")
			r := wantTurnOf(s, id, time.Second, "n1")
			beginRun(s, r)
			s.Must(s.Propose(&command.EndRun{Result: futago.RunResult{Run: r.Run, Facility: r.Node, Request: work.PassOver, End: futago.RunNotStarted}}))
			wantTurnOf(s, id, 5*time.Minute, "n1")
		},
	} {
		t.Run(name, func(t *testing.T) { tasktest.Run(t, story) })
	}
}

// Agents leave and return, and ask for every order that they have seen, also after its node was passed over.
// Leaders change. A job starts on one node at a time, on none twice, and soon while any agent is there.
func TestSimFailoverJobWithRoamingAgents(t *testing.T) {
	tasktest.Seeds(t, 5, func(s *tasktest.Sim) {
		nodes := []futago.FacilityID{"n1", "n2", "n3"}
		good := nodes[s.Rand.IntN(len(nodes))]
		agents := threeNodes(s, "nodes: failover", "n1", nodes[s.Rand.IntN(len(nodes))])
		isHere := func(node futago.FacilityID) bool { return agents.Presence(node).Connected }
		id := startSession(s, "u")
		var seen []futago.SessionRun
		var started []futago.FacilityID
		for step := 0; !slices.Contains(started, good); step++ {
			if step == 40 {
				s.Fatalf("only %v have started, and not %s", started, good)
			}
			if s.Rand.IntN(8) == 0 {
				s.Disturb()
				s.Heal()
			}
			time.Sleep(45 * time.Second)
			runs := runningIn(s, id)
			couldRun := func(n futago.FacilityID) bool { return isHere(n) && !slices.Contains(started, n) }
			if len(runs) != 1 || step == 0 && !isHere(runs[0].Node) && slices.ContainsFunc(nodes, couldRun) {
				s.Fatalf("got %+v after %v", runs, started)
			}
			seen = append(seen, runs[0])
			if step%3 == 2 {
				agents.left.Delete(nodes[step/3%len(nodes)])
			}
			for _, r := range seen {
				stored, err := s.Replica().Store.Run(s.Context(), r.Run)
				s.Must(err)
				start := futago.RunStart{Run: r.Run, Facility: r.Node, Request: "r"}
				if !isHere(r.Node) || stored.Request != "" || s.Propose(&command.StartRun{Start: start}) != nil {
					continue
				}
				if r.Run != runs[0].Run || slices.Contains(started, r.Node) {
					s.Fatalf("%s starts after %v, at the turn of %s", r.Run, started, runs[0].Run)
				}
				started = append(started, r.Node)
				exit(s, r, map[bool]int{false: 1}[r.Node == good], "")
			}
		}
		time.Sleep(time.Minute)
		if len(runningIn(s, id))+len(unfinished(s, "u")) > 0 {
			s.Errorf("the work is not done after %v", started)
		}
	})
}
