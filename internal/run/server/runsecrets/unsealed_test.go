package runsecrets_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/run/server/runsecrets"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
)

func setUnit(s *tasktest.Sim, text string) {
	u, err := yamljson.ReadOne[futago.JobUnit]([]byte(text))
	s.Must(err)
	s.Must(s.Propose(&command.PutJobUnit{Unit: u}))
}

func prepare(s *tasktest.Sim, start futago.JobStart) futago.JobSession {
	l := s.Leader()
	js, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), start, futago.JobTrigger{Kind: "manual", By: "test"})
	s.Must(err)
	return js
}

func TestSimUnsealedCoversDefaultsAnswersFindingsAndChildren(t *testing.T) {
	tasktest.RunStoredFrom(t, replicatest.StoredV8, func(s *tasktest.Sim) {
		s.Channel("ops")
		s.AddNodes("n1")
		setUnit(s, `{id: inner, variables: [{name: WORD, ask: "?"}], jobs: [{id: a, on: n1, run: {command: "echo {{WORD}}"}}]}`)
		setUnit(s, `{id: outer, variables: [
			{name: DB_PASSWORD, value: by-default}, {name: API_TOKEN, ask: "?"}, {name: DB, value: shop},
			{name: LOGIN_TOKEN, job: login, pattern: '(.+)'}
		], jobs: [
			{id: login, on: n1, run: {command: login}},
			{id: nest, start: {unit: inner, variables: {WORD: "{{DB_PASSWORD}}"}}}
		]}`)
		js := prepare(s, futago.JobStart{Unit: "outer", Variables: map[string]string{"API_TOKEN": "answered"}})
		s.Must(s.Propose(&command.StartSession{Session: js}))
		var login, nest futago.SessionRun
		s.Await("the inner session", func() error {
			stored, err := s.Replica().Store.Session(s.Context(), js.ID)
			s.Must(err)
			login, nest = stored.Runs[0], stored.Runs[1]
			if nest.Child == "" {
				return errors.New("it has not started")
			}
			return nil
		})
		s.Must(s.Propose(&command.StartRun{Start: futago.RunStart{Run: login.Run, Facility: "n1", Request: "r"}}))
		result := futago.RunResult{Run: login.Run, Facility: "n1", Request: "r", End: futago.RunExited}
		result.Captured = map[string]string{"LOGIN_TOKEN": "printed"}
		s.Must(s.Propose(&command.EndRun{Result: result}))
		s.RaiseVersion()

		for _, session := range []string{js.ID, nest.Child} {
			unsealed, err := runsecrets.Finder{Replica: s.Replica()}.Unsealed(s.Context(), session)
			s.Must(err)
			if got := unsealed.Text(session, "by-default answered printed shop"); got != "******** ******** ******** shop" {
				s.Errorf("session %q shows %s", session, got)
			}
		}
		for node, want := range map[futago.FacilityID]int{"": 1, "n1": 1, "n2": 0} {
			outputs, err := s.Replica().Store.JobOutputs(s.Context(), js.ID, "login", node)
			if err != nil || len(outputs) != want {
				s.Errorf("for node %q, the outputs are %v, %v", node, outputs, err)
			}
		}
	})
}

func TestSimShortSecretsOfUnitAreLeftOut(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		var u futago.JobUnit
		for _, plain := range []string{"1", "hunter22"} {
			sealed, err := s.Replica().Keys.Seal(kinds.JobSecretPrefix + plain)
			s.Must(err)
			u.Variables = append(u.Variables, futago.JobVariable{Name: "V" + plain, Type: futago.JobTypeSecret, Value: new(sealed.Reveal())})
		}
		got := slices.Compact(runsecrets.Finder{Replica: s.Replica()}.OfUnit(&u))
		if !slices.Equal(got, []string{"hunter22"}) {
			s.Errorf("the secrets are %q", got)
		}
	})
}

func TestSimStoreSelectsSessionsWithEarlierValues(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		setUnit(s, "{id: u, parallel: true, jobs: [{id: a, approval: {question: 'Run?'}}]}")
		for name, c := range map[string]struct {
			change func(*futago.JobSession)
			want   bool
		}{
			"new":     {func(*futago.JobSession) {}, false},
			"earlier": {func(js *futago.JobSession) { js.SafeDefaults = false }, true},
			"part":    {func(js *futago.JobSession) { js.Job = "a" }, true},
			"repair":  {func(js *futago.JobSession) { js.Work.Continues = true }, true},
		} {
			js := prepare(s, futago.JobStart{Unit: "u"})
			c.change(&js)
			s.Must(s.Propose(&command.StartSession{Session: js}))
			selected, err := s.Replica().Store.SessionsWithEarlierValues(s.Context(), []string{js.ID})
			s.Must(err)
			if (len(selected) == 1) != c.want || js.HasEarlierValues() != c.want {
				s.Errorf("%s: the store selects %q, and the session says %t", name, selected, js.HasEarlierValues())
			}
		}
	})
}
