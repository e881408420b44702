package jobalerts_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

// storeEarlierAlerts writes alerts as 0.8.0 did, about sessions that have expired. Each secret begins with "hush".
func storeEarlierAlerts(s *tasktest.Sim, class record.Class[alert.Alert], first, count uint64, p alert.Priority) {
	said := workfact.Subject.New("2027-01-08", "DB=shop, DSN=postgres://u:hush-dsn@db/x, FTP_PASSWORD=hush, asked, SHOWN_TOKEN=public")
	log := s.Leader().Env.RecordLog(s.Replica())
	b, err := record.Begin(s.Context(), log, "test")
	s.Must(err)
	for id := first; id < first+count; id++ {
		now := time.Now().UTC()
		s.Must(class.Put(&b, alert.DocName(id), alert.Alert{
			ID: id, Source: alert.FromSystem, Name: "job-ended", Key: "earlier", Unit: "earlier", Session: "gone",
			Priority: p, Since: now, ChangedAt: now, Message: fact.Text(said), Fact: said,
			Detail:  "connect shop with hush-default, hush-literal and hush, asked",
			Problem: &alert.Problem{Priority: alert.Critical, Message: fact.Text(said), Fact: said},
			History: []alert.Entry{{At: now, Text: fact.Text(said), Fact: said}},
		}))
	}
	s.Must(log.Write(s.Context(), b))
}

func awaitMasked(s *tasktest.Sim, id uint64) {
	s.Helper()
	s.Await("a masked alert", func() error {
		a, err := alert.Get(s.Context(), s.Records(), id)
		s.Must(err)
		stored, err := json.Marshal(a)
		s.Must(err)
		const inputs = "DB=shop, DSN=********, FTP_PASSWORD=********, SHOWN_TOKEN=public"
		keepsRest := strings.Contains(string(stored), inputs) && a.Detail == "connect shop with ********, ******** and ********"
		if strings.Contains(string(stored), "hush") || !keepsRest {
			return fmt.Errorf("alert %d is %s", id, stored)
		}
		return nil
	})
}

func TestSimUpgradeMasksSecretsInAlerts(t *testing.T) {
	tasktest.RunStoredFrom(t, replicatest.StoredV8, func(s *tasktest.Sim) {
		const live, resolved, count = 1000, 2000, 150
		s.Channel("ops")
		s.AddNodes("n1")
		setUnit(s, `{id: earlier,
			variables: [{name: DB_PASSWORD, value: hush-default}, {name: SHOWN_TOKEN, type: text, ask: "?"}],
			jobs: [{id: a, on: n1, run: {command: "PGPASSWORD=hush-literal dump"}}]}`)
		storeEarlierAlerts(s, alert.Archive, resolved, count, alert.OK)

		// The step has run in this term, so this is an alert of a manager that was not upgraded and has led since.
		storeEarlierAlerts(s, alert.Live, live, 1, alert.Critical)
		s.Transfer()
		awaitMasked(s, live)

		s.RaiseVersion()
		for _, id := range []uint64{live, resolved, resolved + count - 1} {
			awaitMasked(s, id)
		}
	})
}
