package jobalerts_test

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

func TestSimNetNotifiesOnlyItsOwnFailure(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		const other = "{id: other, on: n1, run: {command: x}}"
		ops := s.RouteAll()
		s.AddNodes("n1")
		setUnit(s, "{id: u, jobs: ["+other+", {id: net, notify: [failure], decided_by: [last], jobs: [{id: tolerated, on: n1, run: {command: x}}, "+
			"{id: last, on: n1, when: {job: tolerated, ended: any}, run: {command: x}}]}]}")
		time.Sleep(time.Second)
		runUnit(s, "u", "other n1", "tolerated n1")
		wantNotices(s, ops, "job-result", "")
		id := runUnit(s, "u", "other n1", "last n1")
		s.Transfer()
		wantNotices(s, ops, "job-result", "critical")
		if n := ops.Notices("job-result")[0]; n.Key != "u/net" || n.Session != id || !strings.Contains(n.Message, "job last of u failed") || strings.Contains(n.Message, "other") {
			s.Errorf("got %+v", n)
		}
		runUnit(s, "u", "last n1", "tolerated n1")
		runUnit(s, "u", "other n1", "tolerated n1")
		wantNotices(s, ops, "job-result", "critical critical ok ok")
		if n := ops.Notices("job-result")[3]; !strings.Contains(n.Message, "ended normally, although job tolerated of u failed") {
			s.Errorf("got %q", n.Message)
		}
		runUnit(s, "u", "last n1")
		setUnit(s, "{id: u, jobs: ["+other+"]}")
		wantNotices(s, ops, "job-result", "critical critical ok ok critical removed")
	})
}

func TestSimEarlierDayResolvesNoUnmetJob(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, "{id: u, jobs: [{id: a, approval: {question: A}}, "+
			"{id: b, notify: [failure], when: {job: a}, if_unmet: -1, approval: {question: B}}]}")
		time.Sleep(time.Second)
		run := func(daysAgo int, verb futago.JobVerb, want string) {
			id := startForDay(s, daysAgo)
			operate(s, id, "a", verb)
			if verb == futago.JobVerbApprove {
				operate(s, id, "b", verb)
			}
			wantNotices(s, ops, "job-result", want)
		}
		run(0, futago.JobVerbDeny, "critical")
		s.Transfer()
		run(7, futago.JobVerbApprove, "critical")
		run(6, futago.JobVerbDeny, "critical critical")
		run(6, futago.JobVerbApprove, "critical critical ok")
		run(0, futago.JobVerbApprove, "critical critical ok ok")
		run(5, futago.JobVerbDeny, "critical critical ok ok critical")
		run(5, futago.JobVerbApprove, "critical critical ok ok critical ok")
	})
}

func TestSimEarlierDayLowersNoResult(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, "{id: u, jobs: [{id: a, notify: [failure], hold: true, ends: {normal: '0', warning: '1'}, approval: {question: A}}]}")
		time.Sleep(time.Second)
		end := func(daysAgo, value int, want string) {
			id := startForDay(s, daysAgo)
			s.Must(s.Propose(&command.OperateSession{Operation: futago.JobOperation{Session: id, Job: "a", Verb: "end", Value: &value, By: "test"}}))
			wantNotices(s, ops, "job-result", want)
		}
		end(0, 2, "critical")
		end(3, 1, "critical warning")
		if list := openAlerts(s, "job-result"); len(list) != 2 || list[0].Priority == list[1].Priority {
			s.Errorf("got %+v, want the critical alert beside the warning", list)
		}
		end(0, 1, "critical warning warning")
	})
}

func startForDay(s *tasktest.Sim, daysAgo int) (session string) {
	l, cause := s.Leader(), futago.JobTrigger{Kind: "manual", Due: tasktest.Epoch.AddDate(0, 0, -daysAgo)}
	js, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), futago.JobStart{Unit: "u"}, cause)
	s.Must(err)
	s.Must(s.Propose(&command.StartSession{Session: js}))
	return js.ID
}

