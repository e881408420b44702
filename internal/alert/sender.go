package alert

import (
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/host/peer"
)

// repostGrace is how long a new leader waits for a posted alert, whose renewals may have found no leader.
const repostGrace = 2 * time.Minute

// awaitsSender reports whether a posted alert outlives its end, because its sender may be unable
// to renew it. While that sender fails, the alert has no data.
func (s *State) awaitsSender(a *Alert, now time.Time) bool {
	if a.Sender == "" || s.Senders == nil {
		return false
	}
	standing := s.Senders(a.Sender)
	if standing.Outcome != peer.Works && !a.NoData {
		lost := Signal{Priority: Unknown}.Saying(alertfact.SenderLost.New(a.Sender))
		s.logSignal(a, now, "no data", lost)
		s.noteData(a, now, true)
		a.say(lost)
		a.NoData = true
	}
	mayBeUnheard := !a.reposted && now.Before(s.ExpireFrom.Add(repostGrace))
	return mayBeUnheard || !standing.Current()
}
