package alerting

import (
	"context"
	"maps"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/signin"
)

const credentialsRejected = "credentials-rejected"

// rejectedAccounts keeps one alert for each account whose password a host rejects.
func (w *watch) rejectedAccounts(gate *signin.Gate, watched time.Duration) {
	if gate == nil {
		return
	}
	unused := maps.Clone(w.open)
	for account, problem := range gate.Accounts() {
		s := system(credentialsRejected, account, alert.Critical, problem+"; checks and jobs that need this password are suspended until it is changed or accepted")
		s.Subject = s.Clipped()
		if problem == "" {
			s.Priority, s.Message = alert.OK, "the account signs in again"
		}
		delete(unused, s.Subject)
		w.report(s)
	}
	for s := range unused {
		if s.Name == credentialsRejected && watched > signin.Memory { // earlier, it may be the previous leader's
			delete(w.open, s)
			w.signals = append(w.signals, alert.Signal{Subject: s, Priority: alert.Removed, Message: "nothing has used the account for two hours"})
		}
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
	if gate == nil || w.replica.Machine.Version(private.Key{}) < clusterversion.V3 {
		return nil
	}
	rounds := gate.Rounds()
	maps.DeleteFunc(rounds, func(account string, _ int) bool {
		return w.open[system(credentialsRejected, account, "", "").Clipped()] == ""
	})
	if maps.Equal(rounds, w.rounds) {
		return nil
	}
	var b record.Batch
	if err := classRounds.Put(&b, cursorName, rounds); err != nil {
		return err
	}
	w.rounds = rounds
	return w.submit(ctx, b.Writes...)
}
