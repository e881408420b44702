package jobalerts_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

const patchUnit = `{id: patch, jobs: [
  {id: web, on: WEB, run: {command: upgrade}}, {id: db, on: DB, run: {command: upgrade}}, {id: note, on: db1, run: {command: note}}]}`

func setUpScopes(s *tasktest.Sim) {
	var change futago.RepositoryChange
	for _, id := range []futago.FacilityID{"web1", "web2", "web3", "db1", "other"} {
		change.Nodes = append(change.Nodes, futago.Node{ID: id, Platform: futago.PlatformLinux})
	}
	change.Scopes = []futago.Scope{{ID: "WEB", Nodes: []futago.FacilityID{"web1", "web2", "web3"}}, {ID: "DB", Nodes: []futago.FacilityID{"db1"}}}
	s.Must(s.Propose(&command.ChangeRepository{Revision: s.Replica().Machine.Index().Revision(), Change: change}))
	setUnit(s, patchUnit)
}

func sessionsOfUnit(s *tasktest.Sim, unit futago.JobID) []futago.SessionHead {
	page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{Unit: unit, Limit: futago.MaxPage})
	s.Must(err)
	return page.Sessions
}

func wantRan(s *tasktest.Sim, ran []string, want string) {
	slices.Sort(ran)
	if got := fmt.Sprint(ran); got != want {
		s.Errorf("ran %s, want %s", got, want)
	}
}

func TestSimNarrowedStart(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		setUpScopes(s)
		setUnit(s, "{id: report, jobs: [{id: send, on: db1, when: {unit: patch, within: 1h}, run: {command: send}}]}")
		start := func(day string, on ...futago.FacilityID) string {
			id, err := byHand(s, batch.BusinessDays{Unit: "patch", Day: day, On: on})
			s.Must(err)
			return id
		}
		if _, err := byHand(s, batch.BusinessDays{Unit: "patch", On: []futago.FacilityID{"other"}}); futago.CodeOf(err) != futago.CodeInvalid {
			s.Errorf("a node outside the unit's scopes: %v", err)
		}
		waiting := startSession(s, "report")
		wantRan(s, play(s, start("", "web1", "web3")), "[note db1 web web1 web web3]")
		wantRan(s, play(s, waiting), "[]")

		failed := start("", "web1", "web2")
		play(s, failed, "web web2")
		retried, err := tryContinue(s, failed, work.WorkOperation{Verb: work.VerbRetry})
		s.Must(err)
		wantRan(s, play(s, retried), "[web web2]")

		yesterday := time.Now().UTC().AddDate(0, 0, -1).Format(time.DateOnly)
		play(s, start(yesterday, "web1"))
		wantRan(s, play(s, start(yesterday), "web web2"), "[db db1 note db1 web web1 web web2 web web3]")
		play(s, start("", "web1"))
		time.Sleep(2 * time.Second)
		if left := unfinished(s, "patch"); len(left) != 1 {
			s.Errorf("%d pieces of work are unfinished, want that of web2", len(left))
		}
	})
}

func TestSimStartLater(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		setUpScopes(s)
		jobs, at := s.Services().Jobs, time.Now().Add(10*time.Minute).Truncate(time.Second)
		var triggers []string
		for range 2 {
			out, err := jobs.StartDays(s.Context(), tasktest.Actor(), batch.BusinessDays{Unit: "patch", At: at, On: []futago.FacilityID{"web2"}})
			s.Must(err)
			triggers = append(triggers, out.Trigger)
		}
		_, err := jobs.ChangePlannedRun(s.Context(), tasktest.Actor(), triggers[1], batch.PlanOperation{Verb: "cancel"})
		s.Must(err)
		plan, err := jobs.PlanTriggers(s.Context(), time.Now(), at.AddDate(2, 0, 0), batch.PlanLimit{})
		if err != nil || len(plan.Starts) != 2 || !plan.Starts[0].At.Equal(at) || len(sessionsOfUnit(s, "patch")) > 0 {
			s.Errorf("the plan is %+v, %v", plan, err)
		}
		s.Kill(tasktest.A)
		time.Sleep(time.Until(at) + time.Second)
		started := sessionsOfUnit(s, "patch")
		if len(started) != 1 || started[0].Trigger.By != triggers[0] {
			s.Fatalf("got the sessions %+v", started)
		}
		wantRan(s, play(s, started[0].ID), "[note db1 web web2]")
		time.Sleep(62 * time.Minute)
		left, err := s.Replica().Store.Triggers(s.Context())
		if err != nil || len(left) > 0 || len(sessionsOfUnit(s, "patch")) != 1 {
			s.Errorf("an hour later: %+v, %v", left, err)
		}
	})
}

