package monitors

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

func TestSendable_LargeScrapeFails(t *testing.T) {
	r := sendable(monitoring.Selection{}, monitoring.Result{{Samples: &monitoring.Samples{Series: make([]byte, maxReport), Kept: 7}}})
	if s := r[0].Samples; r[0].Outcome != monitoring.Failed || s == nil || len(s.Series) > 0 || s.Kept != 7 {
		t.Errorf("got %s: %s", r[0].Outcome, r[0].Message)
	}
}

func TestLongNamesFitInAReport(t *testing.T) {
	for include, want := range map[monitoring.Pattern]int{"": 2000, "0x$": 200} {
		var r monitoring.Result
		for i := range 2000 {
			r = append(r, monitoring.Item{Key: fmt.Sprintf("%0900dx", i)})
		}
		if got := len(sendable(monitoring.Selection{Include: include}, r.Bounded())); got != want {
			t.Errorf("include %q: got %d items, want %d", include, got, want)
		}
	}
}

type recordingManagers struct{ reports []monitoring.Report }

func (m *recordingManagers) Send(_ context.Context, _ string, in, _ any) error {
	m.reports = append(m.reports, in.(monitoring.Report))
	return nil
}

func TestRequestSharesWhatTheScheduledCheckRemembers(t *testing.T) {
	managers := &recordingManagers{}
	m := New(t.TempDir(), managers, func(what string, err error) { t.Error(what, err) })
	a := &monitoring.Assignment{Timeout: futago.Duration(time.Minute), Request: "r", Check: monitoring.Check{SystemdUnits: &monitoring.NoOptions{}}}
	m.answer(t.Context(), a, &worker{Assignment: a, check: func(context.Context) monitoring.Result { return monitoring.Result{{Key: "remembered"}} }})
	if got := managers.reports[0].Entries[0].Result; len(got) != 1 || got[0].Key != "remembered" {
		t.Errorf("got %+v", got)
	}
}

func TestPlanOfAnOlderAgentIsFetchedAgain(t *testing.T) {
	m := New(t.TempDir(), nil, func(string, error) {})
	stored, _, err := openOutbox(m.path)
	if err != nil {
		t.Fatal(err)
	}
	withoutCheck := monitoring.Assignment{Monitor: "linux-raid", Node: "n1", Every: futago.Duration(time.Hour)}
	if err := errors.Join(stored.savePlan(monitoring.Plan{Revision: "current", Assignments: []monitoring.Assignment{withoutCheck}}), stored.db.Close()); err != nil {
		t.Fatal(err)
	}
	stopped, stop := context.WithCancel(t.Context())
	stop()
	m.Run(stopped)
	if got := m.Revision(); got != "loading" {
		t.Errorf("the agent claims the plan %q, of which it has lost a check", got)
	}
}
