package alert

import (
	"fmt"
	"time"

	"github.com/futago/futago/internal/replica/record"
)

// relapseWindow is how soon after its recovery a subject must fail again to continue its escalation.
const relapseWindow = 5 * time.Minute

// recovery is how far the escalation of a subject had come when it recovered.
type recovery struct {
	Subject
	Alert  uint64    `json:"alert"`
	At     time.Time `json:"at"`
	Clocks []Clock   `json:"clocks"`
}

// classRecoveries holds those within relapseWindow, by the ID of the alert.
const classRecoveries record.Class[recovery] = "alert recovery"

func (r recovery) recent(now time.Time) bool { return now.Sub(r.At).Abs() < relapseWindow }

// noteRecovery is called before an alert resolves.
func (s *State) noteRecovery(a *Alert, now time.Time) {
	if len(a.Clocks) == 0 || len(s.recoveries) >= MaxLive {
		return
	}
	r := recovery{Subject: a.Subject, Alert: a.ID, At: now}
	for _, c := range a.Clocks {
		r.Clocks = append(r.Clocks, Clock{Route: c.Route, Counted: c.read(now)})
	}
	s.forgetRecovery(a.Subject)
	s.recoveries[a.Subject] = r
	put(s, classRecoveries, DocName(a.ID), r)
}

// continueEscalation gives a new alert the clocks of its subject's last one, if that has only just resolved.
func (s *State) continueEscalation(a *Alert, now time.Time) {
	r, found := s.recoveries[a.Subject]
	if !found {
		return
	}
	s.forgetRecovery(a.Subject)
	if r.recent(now) {
		a.Relapse, a.Clocks = r.Alert, r.Clocks
		s.log(a, now, fmt.Sprintf("it continues the escalation of alert %d", r.Alert))
	}
}

func (s *State) forgetRecovery(subject Subject) {
	r, found := s.recoveries[subject]
	delete(s.recoveries, subject)
	if found {
		classRecoveries.Delete(&s.batch, DocName(r.Alert))
	}
}

// expireRecoveries forgets as many old ones as fit into a batch.
func (s *State) expireRecoveries(now time.Time) {
	left := MaxSignals
	for subject, r := range s.recoveries {
		if left > 0 && !r.recent(now) {
			s.forgetRecovery(subject)
			left--
		}
	}
}
