package alert

import (
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
)

// tokenInterval is how often a channel's refresh token is used. Microsoft's expire after 90 days without use.
const tokenInterval = 7 * 24 * time.Hour

// startTokenRenewal begins one if it is due. Queued messages go first, and use the token themselves.
func (s *State) startTokenRenewal(now time.Time, channel string) {
	q := s.queueOf(channel)
	storesSuccessor := !s.Alone
	if storesSuccessor && len(q.list) == 0 && passed(now, q.routine.at, tokenInterval) {
		q.routine.running = true
	}
}

// recordTokenRenewal leaves a channel-failing about messages as it is, because a token shows nothing about mail servers.
func (s *State) recordTokenRenewal(now time.Time, r *routine, result Attempt) {
	subject := failingChannel(result.Channel)
	a := s.open[subject]
	aboutMessages := a != nil && !a.Quiet() && !fact.Is(a.Fact, alertfact.TokenNotRenewed)
	r.running = false
	if result.Error == "" {
		r.failures, r.at = 0, now.Add(tokenInterval)
		if !aboutMessages {
			s.signal(now, Signal{Subject: subject, Priority: OK}.Saying(alertfact.TokenRenewed.New()))
		}
		return
	}
	r.add(now)
	r.at = now.Add(backoff(r.failures, maxBackoff))
	if r.lasts(now) && !aboutMessages {
		s.signal(now, Signal{Subject: subject, Priority: Critical}.Saying(alertfact.TokenNotRenewed.New(result.Channel, fact.Sentence(result.Error))))
	}
}
