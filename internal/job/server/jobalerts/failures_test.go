package jobalerts_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/jobalerts"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

func sessionRuns(s *tasktest.Sim, id string) []futago.SessionRun {
	stored, err := s.Replica().Store.Session(s.Context(), id)
	s.Must(err)
	return stored.Runs
}

func beginRun(s *tasktest.Sim, r futago.SessionRun) {
	s.Must(s.Propose(&command.StartRun{Start: futago.RunStart{Run: r.Run, Facility: r.Node, Request: "r"}}))
}

// runUnit plays the agents of a session. The commands named "job node" fail.
func runUnit(s *tasktest.Sim, unit futago.JobID, failing ...string) string {
	return playSession(s, startSession(s, unit), failing...)
}

func playSession(s *tasktest.Sim, id string, failing ...string) string {
	var play func(id string)
	play = func(id string) {
		for busy := true; busy; {
			busy = false
			time.Sleep(200 * time.Millisecond)
			for _, r := range sessionRuns(s, id) {
				if r.State != futago.JobRunning {
					continue
				}
				busy = true
				if r.Child != "" {
					play(r.Child)
				} else if r.Node != "" {
					result := futago.RunResult{Run: r.Run, Facility: r.Node, Request: "r", End: futago.RunExited}
					if slices.Contains(failing, fmt.Sprint(r.Job, " ", r.Node)) {
						result.ExitCode = 3
					}
					beginRun(s, r)
					s.Must(s.Propose(&command.EndRun{Result: result}))
				}
			}
		}
	}
	play(id)
	time.Sleep(2 * time.Second)
	return id
}

func TestSimOnlyASuccessIsARecovery(t *testing.T) {
	const unit = "{id: u, jobs: [{id: a, on: linux, run: {command: x}}, {id: b, on: n00, when: {job: a, ended: any}, run: {command: x}}]}"
	var all []futago.FacilityID
	var everywhere []string
	for i := range 12 {
		all, everywhere = append(all, futago.FacilityID(fmt.Sprintf("n%02d", i))), append(everywhere, fmt.Sprintf("a n%02d", i))
	}
	for name, c := range map[string]struct {
		steps      func(*tasktest.Sim)
		want, last string
	}{
		"the net ends normally": {func(s *tasktest.Sim) { runUnit(s, "u", "a n01") }, "critical", "job a of u failed on n01 with exit code 3"},
		"it succeeds later":     {func(s *tasktest.Sim) { runUnit(s, "u", everywhere...); runUnit(s, "u") }, "critical ok", "every job of u has succeeded"},
		"the jobs succeed one by one": {func(s *tasktest.Sim) {
			runUnit(s, "u", "a n01")
			runUnit(s, "u", "b n00")
			runUnit(s, "u")
		}, "critical critical ok ok", "every job of u has succeeded"},
		"the twelfth node leaves": {func(s *tasktest.Sim) {
			runUnit(s, "u", everywhere...)
			s.RemoveNode("n11")
			runUnit(s, "u")
		}, "critical removed", "no longer runs a on n11"},
		"another node fails in between": {func(s *tasktest.Sim) {
			runUnit(s, "u", "a n01")
			s.RemoveNode("n01")
			runUnit(s, "u", "a n02")
			s.Transfer()
			runUnit(s, "u")
		}, "critical removed", "not all the failed work of u has succeeded"},
		"another job fails in between": {func(s *tasktest.Sim) {
			runUnit(s, "u", "a n01")
			s.RemoveNode("n01")
			runUnit(s, "u", "b n00")
			runUnit(s, "u")
		}, "critical critical removed ok", "every job of u has succeeded"},
		"a variable selects no node": {func(s *tasktest.Sim) {
			for _, node := range []string{"absent", "n00"} {
				setUnit(s, "{id: u, variables: [{name: H, value: "+node+"}], jobs: [{id: a, on: '{{H}}', run: {command: x}}]}")
				runUnit(s, "u")
			}
		}, "critical ok", "every job of u has succeeded"},
		"its outcome is unknown": {func(s *tasktest.Sim) {
			runUnit(s, "u", "b n00")
			setUnit(s, "{id: u, jobs: [{id: b, on: n00, if_unknown: 0, run: {command: x}}]}")
			r := sessionRuns(s, startSession(s, "u"))[0]
			beginRun(s, r)
			s.Must(s.Propose(&command.EndRun{Result: futago.RunResult{Run: r.Run, Facility: r.Node, Request: "r", End: futago.RunIndeterminate}}))
		}, "critical", "job b of u failed"},
		"its exit code has a cause": {func(s *tasktest.Sim) {
			setUnit(s, "{id: u, jobs: [{id: b, on: n00, run: {command: x}}]}")
			r := sessionRuns(s, startSession(s, "u"))[0]
			beginRun(s, r)
			result := futago.RunResult{Run: r.Run, Facility: r.Node, Request: "r", End: futago.RunExited, ExitCode: 141, Detail: "a broken pipe"}
			s.Must(s.Propose(&command.EndRun{Result: result}))
			time.Sleep(2 * time.Second)
		}, "critical", "job b of u failed on n00 with exit code 141 (a broken pipe)"},
		"an operator ends it": {func(s *tasktest.Sim) {
			id := runUnit(s, "u", "b n00")
			s.Must(s.Propose(&command.OperateSession{Operation: futago.JobOperation{Session: id, Job: "u", Verb: "end", Value: new(0), By: "test"}}))
		}, "critical removed", "set to normal by test: b"},
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops := s.RouteAll()
				s.AddNodes(all...)
				setUnit(s, unit)
				time.Sleep(time.Second)
				c.steps(s)
				wantNotices(s, ops, "job-failed", c.want)
				if list := ops.Notices("job-failed"); !strings.Contains(list[len(list)-1].Message, c.last) {
					s.Errorf("got %+v", list)
				}
			})
		})
	}
}

