package alert

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/host/peer"
)

// streak counts failures in a row.
type streak struct {
	failures int
	since    time.Time
}

func (k *streak) add(at time.Time) {
	if k.failures == 0 {
		k.since = at
	}
	k.failures++
}

func (k *streak) lasts(now time.Time) bool { return peer.Lasts(k.failures, now.Sub(k.since)) }

// overtake notes that the receiver has taken something. The failed messages go again, because their outage may be over.
func (q *queue) overtake() {
	for _, d := range q.list {
		if d.failures > 0 && !d.overtaken {
			d.overtaken, d.RetryAt = true, time.Time{}
		}
	}
}

// isStuck reports whether a message fails although the channel works.
func (q *queue) isStuck(d *Delivery) bool {
	return d.overtaken && d.recipients() == nil && q.outage.failures == 0 && !q.receiver.Paused()
}

// reportFailure raises channel-failing if a failure lasts. An overtaken message shows nothing about the channel.
func (s *State) reportFailure(now time.Time, q *queue, d *Delivery, r Attempt) {
	lasts := peer.Lasts(d.failures, now.Sub(d.start)-d.waited)
	switch {
	case d.recipients() != nil:
		if lasts {
			s.failing(now, r, true)
		}
	case !d.overtaken:
		q.outage.add(now)
		if lasts || q.outage.lasts(now) {
			s.failing(now, r, false)
		}
	case lasts && q.isStuck(d):
		s.reportStuck(now, q, d.Channel)
	}
}

// reportStuck names no alert's text, because the receiver may object to just that.
func (s *State) reportStuck(now time.Time, q *queue, channel string) {
	if s.Alone {
		return
	}
	stuck := slices.DeleteFunc(slices.Clone(q.list), func(d *Delivery) bool { return !q.isStuck(d) })
	oldest, subject := stuck[0], failingChannel(channel)
	about := oldest.Alerts[0]
	if pending := oldest.pending(); len(pending) > 0 {
		about = pending[0]
	}
	said := alertfact.MessagesStuck.New(channel, len(stuck), about.ID, fact.Sentence(oldest.Error))
	s.signal(now, Signal{Subject: subject, Priority: Warning}.Saying(said))
	if a := s.open[subject]; a != nil {
		a.Partial = true
	}
}

// hasStuckMessages reports whether a channel's alert says that the channel itself works.
func (s *State) hasStuckMessages(channel string) bool {
	a := s.open[failingChannel(channel)]
	return a != nil && a.Priority == Warning
}

// failing raises channel-failing. Partial says that the message has reached some recipients.
func (s *State) failing(now time.Time, r Attempt, partial bool) {
	if s.Alone {
		return
	}
	channel, cause := r.Channel, fact.Sentence(r.Error)
	if r.Credential != "" {
		cause = alertfact.CheckCredential.New(cause, r.Credential)
	}
	subject := failingChannel(channel)
	partial = partial && (s.open[subject] == nil || s.open[subject].Partial || s.open[subject].Quiet() || s.queueOf(channel).delivers())
	s.signal(now, Signal{Subject: subject, Priority: Critical}.Saying(alertfact.ChannelFailing.New(channel, cause)))
	if a := s.open[subject]; a != nil {
		a.Partial = partial
	}
}

// working resolves channel-failing, unless another message still fails, or part of a failed one is untried.
func (s *State) working(now time.Time, channel string) {
	q := s.outbox[channel]
	doubtful := func(d *Delivery) bool { return d.failures > 0 || d.Order != 0 && d.Attempts == 0 }
	if slices.ContainsFunc(q.list, doubtful) {
		return
	}
	said := alertfact.ChannelWorks.New()
	if s.open[failingChannel(channel)] != nil && (q.hasAbandoned || s.hasLostAlert(channel)) {
		said = alertfact.MessagesAbandoned.New()
	}
	q.hasAbandoned = false
	s.signal(now, Signal{Subject: failingChannel(channel), Priority: OK}.Saying(said))
}

// hasLostAlert reports whether a channel has abandoned the message of an open alert, also under an earlier leader.
func (s *State) hasLostAlert(channel string) bool {
	for _, a := range s.open {
		if i := a.notified(channel); i >= 0 && a.Notified[i].Lost != nil {
			return true
		}
	}
	return false
}
