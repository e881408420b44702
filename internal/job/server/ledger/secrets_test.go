package ledger_test

import (
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

func TestSimHideSecretsFollowsTheUnit(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		u, err := yamljson.ReadOne[futago.JobUnit]([]byte(`{id: load, jobs: [{id: a, approval: {question: "Run?"}}],
			variables: [{name: API_TOKEN, ask: "?"}, {name: DB, ask: "?"}, {name: PAGE_TOKEN, type: text, ask: "?"}]}`))
		s.Must(err)
		s.Must(s.Propose(&command.PutJobUnit{Unit: u}))
		for unit, want := range map[futago.JobID]string{
			"load":    "API_TOKEN=********, DB=shop, PAGE_TOKEN=page2",
			"removed": "API_TOKEN=********, DB=shop, PAGE_TOKEN=********",
		} {
			r := &work.Record{Unit: unit, Inputs: map[string]string{"API_TOKEN": "hunter22", "DB": "shop", "PAGE_TOKEN": "page2"}}
			s.Must(ledger.Ledger{Replica: s.Replica()}.HideSecrets(s.Context(), r))
			if got := r.Listed(false).InputText(); got != want {
				s.Errorf("%s lists %s, want %s", unit, got, want)
			}
		}
	})
}