func TestSimBypassedFailureIsNoRecovery(t *testing.T) {
	const a, b = "{id: a, on: n1, run: {command: x}}", ", {id: b, on: n1, run: {command: x}}"
	for name, jobs := range map[string]string{"end alone": a, "end": a + b, "skip": "{when: {job: b}, " + a[1:] + b} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				inner, outer := s.Channel("u"), s.Channel("parent")
				for _, unit := range []string{"u", "parent"} {
					s.Set(alert.Routes, `{"name":%q,"keys":[%[1]q],"channels":[%[1]q],"group_wait":"0s"}`, unit)
				}
				s.AddNodes("n1")
				setUnit(s, "{id: u, notify: [failure], jobs: ["+jobs+"]}")
				setUnit(s, "{id: parent, notify: [failure], jobs: [{id: c, start: {unit: u}}]}")
				time.Sleep(time.Second)
				id := sessionRuns(s, runUnit(s, "parent", "a n1"))[0].Child
				want := "critical removed"
				if name == "skip" {
					operate(s, id, "b", "start")
					operate(s, id, "a", "skip")
					playSession(s, id)
				} else {
					s.Must(s.Propose(&command.OperateSession{Operation: futago.JobOperation{Session: id, Job: "a", Verb: "end", Value: new(0), By: "test"}}))
				}
				for _, name := range []string{"job-result", "job-failed"} {
					wantNotices(s, inner, name, want)
					wantNotices(s, outer, name, want)
				}
			})
		})
	}
}

func TestSimResultAfterAnOperation(t *testing.T) {
	const run = ", on: n1, run: {command: x}}"
	for name, c := range map[string]struct {
		when        string
		verb        futago.JobVerb
		job         futago.JobID
		unit, inner string
	}{
		"start the successor":     {"{job: a}", "start", "b", "critical", "critical"},
		"start past a value":      {"{all: [{job: a, values: '0'}]}", "start", "b", "critical", "critical"},
		"end the successor":       {"{job: a}", "end", "b", "critical", "critical"},
		"rerun a handler":         {"{job: a, ended: abnormal}", "start", "b", "critical ok", "critical"},
		"rerun a value's handler": {"{job: a, values: '3'}", "start", "b", "critical ok", "critical"},
		"end the session":         {"{job: a}", "end", "u", "critical removed", "critical removed"},
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				unit, inner := s.Channel("unit"), s.Channel("inner")
				s.Set(alert.Routes, `{"name":"unit","keys":["u"],"channels":["unit"],"group_wait":"0s"}`)
				s.Set(alert.Routes, `{"name":"inner","keys":["u/a"],"channels":["inner"],"group_wait":"0s"}`)
				s.AddNodes("n1")
				setUnit(s, "{id: u, notify: [failure], decided_by: [c], jobs: [{id: a, notify: [failure]"+run+", {id: b, when: "+c.when+run+", {id: c, when: {job: b}"+run+"]}")
				time.Sleep(time.Second)
				id := runUnit(s, "u", "a n1", "b n1")
				s.Must(s.Propose(&command.OperateSession{Operation: futago.JobOperation{Session: id, Job: c.job, Verb: c.verb, Value: new(0), By: "test"}}))
				playSession(s, id)
				wantNotices(s, unit, "job-result", c.unit)
				wantNotices(s, inner, "job-result", c.inner)
				if c.unit == "critical" {
					operate(s, id, "a", "resume")
					playSession(s, id)
					wantNotices(s, unit, "job-result", map[futago.JobVerb]string{"start": "critical ok", "end": "critical removed"}[c.verb])
				}
			})
		})
	}
}

func TestSimStoppedUnitGivesItsReasonOnce(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, "{id: u, notify: [failure], jobs: [{id: a, approval: {question: A}}]}")
		time.Sleep(time.Second)
		operate(s, startSession(s, "u"), "u", "stop")
		wantNotices(s, ops, "job-result", "critical")
		if text := ops.Notices("job-result")[0].Message; strings.Count(text, ": by ") != 1 || !strings.Contains(text, "job a of u was stopped") {
			s.Errorf("got %q", text)
		}
	})
}