func TestSimSkippedChildIsNoSuccess(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		const child = "{id: child, jobs: [{id: a, on: n1, skip: %t, run: {command: x}}]}"
		ops := s.Channel("ops")
		s.Set(alert.Routes, `{"name":"r","keys":["parent"],"channels":["ops"],"group_wait":"0s"}`)
		s.AddNodes("n1")
		setUnit(s, fmt.Sprintf(child, false))
		setUnit(s, "{id: parent, jobs: [{id: c, start: {unit: child}}]}")
		time.Sleep(time.Second)
		sessions := map[string]string{"failed": runUnit(s, "parent", "a n1")}
		setUnit(s, fmt.Sprintf(child, true))
		sessions["skipped"] = runUnit(s, "parent")
		wantNotices(s, ops, "job-failed", "critical")
		setUnit(s, fmt.Sprintf(child, false))
		sessions["succeeded"] = runUnit(s, "parent")
		wantNotices(s, ops, "job-failed", "critical ok")
		if n := ops.Notices("job-failed")[0]; !strings.Contains(n.Message, "job a of child failed on n1 with exit code 3") {
			s.Errorf("got %+v", n)
		}
		for result, id := range sessions {
			page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{Unit: "parent", Result: result})
			s.Must(err)
			if len(page.Sessions) != 1 || page.Sessions[0].ID != id {
				s.Errorf("%s: got %+v, want %s", result, page.Sessions, id)
			}
		}
	})
}

// repairSite sends the alerts "port" to a unit. open returns its open sessions by their alerts' keys.
func repairSite(s *tasktest.Sim, unit string) (open func() map[string]string) {
	s.AddNodes("n1")
	s.Must(s.Propose(&command.PutJobQueue{Queue: futago.JobQueue{Name: "two", Places: 2}}))
	setUnit(s, "{id: repair, jobs: [{id: a, on: n1, queue: two, run: {command: x}}]}")
	setUnit(s, "{id: outer, jobs: [{id: a, start: {unit: repair}}]}")
	s.Set(notify.Channels, `{"name":"repair","job":{"unit":%q}}`, unit)
	s.Set(alert.Routes, `{"name":"repair","alerts":["port"],"channels":["repair"],"group_wait":"0s"}`)
	return func() map[string]string {
		time.Sleep(5 * time.Second)
		page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{Open: true, Unit: futago.JobID(unit)})
		s.Must(err)
		ids := map[string]string{}
		for _, h := range page.Sessions {
			ids[h.Trigger.Values["key"]] = h.ID
		}
		return ids
	}
}

func TestSimWaitingRepairIsWithdrawn(t *testing.T) {
	for _, unit := range []string{"repair", "outer"} {
		t.Run(unit, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops, open := s.RouteAll(), repairSite(s, unit)
				for _, key := range []string{"begun", "ordered", "queued", "persists"} {
					raise(s, problem(key, alert.Critical))
					time.Sleep(time.Second)
				}
				r := sessionRuns(s, open()["begun"])[0]
				if r.Child != "" {
					r = sessionRuns(s, r.Child)[0]
				}
				beginRun(s, r)
				s.Transfer()
				raise(s, problem("begun", alert.OK), problem("ordered", alert.OK), problem("queued", alert.OK))
				if left := open(); len(left) != 2 || left["begun"] == "" || left["persists"] == "" {
					s.Errorf("the open repairs are %q", left)
				}
				wantNotices(s, ops, "job-failed", "")
			})
		})
	}
}

// An agent asks for the run before the next check of the waiting sessions.
func TestSimRepairIsNotGrantedAfterTheRecovery(t *testing.T) {
	for _, unit := range []string{"repair", "outer"} {
		t.Run(unit, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops, open, gate := s.RouteAll(), repairSite(s, unit), new(jobalerts.RepairGate)
				raise(s, problem("a", alert.Critical))
				r := sessionRuns(s, open()["a"])[0]
				if r.Child != "" {
					r = sessionRuns(s, r.Child)[0]
				}
				ordered := func() bool {
					s.Must(gate.Check(s.Context(), s.Leader().Env, s.Leader().Replica, r.Run))
					run, err := s.Leader().Replica.Store.Run(s.Context(), r.Run)
					s.Must(err)
					return run.State == futago.RunStateOrdered
				}
				if !ordered() {
					s.Fatal("the repair was stopped while the problem persists")
				}
				raise(s, problem("a", alert.OK))
				if ordered() {
					s.Error("the repair can still begin")
				}
				wantNotices(s, ops, "job-failed", "")
			})
		})
	}
}

