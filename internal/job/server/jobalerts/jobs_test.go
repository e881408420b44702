package jobalerts_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

const payUnit = "{id: pay, notify: [start, end], jobs: [{id: transfer, approval: {question: 'Pay?'}}, {id: tidy, notify: [end], approval: {question: 'Tidy?'}}]}"

func operate(s *tasktest.Sim, session string, job futago.JobID, verb futago.JobVerb) {
	s.Must(s.Propose(&command.OperateSession{Operation: futago.JobOperation{Session: session, Job: job, Verb: verb, By: "test"}}))
}

func startJob(s *tasktest.Sim, unit, job futago.JobID) string {
	l := s.Leader()
	js, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), futago.JobStart{Unit: unit, Job: job}, futago.JobTrigger{Kind: "manual", By: "test"})
	s.Must(err)
	s.Must(s.Propose(&command.StartSession{Session: js}))
	return js.ID
}

// wantNotices lets the tasks settle, and compares the priorities that were notified under a name.
func wantNotices(s *tasktest.Sim, ops *tasktest.Receiver, name, want string) {
	s.Helper()
	time.Sleep(8 * time.Second)
	var got []string
	for _, n := range ops.Notices(name) {
		got = append(got, string(n.Priority))
	}
	if strings.Join(got, " ") != want {
		s.Fatalf("%s: got %q, want %q: %+v", name, got, want, ops.Notices(name))
	}
}

func TestSimFailedSessions(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, payUnit)
		time.Sleep(time.Second)
		var last string
		for _, want := range []string{"critical", "critical"} {
			last = startSession(s, "pay")
			operate(s, last, "transfer", "deny")
			wantNotices(s, ops, "job-failed", want)
			operate(s, last, "tidy", "approve")
			wantNotices(s, ops, "job-failed", want)
		}
		if n := openAlerts(s, "job-failed")[0]; n.Unit != "pay" || !strings.Contains(n.Message, "job transfer of pay was denied") || !strings.Contains(n.Message, last) {
			s.Errorf("got %+v", n)
		}
		s.Transfer()
		operate(s, startJob(s, "pay", "tidy"), "tidy", "approve")
		skipped := startSession(s, "pay")
		operate(s, skipped, "tidy", "approve")
		operate(s, skipped, "transfer", "stop")
		wantNotices(s, ops, "job-failed", "critical critical")

		operate(s, last, "transfer", "start")
		operate(s, last, "transfer", "deny")
		wantNotices(s, ops, "job-failed", "critical critical")
		operate(s, last, "transfer", "start")
		operate(s, last, "transfer", "approve")
		wantNotices(s, ops, "job-failed", "critical critical ok") // the third session came after it
	})
}

func TestSimFailureOutlastsSkipsAndEndsWithItsJob(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, "{id: pay, jobs: [{id: a, approval: {question: 'A?'}}]}")
		time.Sleep(time.Second) // what precedes the first start of the alerts raises none
		operate(s, startSession(s, "pay"), "a", "deny")
		setUnit(s, "{id: pay, jobs: [{id: a, skip: true, approval: {question: 'A?'}}]}")
		startSession(s, "pay")
		wantNotices(s, ops, "job-failed", "critical")
		setUnit(s, "{id: pay, jobs: [{id: b, approval: {question: 'B?'}}]}")
		wantNotices(s, ops, "job-failed", "critical removed")

		operate(s, startSession(s, "pay"), "b", "deny")
		wantNotices(s, ops, "job-failed", "critical removed critical")
		s.Must(s.Propose(&command.DeleteJobUnit{Unit: "pay"}))
		wantNotices(s, ops, "job-failed", "critical removed critical removed")
	})
}

// Whatever happens to the managers, each start, normal end and series of failures is notified once.
func TestSimJobNoticesUnderFailover(t *testing.T) {
	tasktest.Seeds(t, 1, func(s *tasktest.Sim) {
		ops := s.Channel("owner")
		s.Set(alert.Routes, `{"name":"owner","units":["pay"],"priorities":["critical","info"],"channels":["owner"],"group_wait":"0s"}`)
		setUnit(s, payUnit)
		time.Sleep(time.Second)
		var want []string
		failing := false
		for range 6 {
			id := startSession(s, "pay")
			operate(s, id, "tidy", "approve")
			want = append(want, "job-started pay "+id, "job-ended pay/tidy "+id)
			time.Sleep(time.Duration(s.Rand.IntN(2000)) * time.Millisecond)
			if s.Rand.IntN(2) == 0 {
				operate(s, id, "transfer", "deny")
				if !failing {
					want = append(want, "job-failed pay "+id)
				}
				failing = true
			} else {
				failing = false
				operate(s, id, "transfer", "approve")
				want = append(want, "job-ended pay "+id)
			}
			time.Sleep(time.Duration(s.Rand.IntN(1500)) * time.Millisecond)
			s.Disturb()
			s.Heal()
		}
		time.Sleep(time.Minute)
		var got []string
		seen := map[string]bool{}
		for _, m := range ops.Accepted() {
			for _, n := range m.Alerts {
				if !seen[m.ID] && (n.Priority == alert.Critical || n.Priority == alert.Info) {
					got = append(got, fmt.Sprint(n.Name, " ", n.Key, " ", cmp.Or(n.Work, n.Session)))
				}
			}
			seen[m.ID] = true
		}
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			s.Errorf("got  %q\nwant %q", got, want)
		}
	})
}