func TestSimStartLaterIsNeverDropped(t *testing.T) {
	later := func(s *tasktest.Sim, after time.Duration, on futago.FacilityID) {
		req := batch.BusinessDays{Unit: "patch", At: time.Now().Add(after), On: []futago.FacilityID{on}}
		_, err := s.Services().Jobs.StartDays(s.Context(), tasktest.Actor(), req)
		s.Must(err)
	}
	for name, c := range map[string]struct {
		then             func(*tasktest.Sim)
		sessions, alerts int
	}{
		"beside another later start": {func(s *tasktest.Sim) { later(s, time.Minute, "web1") }, 2, 0},
		"before the unit's schedule": {func(s *tasktest.Sim) {
			schedule := &futago.Schedule{At: time.Now().Add(3 * time.Minute).Truncate(time.Second)}
			s.Must(s.Propose(&command.PutTrigger{Trigger: futago.Trigger{Name: "all", Start: futago.JobStart{Unit: "patch"}, Schedule: schedule}}))
		}, 2, 0},
		"in a pause": {func(s *tasktest.Sim) {
			s.Must(s.Services().Jobs.PauseTriggers(s.Context(), tasktest.Actor(), batch.PauseRequest{Until: time.Now().Add(time.Hour)}))
		}, 1, 0},
		"after its node has left the scopes": {func(s *tasktest.Sim) { setUnit(s, "{id: patch, jobs: [{id: note, on: db1, run: {command: 'true'}}]}") }, 0, 1},
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				setUpScopes(s)
				later(s, 2*time.Minute, "web2")
				c.then(s)
				time.Sleep(4 * time.Minute)
				sessions, alerts := sessionsOfUnit(s, "patch"), openAlerts(s, "job-not-started")
				if len(sessions) != c.sessions || len(alerts) != c.alerts {
					s.Errorf("got the sessions %+v and the alerts %+v", sessions, alerts)
				}
			})
		})
	}
}

func TestSimPausedTriggers(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		for _, unit := range []futago.JobID{"paused", "free"} {
			setUnit(s, fmt.Sprintf("{id: %s, every_run: true, parallel: true, jobs: [{id: ask, approval: {question: 'Run?'}}]}", unit))
			schedule := &futago.Schedule{Cron: "*/10 * * * *"}
			s.Must(s.Propose(&command.PutTrigger{Trigger: futago.Trigger{Name: string(unit), Start: futago.JobStart{Unit: unit}, Schedule: schedule}}))
		}
		units := []futago.JobID{"paused"}
		s.Must(s.Services().Jobs.PauseTriggers(s.Context(), tasktest.Actor(), batch.PauseRequest{Units: units, Until: time.Now().Add(24 * time.Hour)}))
		s.Kill(tasktest.A)
		time.Sleep(31 * time.Minute)
		missed, err := s.Services().Jobs.ResumeTriggers(s.Context(), tasktest.Actor(), batch.ResumeRequest{Units: units})
		s.Must(err)
		time.Sleep(5 * time.Second)
		due := len(sessionsOfUnit(s, "free"))
		if due < 3 || len(missed) != due || len(sessionsOfUnit(s, "paused")) > 0 || len(openAlerts(s, "job-not-started")) > 0 {
			s.Fatalf("%d were due; missed %+v; started %+v", due, missed, sessionsOfUnit(s, "paused"))
		}
		_, err = tryContinue(s, missed[0].ID, work.WorkOperation{Verb: work.VerbRetry})
		s.Must(err)
		time.Sleep(10 * time.Minute)
		if got := sessionsOfUnit(s, "paused"); len(got) != 2 {
			s.Errorf("want the retry and the next run, got %+v", got)
		}
	})
}