func TestSimOperatorCannotWithdraw(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops, open := s.RouteAll(), repairSite(s, "repair")
		raise(s, problem("a", alert.Critical))
		s.Must(s.Propose(&command.OperateSession{Operation: futago.JobOperation{
			Session: open()["a"], Job: "repair", Verb: futago.JobVerbStop, Comment: "the problem ended before the repair began",
		}}))
		wantNotices(s, ops, "job-failed", "critical")
	})
}

func TestSimOlderSessionResolvesNothing(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, "{id: pay, jobs: [{id: a, approval: {question: 'A?'}}]}")
		time.Sleep(time.Second)
		older := startSession(s, "pay")
		operate(s, startSession(s, "pay"), "a", "deny")
		wantNotices(s, ops, "job-failed", "critical")
		operate(s, older, "a", "approve")
		wantNotices(s, ops, "job-failed", "critical")
		operate(s, startSession(s, "pay"), "a", "approve")
		wantNotices(s, ops, "job-failed", "critical ok")
	})
}

func TestSimRepairFollowsEachFlap(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops, open := s.RouteAll(), repairSite(s, "repair")
		for flap := range 8 {
			for want, p := range []alert.Priority{alert.Critical, alert.OK} {
				raise(s, problem("a", p))
				if len(open()) != 1-want {
					s.Fatalf("flap %d, %s: the open repairs are %q", flap, p, open())
				}
			}
		}
		if a := s.Alerts(alert.Query{Name: "port"})[0]; !a.Quiet() || len(ops.Notices("port")) != 11 {
			s.Errorf("%d notices of %+v", len(ops.Notices("port")), a)
		}
	})
}

func TestSimFileTriggerWithoutAgent(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.AddNodes("n1")
		setUnit(s, payUnit)
		setTrigger(s, "{name: in, start: {unit: pay}, file: {on: n1, path: /in/*}}")
		time.Sleep(4 * time.Minute)
		wantNotices(s, ops, "job-not-started", "")
		time.Sleep(time.Minute)
		wantNotices(s, ops, "job-not-started", "critical")
	})
}

func TestSimEventsOfAnOutageAreTold(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.AddNodes("n1")
		s.Set(alert.Dependencies, `{"name":"own","on":["n1"],"parents":["n1"],"alerts":["port"]}`)
		time.Sleep(time.Second)
		down, logged := problem("", alert.Critical), alert.Signal{Source: alert.FromRule, Name: "log", Node: "n1", Priority: alert.Warning}
		down.Node = "n1"
		raise(s, down)
		raise(s, logged)
		wantNotices(s, ops, "log", "")
		down.Priority, logged.Priority = alert.OK, alert.OK
		raise(s, logged)
		wantNotices(s, ops, "log", "")
		raise(s, down)
		wantNotices(s, ops, "log", "warning ok")
	})
}

func TestSimCostlyTriggerIsReportedAndDelaysNoOther(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, payUnit)
		setTrigger(s, `{name: costly, start: {unit: pay}, event: {pattern: '\w{1,1000}\w{1,1000}=1;'}}`)
		setTrigger(s, "{name: plain, start: {unit: pay}, event: {pattern: CANARY}}")
		time.Sleep(2 * time.Second)
		s.Syslog(strings.Repeat("a", 60_000) + "=1; CANARY")
		wantNotices(s, ops, "job-not-started", "critical")
		page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{})
		if n := ops.Notices("job-not-started")[0]; n.Key != "costly" || err != nil || len(page.Sessions) != 1 || page.Sessions[0].Trigger.By != "plain" {
			s.Errorf("got %+v and %+v, %v", n, page, err)
		}
	})
}

func TestSimFailedTransferStaysOpen(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.AddNodes("from", "to")
		setUnit(s, "{id: u, jobs: [{id: cp, on: to, transfer: {from: from, path: /a, directory: /b}}]}")
		runUnit(s, "u", "cp.send from")
		time.Sleep(time.Minute)
		wantNotices(s, ops, "job-failed", "critical")
	})
}

func TestSimRepairLeavesOnlyTheWarning(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, "{id: pay, jobs: [{id: a, approval: {question: 'A?'}}, {id: w, approval: {question: 'W?'}, ends: {normal: '0', warning: '1'}}]}")
		time.Sleep(time.Second)
		id := startSession(s, "pay")
		operate(s, id, "a", "deny")
		operate(s, id, "w", "deny")
		wantNotices(s, ops, "job-failed", "critical")
		operate(s, id, "a", "resume")
		operate(s, id, "a", "approve")
		wantNotices(s, ops, "job-failed", "critical warning")
	})
}