func setTrigger(s *tasktest.Sim, text string) {
	x, err := yamljson.ReadOne[futago.Trigger]([]byte(text))
	s.Must(err)
	s.Must(s.Propose(&command.PutTrigger{Trigger: x}))
}

func TestSimMissedStarts(t *testing.T) {
	const (
		quick = "{id: edit, jobs: [{id: b, skip: true, approval: {question: 'B?'}}]}"
		slow  = "{id: edit, jobs: [{id: b, approval: {question: 'B?'}}]}"
		cron  = "{name: edit, start: {unit: edit, job: b}, schedule: {cron: '* * * * *', time_zone: UTC}"
	)
	for name, c := range map[string]struct{ unit, trigger, cause string }{
		"renamed":    {strings.Replace(quick, "id: b", "id: c", 1), cron + "}", `no job "b"`},
		"variable":   {strings.Replace(slow, "jobs:", "variables: [{name: V, ask: 'V?'}], jobs:", 1), cron + "}", "V"},
		"alone":      {slow, cron + ", alone: true}", "has not ended"},
		"unit alone": {strings.Replace(slow, "jobs:", "alone: true, jobs:", 1), cron + "}", "runs alone"},
		"limit":      {slow, cron + ", limit: {sessions: 1, within: 1h}}", "within 1h"},
		"no node":    {quick, "{name: edit, start: {unit: edit}, file: {on: gone, path: /in/*}}", "gone"},
		"calendar":   {quick, strings.Replace(cron, "UTC", "UTC, calendar: old", 1) + "}", "calendar old has ended"},
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops := s.RouteAll()
				s.Must(s.Propose(&command.PutCalendar{Calendar: futago.Calendar{Name: "old", TimeZone: "UTC", Until: futago.DateOf(tasktest.Epoch.AddDate(0, 0, -2))}}))
				setUnit(s, c.unit)
				setTrigger(s, c.trigger)
				time.Sleep(2*time.Minute + 5*time.Second) // between two due times: a switchover may repeat a message in flight
				s.Transfer()
				time.Sleep(time.Minute)
				blocked := name == "no node" || name == "calendar" // no start is missed
				count := len(unfinished(s, "edit"))
				if blocked != (count == 0) || count == 1 {
					s.Fatalf("%d starts are owed", count)
				}
				raised := "critical"
				wantNotices(s, ops, "job-not-started", raised)
				for _, n := range ops.Notices("job-not-started") {
					if n.Key != "edit" || n.Unit != "edit" || blocked != (n.Work == "") || !strings.Contains(n.Message, c.cause) {
						s.Errorf("got %+v", n)
					}
				}
				setUnit(s, quick)
				setTrigger(s, cron+"}")
				wantNotices(s, ops, "job-not-started", raised) // an edit is not a start
				time.Sleep(time.Minute)
				if blocked {
					wantNotices(s, ops, "job-not-started", "critical ok")
					return
				}
				wantNotices(s, ops, "job-not-started", raised) // nor does a start make up an earlier one
				setUnit(s, strings.Replace(slow, "approval: {question: 'B?'}", "on: n1, run: {command: x}", 1))
				s.AddNodes("n1")
				for _, e := range work.ToRetry(listed(s, "edit")) {
					id, err := tryContinue(s, e.ID, work.WorkOperation{})
					s.Must(err)
					play(s, id)
				}
				wantNotices(s, ops, "job-not-started", "critical ok")
			})
		})
	}
}

func TestSimStartMissedInAnOutage(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, payUnit)
		time.Sleep(time.Second)
		setTrigger(s, "{name: night, start: {unit: pay}, schedule: {cron: '1 * * * *', time_zone: UTC}, late: 10s}")
		s.Kill(tasktest.A)
		s.Kill(tasktest.B)
		time.Sleep(2 * time.Minute)
		s.Heal()
		s.Leader()
		wantNotices(s, ops, "job-not-started", "critical")
		s.Must(s.Propose(&command.DeleteTrigger{Name: "night"}))
		wantNotices(s, ops, "job-not-started", "critical")
		waive(s, unfinished(s, "pay")[0].ID)
		wantNotices(s, ops, "job-not-started", "critical removed")
	})
}

func TestSimFailureRepairedAtOnceIsStillNotified(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, "{id: pay, jobs: [{id: a, approval: {question: 'A?'}}]}")
		time.Sleep(1100 * time.Millisecond)
		id := startSession(s, "pay")
		for _, verb := range []futago.JobVerb{"deny", "start", "approve"} {
			operate(s, id, "a", verb)
		}
		wantNotices(s, ops, "job-failed", "critical ok")
	})
}
