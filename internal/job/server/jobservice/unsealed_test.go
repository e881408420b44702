package jobservice_test

import (
	"maps"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
)

func TestSimSessionsShowNoGivenSecrets(t *testing.T) {
	tasktest.RunStoredFrom(t, replicatest.StoredV8, func(s *tasktest.Sim) {
		s.Channel("ops")
		u, err := yamljson.ReadOne[futago.JobUnit]([]byte(`{id: asked, jobs: [{id: a, approval: {question: "Run?"}}],
			variables: [{name: API_TOKEN, ask: "?"}, {name: LOGIN, ask: "?"}, {name: DB, ask: "?"}]}`))
		s.Must(err)
		s.Must(s.Propose(&command.PutJobUnit{Unit: u}))
		given := map[string]string{"API_TOKEN": "hunter22", "LOGIN": "ann:{{" + futago.SealedPrefix + "AAAA}}", "DB": "shop"}
		l := s.Leader()
		js, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), futago.JobStart{Unit: u.ID, Variables: given}, futago.JobTrigger{Kind: "manual"})
		s.Must(err)
		s.Must(s.Propose(&command.StartSession{Session: js}))

		want := map[string]string{"API_TOKEN": futago.Masked, "LOGIN": futago.Masked, "DB": "shop"}
		detail, err := s.Services().Jobs.Session(s.Context(), js.ID)
		if err != nil || !maps.Equal(detail.Given, want) {
			s.Errorf("the session shows %v, %v", detail.Given, err)
		}
		page, err := s.Services().Jobs.Sessions(s.Context(), futago.SessionQuery{Unit: u.ID, Limit: 1})
		if err != nil || len(page.Sessions) != 1 || !maps.Equal(page.Sessions[0].Given, want) {
			s.Errorf("the list shows %+v, %v", page.Sessions, err)
		}
	})
}
