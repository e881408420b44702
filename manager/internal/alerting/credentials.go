package alerting

import (
	"maps"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring/signin"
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
		if s.Subject = s.Clipped(); problem == "" {
			s.Priority, s.Message = alert.OK, "the account signs in again"
		}
		if delete(unused, s.Subject); w.open[s.Subject] != s.Priority {
			w.emit(s)
		}
	}
	for s := range unused {
		if s.Name == credentialsRejected && watched > signin.Memory { // earlier, it may be the previous leader's
			delete(w.open, s)
			w.signals = append(w.signals, alert.Signal{Subject: s, Priority: alert.Removed, Message: "nothing has used the account for two hours"})
		}
	}
}
