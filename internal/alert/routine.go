package alert

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"
)

const (
	// renewInterval is how often a receiver that forgets gets the open alerts again. Each time
	// they are valid for renewLife.
	renewInterval = time.Minute
	renewLife     = 5 * renewInterval
)

// Traits is what the outbox must know about a channel.
type Traits struct {
	// PerAlert says that it sends each alert of a message on its own.
	PerAlert bool
	// Job says that it starts jobs, rather than telling people.
	Job bool
	// Command says that it runs a program.
	Command bool
	// Stateless says that people only read its messages, so one that needs no action needs no end.
	Stateless bool
	// Acknowledges says that its messages have links to acknowledge.
	Acknowledges bool
	// Ownerless says that its format cannot name who took an alert.
	Ownerless bool
	// Grouped says that its receiver keeps an incident for each group of alerts.
	Grouped bool
	// Renew says that its receiver needs the open alerts again at intervals.
	Renew bool
	// Heartbeat is the interval of a channel that only reports that alerting works.
	Heartbeat time.Duration
	// Incidents says that its receiver pages nobody about an incident that is acknowledged there.
	Incidents bool
	// RefreshToken says that it signs in with a token which expires unless it is used.
	RefreshToken bool
	// Revision changes with its settings.
	Revision string
}

// routine is the state of a channel's heartbeats or renewals. They are not stored: a new leader
// begins with one.
type routine struct {
	at      time.Time // when the next round is due
	running bool
	alerts  []uint64 // that this round has yet to renew
	streak
}

// tend does the channels' housekeeping, and reports whether there is more.
func (s *State) tend(now time.Time) (more bool) {
	for channel, t := range s.traits {
		if t.Renew || t.Heartbeat > 0 && !s.Alone {
			s.startRoutine(now, channel, t)
		} else if t.RefreshToken {
			s.startTokenRenewal(now, channel)
		}
	}
	for _, channel := range slices.Sorted(maps.Keys(s.outbox)) {
		q := s.outbox[channel]
		s.reportOutbox(now, channel, q)
		if _, exists := s.traits[channel]; !exists && s.traits != nil {
			s.signal(now, Signal{Subject: failingChannel(channel), Priority: Removed, Message: q.removal()})
			s.Retry(channel)
			if len(q.list) == 0 {
				delete(s.outbox, channel)
			}
		}
		more = more || s.unblock(now, q)
	}
	return more
}

// removal says what the removal of its channel means for a queue.
func (q *queue) removal() string {
	if len(q.list) > 0 {
		return "the channel was removed, and the messages that waited for it are discarded"
	}
	return "the channel was removed"
}

func (s *State) startRoutine(now time.Time, channel string, t Traits) {
	r := &s.queueOf(channel).routine
	if r.running || !passed(now, r.at, cmp.Or(t.Heartbeat, renewInterval)) {
		return
	}
	if t.Heartbeat > 0 {
		r.running = !s.mute()
		if r.running {
			s.Fence() // a heartbeat follows a commit, which shows that alerts can be recorded
		}
		return
	}
	r.at, r.running, r.alerts = now.Add(renewInterval), true, nil
	for id, a := range s.live {
		if a.Open() && a.notified(channel) >= 0 {
			r.alerts = append(r.alerts, id)
		}
	}
	slices.Sort(r.alerts)
}

// mute reports whether a channel to people is failing, and no other tells anybody so. It goes by
// channel-failing, which outlasts abandoned messages and failovers.
func (s *State) mute() bool {
	failing := func(channel string) bool {
		a := s.open[failingChannel(channel)]
		return a != nil && !a.Partial && !a.Quiet()
	}
	told := func(n Notified) bool {
		t, exists := s.traits[n.Channel]
		return exists && !t.Job && n.Lost == nil && !failing(n.Channel)
	}
	for channel, t := range s.traits {
		if t.Job || t.Heartbeat > 0 || !s.routed[channel] || !failing(channel) {
			continue
		}
		a := s.open[failingChannel(channel)]
		pending := len(a.Notified) == 0 && a.Withheld == "" && a.Delayed == ""
		if a.Ack == nil && a.Hold != holdSilence && !pending && !slices.ContainsFunc(a.Notified, told) {
			return true
		}
	}
	return false
}

// routineMessage returns the heartbeat or renewal that is due. It has no number.
func (s *State) routineMessage(now time.Time, channel string) (d Delivery, due bool) {
	q, t := s.outbox[channel], s.traits[channel]
	r := &q.routine
	if !r.running {
		return d, false
	}
	d.Message = Message{ID: fmt.Sprintf("%s-at-%d", s.nonce, now.UnixMilli()), Status: Firing, Channel: channel, At: now, ValidUntil: now.Add(renewLife)}
	if t.Heartbeat > 0 {
		d.Status, d.Alerts = string(Info), []Notice{{Source: FromSystem, Name: "heartbeat", Priority: Info, Reason: string(Info), Since: now}}
		return d, true
	}
	if t.RefreshToken {
		d.RenewsToken = true
		return d, true
	}
	for t.Renew && len(r.alerts) > 0 {
		for _, id := range r.alerts[:min(len(r.alerts), maxNotices)] {
			if a := s.live[id]; a != nil && a.Open() && a.notified(channel) >= 0 &&
				!slices.ContainsFunc(q.waiting[a.strand()], func(d *Delivery) bool { return d.about(a.Subject) }) {
				d.Alerts = append(d.Alerts, Notice{
					ID: a.ID, Subject: a.Subject, Priority: a.Notified[a.notified(channel)].Priority, Message: a.Message, Since: a.Since,
					Reason: "reminder", NoData: a.NoData, Flapping: a.Flapping, Detail: a.Detail, Unit: a.Unit, Fact: a.Fact, Session: a.Session,
					Labels: a.Labels, Annotations: a.Annotations, MoreLabels: a.Forwarded, Beside: a.Beside,
				})
			}
		}
		if len(d.Alerts) > 0 {
			return d, true
		}
		r.alerts = r.alerts[min(len(r.alerts), maxNotices):]
	}
	r.running = false
	return d, false
}

func (s *State) recordRoutine(now time.Time, q *queue, result Attempt) {
	r, t := &q.routine, s.traits[result.Channel]
	switch {
	case t.RefreshToken:
		s.recordTokenRenewal(now, r, result)
		return
	case result.Error != "":
		r.add(now)
		r.running, r.at = false, now.Add(min(max(backoff(r.failures, maxPause), result.RetryAfter), cmp.Or(t.Heartbeat, renewInterval)))
		if r.lasts(now) && !result.Removed {
			s.failing(now, result, false)
		}
		return
	case t.Heartbeat > 0:
		if late := now.Sub(r.at); late < 0 || late > t.Heartbeat/2 { // otherwise the schedule stays, so that delays do not add up
			r.at = now
		}
		r.running, r.at = false, r.at.Add(t.Heartbeat)
	default:
		r.alerts = r.alerts[min(len(r.alerts), maxNotices):]
	}
	r.failures = 0
	s.working(now, result.Channel)
}
