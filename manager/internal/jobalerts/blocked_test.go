package jobalerts_test

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/manager/internal/scheduler"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/manager/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// After a night in which b fails and blocks net n, each step is an attempt, written as the part
// and the jobs to skip, or a resume of the first or last session. With !, b fails again.
func TestSimBlockedJobKeepsTheAlertOpen(t *testing.T) {
	for script, want := range map[string]string{
		"b":                      "",
		"b; n":                   " ok",
		"b; u a b":               " ok",
		"b; u a b c":             "",
		"u a":                    " ok",
		"u a b":                  "",
		"u a n":                  "",
		"u a c":                  "",
		"u a c; c":               " ok",
		"!b; b":                  " critical",
		"!b; last":               " critical",
		"!b; first":              " critical ok",
		"!u a c; last":           " critical",
		"!b; !b; b":              " critical critical",
		"!b; !last; last":        " critical critical",
		"!b; !last; last; u a b": " critical critical ok",
		"b; !b; u a b":           " critical",
	} {
		t.Run(script, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops := s.RouteAll()
				s.AddNodes("n1")
				setUnit(s, "{id: u, jobs: [{id: a"+onN1+", {id: b, when: {job: a}"+onN1+", {id: n, when: {job: b}, jobs: [{id: c"+onN1+", {id: d"+onN1+"]}]}")
				time.Sleep(time.Second)
				due, ids := time.Now(), map[string]string{}
				ids["first"] = playSession(s, startAttempt(s, futago.JobTrigger{Kind: "schedule", Due: due}, "u"), "b n1")
				for step := range strings.SplitSeq(script, "; ") {
					step, fails := strings.CutPrefix(step, "!")
					if id := ids[step]; id != "" {
						ids["last"] = id
						operate(s, id, "b", "resume")
					} else {
						ids["last"] = startAttempt(s, futago.JobTrigger{Kind: "manual", Due: due}, step)
					}
					playSession(s, ids["last"], map[bool]string{true: "b n1"}[fails])
				}
				wantNotices(s, ops, "job-failed", "critical"+want)
				page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{})
				s.Must(err)
				if (page.Sessions[len(page.Sessions)-1].MadeUpBy != "") != (script == "u a") {
					s.Errorf("the history has %+v", page.Sessions[len(page.Sessions)-1])
				}
			})
		})
	}
}

func TestSimDroppedNodeIsNotMadeUp(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("n1", "n2")
		cause := futago.JobTrigger{Kind: "manual", Due: time.Now()}
		for _, node := range []string{"n1", "n2"} {
			setUnit(s, "{id: u, jobs: [{id: a, on: "+node+", run: {command: x}}]}")
			playSession(s, startAttempt(s, cause, "u"), "a n1")
		}
		page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{Result: "failed"})
		s.Must(err)
		if len(page.Sessions) != 1 || page.Sessions[0].MadeUpBy != "" {
			s.Errorf("got %+v", page.Sessions)
		}
	})
}

func TestSimRecoveryNamesTheSessionOfTheFailedJob(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("n1")
		setUnit(s, "{id: u, jobs: [{id: a"+onN1+", {id: b, when: {job: a}"+onN1+"]}")
		time.Sleep(time.Second)
		cause := futago.JobTrigger{Kind: "manual", Due: time.Now()}
		playSession(s, startAttempt(s, cause, "u"), "a n1")
		repair := playSession(s, startAttempt(s, cause, "a"))
		playSession(s, startAttempt(s, cause, "b"))
		if a, err := alert.Get(s.Context(), s.Replica().Records(), 1); err != nil || a.Message != "a succeeded"+alert.SessionPointer+repair {
			s.Errorf("got %+v, %v", a, err)
		}
	})
}

func startAttempt(s *tasktest.Sim, cause futago.JobTrigger, words string) string {
	var ids []futago.JobID
	for word := range strings.FieldsSeq(words) {
		ids = append(ids, futago.JobID(word))
	}
	l := s.Leader()
	js, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), futago.JobStart{Unit: "u", Job: ids[0]}, cause)
	s.Must(err)
	_, err = scheduler.SkipJobs(&js, ids[1:], "test")
	s.Must(err)
	s.Must(s.Propose(&command.StartSession{Session: js}))
	return js.ID
}
