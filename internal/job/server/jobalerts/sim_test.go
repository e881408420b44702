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
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

func setUnit(s *tasktest.Sim, text string) {
	u, err := yamljson.ReadOne[futago.JobUnit]([]byte(text))
	s.Must(err)
	s.Must(u.Validate())
	s.Must(s.Propose(&command.PutJobUnit{Unit: u}))
}

func startSession(s *tasktest.Sim, unit futago.JobID) (id string) {
	l := s.Leader()
	js, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), futago.JobStart{Unit: unit}, futago.JobTrigger{Kind: "manual", By: "test"})
	s.Must(err)
	s.Must(s.Propose(&command.StartSession{Session: js}))
	return js.ID
}

func TestSimJobs(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		setUnit(s, "{id: nightly, jobs: [{id: ask, approval: {question: 'Run?'}, deadlines: [{must: end, running: 20s}]}]}")
		setUnit(s, "{id: repair, jobs: [{id: ask, approval: {question: 'Repair?'}}]}")
		s.Set(notify.Channels, `{"name":"repair","job":{"unit":"repair"}}`)
		s.Set(alert.Routes, `{"name":"repair","alerts":["job-failed"],"channels":["repair"],"group_wait":"0s"}`)
		session := startSession(s, "nightly")
		ops.Await("job-waiting", alert.Warning)
		s.Kill(tasktest.A)
		if late := ops.Await("job-late", alert.Critical); late.Since.Sub(tasktest.Epoch) < 20*time.Second {
			s.Errorf("the job is late before its deadline: %+v", late)
		}
		s.Must(s.Propose(&command.OperateSession{Operation: futago.JobOperation{Session: session, Job: "ask", Verb: "end", Value: new(9), By: "test"}}))
		ops.Await("job-waiting", alert.OK)
		if n := ops.Await("job-failed", alert.Critical); n.Key != "nightly" {
			s.Errorf("got %+v", n)
		}
		s.Must(s.Propose(&command.OperateSession{Operation: futago.JobOperation{Session: startSession(s, "nightly"), Job: "ask", Verb: "approve", By: "test"}}))
		ops.Await("job-failed", alert.OK)
		time.Sleep(5 * time.Second)

		page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{Limit: futago.MaxPage})
		var keys []string
		for _, x := range page.Sessions {
			if x.Trigger.By == "channel repair" {
				keys = append(keys, x.Trigger.Values["key"])
			}
		}
		if err != nil || !slices.Equal(keys, []string{"nightly"}) {
			s.Errorf("the job channel started sessions for %q, %v", keys, err)
		}
	})
}

func raise(s *tasktest.Sim, signals ...alert.Signal) {
	for chunk := range slices.Chunk(signals, alert.MaxSignals) {
		s.Must(s.Leader().Alerts.Submit(s.Context(), alert.Input{Signals: chunk}))
	}
}

func problem(key string, p alert.Priority) alert.Signal {
	return alert.Signal{Source: alert.FromSystem, Name: "port", Key: key, Priority: p}
}

func TestSimLongMessageKeepsItsSession(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		var jobs []string
		detail := strings.Repeat("connection refused ", 25)
		for _, name := range []string{"orders", "stock", "invoices"} {
			jobs = append(jobs, fmt.Sprintf("{id: export-daily-%s, approval: {question: 'Run?'}}", name))
		}
		setUnit(s, "{id: long, jobs: ["+strings.Join(jobs, ", ")+"]}")
		setUnit(s, "{id: note, jobs: [{id: ask, approval: {question: 'Repair?'}}]}")
		s.Set(notify.Channels, `{"name":"note","job":{"unit":"note","trigger_values":{"session":"{{.Alert.Session}}"}}}`)
		s.Set(alert.Routes, `{"name":"note","alerts":["job-failed"],"channels":["note"],"group_wait":"0s"}`)
		time.Sleep(time.Second)
		session := startSession(s, "long")
		for _, job := range []futago.JobID{"export-daily-orders", "export-daily-stock", "export-daily-invoices"} {
			s.Must(s.Propose(&command.OperateSession{Operation: futago.JobOperation{Session: session, Job: job, Verb: "deny", By: "test", Comment: detail}}))
		}
		time.Sleep(10 * time.Second)
		open, err := alert.Live.Scan(s.Context(), s.Leader().Replica.Records(), record.Range{})
		s.Must(err)
		cut := func(a alert.Alert) bool {
			return a.Session == session && strings.Count(a.Message, "…") == len(jobs) && strings.HasSuffix(a.Message, alert.SessionPointer+session)
		}
		if !slices.ContainsFunc(open, cut) {
			s.Errorf("got %+v, want an alert of session %s whose message was cut", open, session)
		}
		page, err := s.Leader().Replica.Store.Sessions(s.Context(), futago.SessionQuery{Unit: "note", Limit: 10})
		s.Must(err)
		if len(page.Sessions) == 0 || page.Sessions[len(page.Sessions)-1].Trigger.Values["session"] != session {
			s.Errorf("got the repairs %+v, want the first with session %s", page.Sessions, session)
		}
	})
}
