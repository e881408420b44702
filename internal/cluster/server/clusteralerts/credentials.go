package clusteralerts

import (
	"context"
	"maps"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/signin"
)

const credentialsRejected = "credentials-rejected"

// rejectedAccounts keeps one alert for each account whose password a host rejects.
func (w *watch) rejectedAccounts(gate *signin.Gate, watched time.Duration) {
	if gate == nil {
		return
	}
	used := map[string]bool{}
	for account, problem := range gate.Accounts() {
		s := alert.System(credentialsRejected, account, alert.Warning, nil)
		if signin.RunsCommands(account) {
			s.Priority = alert.Critical
		}
		used[s.Clipped().Key] = true
		if problem == "" {
			w.alerts.Recover(s.Subject, alertfact.AccountSignsIn.New())
		} else {
			w.alerts.Set(s.Saying(alertfact.AccountRejected.New(fact.Sentence(problem))))
		}
	}
	if watched > signin.Memory { // earlier, an alert may be the previous leader's
		w.alerts.RetireGone(credentialsRejected, alertfact.AccountUnused.New(), func(account string) bool { return used[account] })
	}
}

// classRounds holds [signin.Gate.Rounds] of the accounts with an open alert, under cursorName.
const classRounds record.Class[map[string]int] = "rejected accounts"

func (w *watch) loadRounds(ctx context.Context) (err error) {
	w.rounds, _, err = classRounds.Get(ctx, w.replica.Records(), cursorName)
	if gate := signin.GateOf(ctx); gate != nil {
		gate.Inherit(w.rounds)
	}
	return err
}

func (w *watch) storeRounds(ctx context.Context) error {
	gate := signin.GateOf(ctx)
	if gate == nil {
		return nil
	}
	rounds := gate.Rounds()
	maps.DeleteFunc(rounds, func(account string, _ int) bool {
		return !w.alerts.IsOpen(alert.System(credentialsRejected, account, "", nil).Subject)
	})
	if maps.Equal(rounds, w.rounds) {
		return nil
	}
	var b record.Batch
	if err := classRounds.Put(&b, cursorName, rounds); err != nil {
		return err
	}
	w.rounds = rounds
	return w.submit(ctx, true, b.Writes...)
}
