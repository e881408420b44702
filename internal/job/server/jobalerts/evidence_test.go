package jobalerts_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

func TestSimBusyUnitDidNotRun(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		setUnit(s, "{id: repair, alone: true, jobs: [{id: ask, approval: {question: 'Repair?'}}]}")
		s.Set(notify.Channels, `{"name":"repair","job":{"unit":"repair"}}`)
		s.Set(alert.Routes, `{"name":"r","alerts":["port"],"channels":["repair"],"group_wait":"0s"}`)
		for _, key := range []string{"first", "second"} {
			raise(s, problem(key, alert.Critical))
			time.Sleep(90 * time.Second)
		}
		raise(s, problem("second", alert.OK))
		time.Sleep(90 * time.Second)
		raise(s, problem("first", alert.OK))
		time.Sleep(5 * time.Second)
		got := map[string]string{}
		for _, a := range s.Alerts(alert.Query{Name: "port", Resolved: true}) {
			a, err := alert.Explain(s.Context(), s.Replica().Records(), a.ID)
			s.Must(err)
			got[a.Key] = a.Outcomes[0].State
			if !strings.HasSuffix(a.History[len(a.History)-1].Text, "started no job") {
				s.Errorf("got %+v", a.History)
			}
		}
		if failing := s.Alerts(alert.Query{Name: "channel-failing"}); got["first"] != alert.StateNotified || got["second"] != alert.StateSkipped || len(failing) != 1 {
			s.Errorf("got %v and %+v", got, failing)
		}
	})
}

func TestSimStoppedJobHasNodeAndOutput(t *testing.T) {
	const deadline = "deadlines: [{must: end, running: 3s, else: stop}]"
	for _, unit := range []string{"{id: u, jobs: [{id: a, on: n1, run: {command: x}, " + deadline + "}]}", "{id: u, " + deadline + ", jobs: [{id: a, on: n1, run: {command: x}}]}"} {
		t.Run(unit, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops := s.RouteAll()
				s.AddNodes("n1")
				setUnit(s, unit)
				time.Sleep(time.Second)
				r := sessionRuns(s, startSession(s, "u"))[0]
				beginRun(s, r)
				time.Sleep(5 * time.Second)
				s.Must(s.Propose(&command.EndRun{Result: futago.RunResult{
					Run: r.Run, Facility: r.Node, Request: "r", End: futago.RunExited, Stdout: futago.Output{Size: 8, Tail: []byte("working\n")},
				}}))
				if n := ops.Await("job-failed", alert.Critical); !strings.Contains(n.Message, "ran on n1") || n.Detail != "a (n1), stdout:\nworking" {
					s.Errorf("got %+v", n)
				}
			})
		})
	}
}

func TestSimRepairedJobIsNotNamed(t *testing.T) {
	for _, order := range [][]futago.JobID{{"a", "b"}, {"b", "a"}} {
		t.Run(fmt.Sprint(order), func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				setUnit(s, "{id: u, jobs: [{id: a, approval: {question: 'A?'}}, {id: b, approval: {question: 'B?'}}]}")
				time.Sleep(time.Second)
				for _, verbs := range []map[futago.JobID]futago.JobVerb{{"a": "deny", "b": "approve"}, {"a": "approve", "b": "deny"}} {
					id := startSession(s, "u")
					for _, job := range order {
						operate(s, id, job, verbs[job])
						time.Sleep(3 * time.Second)
					}
				}
				if list := s.Alerts(alert.Query{Name: "job-failed"}); len(list) != 1 || !strings.HasPrefix(list[0].Message, "job b") || strings.Contains(list[0].Message, "earlier") {
					s.Errorf("%v: got %+v", order, list)
				}
			})
		})
	}
}
